#pragma once

#include "release/features.hpp"
#include "release/version.hpp"

#include <chrono>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

/// RabbitMQ's releases: their versions, and what each can do.
namespace rmqha::release {

/// A setting of rabbitmq.conf that a release no longer starts with.
struct RemovedSetting {
    std::string_view key;     ///< "*.cacerts" is any that ends so
    std::string_view value{}; ///< only this one; empty: all
    std::string_view instead; ///< what to do about it
};

struct AddedFeature {
    Feature feature{};
    int patch = 0; ///< the first of the series that has it
};

/// A release series: how it differs from the one before, and what an upgrade to it requires.
struct Release {
    Series series;
    std::optional<std::chrono::sys_days> support_ends; ///< the last day of community support, once that is set
    std::vector<AddedFeature> adds;
    std::vector<Feature> removes;
    std::vector<Version> from; ///< nodes of which version can be upgraded; with a patch: from that one on
    std::string_view erlang;   ///< "26.2 to 27"
    int erlang_first = 0;      ///< the same as major versions
    int erlang_last = 0;
    /// Feature flags that it requires and the series before did not. A plugin's only exist where that is enabled.
    std::vector<std::string_view> flags;
    std::vector<std::string_view> plugin_flags;
    std::vector<RemovedSetting> settings;
};

/// The oldest first. Source: the upgrade guide, the table of Erlang versions and the release notes
/// on rabbitmq.com, and the feature flags that the releases themselves declare; endoflife.date for the support.
std::span<Release const> releases();
/// Null for a series that is not among them.
Release const* find_release(Series series);
/// The series to go through, without the first, by the fewest steps; empty when there is no way. Pure.
std::vector<Series> path_of_upgrade(Series from, Series to);

} // namespace rmqha::release
