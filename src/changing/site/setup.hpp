#pragma once

#include "site/extra_bcc.hpp"
#include "site/pair.hpp"
#include "site/plan.hpp"

#include <span>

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

// Shared with the removal of a pair. All throw Error.

void require_no_switch(Pair& pair);
/// After a disaster, the copies at the active site are late messages of the lost one.
void require_no_late_messages(Pair& pair, SiteFacts const& active);
void apply_links(Pair& pair, std::span<LinkChange const> changes);

} // namespace rmqha::site
