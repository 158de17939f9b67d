#pragma once

#include "policy/plan.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::policy {

/// A policy as a file wants it: in the vhost it names, or in every vhost that `vhosts` matches.
struct WantedPolicy {
    Policy policy;
    std::optional<std::string> vhosts{}; ///< a pattern, as those of policies
    std::string place{};                 ///< how messages call it: "policies.toml: policy 2"
};

/// What a file says.
struct DesiredState {
    std::vector<WantedPolicy> policies;
    std::vector<std::string> vhosts; ///< that it speaks for even if it has no policy for them
};

/// What a file wants of a cluster.
struct Desired {
    std::vector<Policy> policies;
    std::vector<std::string> vhosts; ///< that it speaks for, sorted: those of its policies and those it names
    std::vector<std::string>
        missing_vhosts{}; ///< sorted; the cluster does not have them, so their policies are left out
};

struct ReadOptions {
    std::string path;                ///< for messages; what ends in .toml is TOML
    std::string default_vhost = "/"; ///< for policies that name none
    bool vhost_given = false;        ///< it was asked for: definitions of another single vhost are refused
    bool allow_unknown = false;      ///< keys of plugins, and patterns that only the broker can read
};

/// Reads TOML or JSON of our own, or definitions as RabbitMQ exports them (of which only policies, operator policies
/// and vhosts count). Throws Error(data) naming path and place: not TOML or JSON, unknown or missing members, keys and
/// values no broker takes, patterns that cannot be.
DesiredState parse_desired(std::string const& text, ReadOptions const& options);

/// One entry of such a file. `place` is what messages begin with. Throws Error(data) as parse_desired() does.
WantedPolicy read_policy(nlohmann::json const& entry, std::string const& place, ReadOptions const& options);
/// The same of an entry of RabbitMQ's parameters, among which it exports operator policies.
WantedPolicy read_operator_policy(nlohmann::json const& parameter, std::string const& place,
                                  ReadOptions const& options);

/// Whether these vhosts are all that the file can be about, whatever others there are: it names each, by no pattern.
bool is_within(DesiredState const& state, std::vector<std::string> const& vhosts);

/// The policies for a cluster with these vhosts. Of two entries for one name the one that names its vhost counts, not
/// the one that comes by a pattern. Throws Error(data): two entries alike, or none of its vhosts exists.
Desired expanded(DesiredState const& state, std::vector<std::string> const& vhosts);

/// Removes all that is about other vhosts.
void keep_vhosts(Desired& desired, std::set<std::string> const& vhosts);

/// The changes that bring a cluster with the policies `actual` there. What is not in the file stays, unless `prune`
/// and its vhost is one the file speaks for.
std::vector<Change> changes_to(Desired const& desired, std::vector<Policy> const& actual, bool prune);

/// What of the policies `actual` the broker takes back after these changes. What they change or delete loses the keys
/// that a broker with these rules no longer knows, as those of mirrors on RabbitMQ 4; without any key it is no policy.
std::vector<Policy> restorable(std::vector<Policy> actual, std::vector<Change> const& changes, Rules const& rules);

/// The policies that prune would remove.
std::vector<Policy> not_in_file(Desired const& desired, std::vector<Policy> const& actual);

} // namespace rmqha::policy
