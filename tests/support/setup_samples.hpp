#pragma once

#include "setup/comparison.hpp"
#include "setup/ownership.hpp"

#include <fmt/format.h>

#include <array>
#include <string>
#include <vector>

namespace rmqha::test {

/// What a TOML file wants.
inline setup::Desired desired(std::string const& toml, setup::Variables const& variables = {})
{
    return setup::expanded(setup::parse_setup(toml, {.path = "s.toml", .variables = variables}), {});
}

/// A cluster that has what a TOML file says.
inline setup::ClusterState cluster_with(std::string const& toml, std::string const& version = "4.2.5")
{
    setup::ClusterState state{.setup = desired(toml), .version = version};
    setup::set_aside_unmanaged(state.setup, setup::Listing::complete);
    return state;
}

/// "make queue "a" in vhost "/"" for each change.
inline std::vector<std::string> changes_in(setup::Plan const& plan)
{
    constexpr std::array k_words{"make", "change", "replace", "remove"};
    std::vector<std::string> lines;
    lines.reserve(plan.changes.size());
    for (auto const& change : plan.changes) {
        lines.push_back(
            fmt::format("{} {}", k_words.at(static_cast<std::size_t>(change.action)), title_of(subject(change))));
    }
    return lines;
}

/// The names of each object, joined by blanks.
inline std::vector<std::string> names_in(std::vector<setup::Object> const& objects)
{
    std::vector<std::string> lines;
    lines.reserve(objects.size());
    for (auto const& object : objects) {
        lines.push_back(fmt::format("{}", fmt::join(object.id.names, " ")));
    }
    return lines;
}

} // namespace rmqha::test
