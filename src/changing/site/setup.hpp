#pragma once

#include "site/extra_bcc.hpp"
#include "site/pair.hpp"
#include "site/plan.hpp"

namespace rmqha::site {

// Keys of --accept.
inline constexpr char const* k_lost_data_key = "lost-data";
inline constexpr char const* k_in_use_key = "standby-in-use";

/// What is not given stays as the record has it.
struct SetupOptions {
    std::optional<std::string> vhosts{}; ///< patterns
    std::optional<std::string> queues{};
    std::optional<std::string> extra_bcc{};
    std::vector<std::string> active_uris{};
    std::vector<std::string> standby_uris{};
    std::set<std::string> accepted{};
    HostsOf hosts_of{};
};

/// Throws Error(usage) for a pattern or URI that is not valid. Pure.
void check(SetupOptions const& options);

/// Looks at both sites, and changes nothing. Throws Error if one does not answer, or a switch is under way.
Plan plan_setup(Pair& pair, SetupOptions const& options);

/// Returns once nothing is left to do, and probes have passed in both directions. It can be repeated after an
/// interruption. Throws Error.
void apply_setup(Pair& pair, Plan plan, HostsOf const& hosts_of);

/// What deletes the links, buffers and copies at the members that answer. Throws Error during a switch.
std::vector<LinkChange> plan_removal(Pair& pair);

/// Also deletes the record. The standby keeps its definitions, and stays fenced. Returns false, after a warning, if
/// extra_bcc could not be cleared.
bool apply_removal(Pair& pair, std::vector<LinkChange> const& changes, HostsOf const& hosts_of);

} // namespace rmqha::site
