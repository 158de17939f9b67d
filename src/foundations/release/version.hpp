#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace rmqha::release {

struct Series {
    int major = 0;
    int minor = 0;

    auto operator<=>(Series const&) const = default;
};
std::string to_string(Series series); ///< "4.2"

/// "4.2.1"; "4.2" is any release of the series.
struct Version {
    Series series;
    std::optional<int> patch{};

    auto operator<=>(Version const&) const = default;
    /// Whether a node of version `other` runs this.
    bool includes(Version const& other) const { return series == other.series && (!patch || patch == other.patch); }
};
std::string to_string(Version const& version);
/// "3.10.8", "4.3.0-rc.1", "4.2"; nothing for anything else. Pure.
std::optional<Version> parse_version(std::string_view text);

/// "4.3" of "4.3.6"; a version that cannot be read is a series of its own.
std::string series_text(std::string_view version);

} // namespace rmqha::release
