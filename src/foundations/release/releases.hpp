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

/// What the catalog cannot say about a setting that a release no longer starts with.
struct RemovedSetting {
    std::string_view key; ///< ".cacerts." is any key that contains it
    std::string_view
        value{}; ///< a value that the release refuses although its schema allows it; empty: the key is gone
    std::string_view instead; ///< what takes its place
};

struct AddedFeature {
    Feature feature{};
    int patch = 0; ///< the first of the series that has it; one that came to two series at once is listed in both
};

struct NewerErlang {
    int major = 0;
    int patch = 0; ///< the first of the series that supports it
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
    std::vector<NewerErlang> newer_erlang; ///< the oldest first
    std::vector<RemovedSetting> settings;
};

/// The oldest first. Source: the upgrade guide, the table of Erlang versions and the release notes
/// on rabbitmq.com; endoflife.date for the support. Settings, plugins and feature flags are in the Catalog.
std::span<Release const> releases();
/// Null for a series that is not among them.
Release const* find_release(Series series);
/// The series to go through, without the first, by the fewest steps; empty when there is no way. Pure.
std::vector<Series> path_of_upgrade(Series from, Series to);

} // namespace rmqha::release
