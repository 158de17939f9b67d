#include "base/connection_options.hpp"

#include "base/error.hpp"

namespace rmqha::base {

void Credentials::require_writable() const
{
    if (is_read_only) {
        throw Error(ExitCode::denied, "the context is read-only", "Use a context without read_only.");
    }
}

} // namespace rmqha::base
