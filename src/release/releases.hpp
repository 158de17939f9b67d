#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

/// RabbitMQ's releases: their versions, and what each can do.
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
    std::optional<int> patch;

    auto operator<=>(Version const&) const = default;
    /// Whether a node of version `other` runs this.
    bool includes(Version const& other) const { return series == other.series && (!patch || patch == other.patch); }
};
std::string to_string(Version const& version);
/// "3.10.8", "4.3.0-rc.1", "4.2"; nothing for anything else. Pure.
std::optional<Version> parse_version(std::string_view text);

/// A setting of rabbitmq.conf that a release no longer starts with.
struct RemovedSetting {
    std::string_view key;     ///< "*.cacerts" is any that ends so
    std::string_view value{}; ///< only this one; empty: all
    std::string_view instead; ///< what to do about it
};

/// A release series as the end of an upgrade.
struct Release {
    Series series;
    std::vector<Version> from; ///< nodes of which version can be upgraded; with a patch: from that one on
    std::string_view erlang;   ///< "26.2 to 27"
    int erlang_first = 0;      ///< the same as major versions
    int erlang_last = 0;
    /// Feature flags that it requires and the series before did not. A plugin's only exist where that is enabled.
    std::vector<std::string_view> flags;
    std::vector<std::string_view> plugin_flags;
    std::vector<RemovedSetting> settings;
};

/// RabbitMQ 3.8 to 4.3, the oldest first. Source: the upgrade guide, the table of Erlang versions and the release notes
/// on rabbitmq.com, and the feature flags that the releases themselves declare.
std::span<Release const> releases();
/// Null for a series that is not among them.
Release const* find_release(Series series);
/// The series to go through, without the first, by the fewest steps; empty when there is no way. Pure.
std::vector<Series> path_of_upgrade(Series from, Series to);

} // namespace rmqha::release
