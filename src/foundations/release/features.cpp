#include "release/features.hpp"

#include "release/releases.hpp"

#include <algorithm>

namespace rmqha::release {

bool has(Version const& version, Feature feature)
{
    auto const series = std::max(version.series, releases().front().series);
    bool found = false;
    for (auto const& release : releases()) {
        if (release.series > series) {
            break;
        }
        for (auto const& added : release.adds) {
            if (added.feature == feature) {
                found = release.series < series || version.patch.value_or(0) >= added.patch;
            }
        }
        found = found && !std::ranges::contains(release.removes, feature);
    }
    return found;
}

bool has(std::string_view version, Feature feature)
{
    return has(version_or_newest(version), feature);
}

bool is_known_to_have(std::string_view version, Feature feature)
{
    auto const parsed = parse_version(version);
    return parsed && has(*parsed, feature);
}

Version version_or_newest(std::string_view version)
{
    return parse_version(version).value_or(Version{{99, 0}});
}

bool hashes_with_md5(std::string_view version)
{
    return version_or_newest(version).series < Series{3, 6};
}

} // namespace rmqha::release
