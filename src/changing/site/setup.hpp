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

/// Also while it is being switched off.
bool involves_extra_bcc(Pair const& pair, Record const& wanted);

// Shared with the removal of a pair. Both throw Error.

void require_no_switch(Pair& pair);
/// After a disaster, the copies at the active site are late messages of the lost one.
void require_no_late_messages(Pair& pair, SiteFacts const& active);

} // namespace rmqha::site
