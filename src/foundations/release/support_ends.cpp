#include "release/support_ends.hpp"

#include "release/releases.hpp"

#include <algorithm>

namespace rmqha::release {

Support support_of(std::string_view version)
{
    auto const parsed = parse_version(version);
    if (!parsed) {
        return {};
    }
    auto const* const release = find_release(std::max(parsed->series, releases().front().series));
    return {to_string(parsed->series), release != nullptr ? release->support_ends : std::nullopt};
}

} // namespace rmqha::release
