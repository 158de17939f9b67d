#pragma once

#include "base/advice.hpp"
#include "policy/plan.hpp"
#include "setup/setup.hpp"
#include "topology/message_count.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace rmqha::setup {

enum class Action {
    make,
    change,
    replace, ///< deleted and made again, as it cannot be changed
    remove
};

struct Change {
    Action action = Action::make;
    Object before{};                   ///< of all but make
    Object after{};                    ///< of all but remove
    std::vector<FieldChange> fields{}; ///< of change and replace; without secrets
    /// What goes with it, of replace and remove; nothing when not known.
    topology::Count messages{};
    std::optional<std::uint64_t> connections{}; ///< of a queue its consumers
    bool closes_connections = false;            ///< of a permission: those of its user in its vhost
};

/// The object that it is about.
Identity const& subject(Change const& change);

/// Whether it removes or replaces.
bool is_deletion(Change const& change);

/// What cannot be brought about, at least not like this.
struct Obstacle {
    std::string object; ///< as title_of() has it
    std::string reason; ///< "its type cannot be changed: classic -> quorum"
    base::Advice way{}; ///< a full sentence
};

/// What makes the cluster as files want it, by kind. Policies are planned by policy::plan_of().
struct Plan {
    std::vector<Change> changes{};
    std::vector<Obstacle> obstacles{};
    std::vector<Object> lost{};           ///< deleted along the way, and to be made again: see lost_with()
    std::vector<Identity> not_in_files{}; ///< that would be deleted by pruning
    std::size_t unchanged = 0;
};

struct PlanOptions {
    bool prune = false;                ///< delete what the files leave out, in the vhosts and lists that they have
    bool prune_cluster = false;        ///< and vhosts, users and global parameters
    bool replace = false;              ///< delete and make again what cannot be changed
    std::string version{};             ///< of the broker
    std::string user{};                ///< who is logged in, and is never deleted
    bool within_counts = false;        ///< the user agreed to the counts of messages: delete no more than these
    std::optional<Identity> removed{}; ///< delete this object, whatever the files say
    bool is_tenant = false;            ///< the user cannot import definitions or change its permissions
    bool requires_passwords = false;   ///< a new user without a password, or an empty hash, is an obstacle
};

/// The actual state is what a cluster's own definitions want of it. Takes linear time, but for the sorting.
Plan plan_of(Desired const& desired, Desired const& actual, PlanOptions const& options);

/// What is to stay, but the broker deletes along with these changes: bindings, also those of clients and plugins,
/// topic permissions, and auto-delete exchanges.
std::vector<Object> lost_with(std::vector<Change> const& changes, Desired const& desired, Desired const& actual);

inline constexpr char const* k_changed_meanwhile = "differs from the files: something else has changed it meanwhile";

/// What of `first` is still to be done when `left` is the plan for the cluster as it is now; `lost` has what is missing
/// now. What `first` did not plan is not among the changes: nobody agreed to that. The obstacles are all that differs
/// from the files unexpectedly.
Plan rest_of(Plan const& first, Plan left, Desired const& actual);

/// What clients have to do with a cluster now.
struct Usage {
    using Queues = std::map<std::pair<std::string, std::string>, std::optional<std::uint64_t>>; ///< by vhost and name
    using Counts = std::map<std::string, std::uint64_t>;

    std::optional<Queues> consumers{}; ///< nothing, as of the others, when the broker did not say
    std::optional<Counts> by_vhost{};  ///< connections
    std::optional<Counts> by_user{};
    std::optional<Queues> by_login{}; ///< by vhost and user
};

/// Says of each deletion, and each change that closes connections, which clients it hits.
void add_usage(Plan& plan, Usage const& usage);

} // namespace rmqha::setup
