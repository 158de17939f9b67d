#pragma once

#include "site/names.hpp"

#include <nlohmann/json_fwd.hpp>

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::site {

enum class Phase {
    steady,
    switching, ///< planned: the old site is being fenced, and its messages moved
    opening,   ///< planned: the new site may have clients
    promoting, ///< after a disaster: the copies are being delivered
    promoted,  ///< after a disaster: the lost site has not rejoined
};

std::string_view to_string(Phase phase);

inline bool is_after_disaster(Phase phase)
{
    return phase == Phase::promoting || phase == Phase::promoted;
}

struct Permission {
    std::string vhost;
    std::string user;
    std::string configure{};
    std::string write{};
    std::string read{};

    auto operator<=>(Permission const&) const = default;
};

void to_json(nlohmann::json& json, Permission const& one);
void from_json(nlohmann::json const& json, Permission& one);

struct Member {
    std::string id{};                ///< random; a site that replaces a lost one gets another
    std::string user{};              ///< rmqha's login there, which is never fenced
    std::vector<std::string> uris{}; ///< where the other site's links reach it; without a login
};

/// The state of a pair of sites. Each keeps it in a global parameter, so any host can continue a switch.
struct Record {
    std::array<Member, 2> members{};
    Slot active = 0;         ///< during a switch, its target
    std::uint64_t epoch = 1; ///< counts the decisions on which site is active
    std::chrono::system_clock::time_point decided{};
    std::chrono::system_clock::time_point settled{}; ///< when the last switch or rejoin was finished
    std::uint64_t revision = 0;
    Phase phase = Phase::steady;
    bool needs_hook = false; ///< the switch was started with a hook, which has not succeeded yet
    bool is_open = false;    ///< a switch has granted the permissions, and the active site may have changed them since
    std::string vhost_pattern{};
    std::string queue_pattern{};
    std::string extra_bcc_pattern{}; ///< empty: no queue
    std::set<std::string> vhosts{};
    std::vector<Permission> permissions{}; ///< of the applications, sorted; only the active site has them in force

    std::set<std::string> other_users{}; ///< copied to the standby, and now without any of these permissions

    Slot standby() const { return other_slot(active); }
};

/// The users that are the same at both sites.
std::set<std::string> copied_users(Record const& record);

/// Replaces the permissions. Users who lose their last one become `other_users`.
void set_permissions(Record& record, std::vector<Permission> permissions);

/// Of two decisions that were made without knowing of each other, the later one counts.
bool is_newer(Record const& record, Record const& than);

/// A record as one site keeps it.
struct StoredRecord {
    Record record;
    Slot self = 0;
};

std::string record_json(StoredRecord const& stored);

/// Nothing if it is no record of a version that is known.
std::optional<StoredRecord> parse_record(std::string const& text);

} // namespace rmqha::site
