#include "base/deferred.hpp"

#include "base/error.hpp"

#include <dlfcn.h>
#include <fmt/format.h>

namespace rmqha::base {

void* DeferredAddress::get() const
{
    auto* found = m_found.load(std::memory_order_acquire);
    if (found == nullptr) {
        auto* const library = ::dlopen(m_library, RTLD_LAZY); // stays loaded
        found = library == nullptr ? nullptr : ::dlsym(library, m_function);
        if (found == nullptr) {
            throw Error(ExitCode::unavailable, fmt::format("cannot load {}: {}", m_library, ::dlerror()),
                        "Install the package that contains it.");
        }
        m_found.store(found, std::memory_order_release);
    }
    return found;
}

} // namespace rmqha::base
