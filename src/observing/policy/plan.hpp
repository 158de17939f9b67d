#pragma once

#include "policy/effective.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace rmqha::policy {

enum class ChangeKind { make, change, remove };

/// One policy that would change.
struct Change {
    ChangeKind kind = ChangeKind::make;
    Policy before; ///< of change and remove
    Policy after;  ///< of make and change
};

/// The policy that a change is about.
Policy const& subject(Change const& change);

/// A queue at which something else would be in force.
struct QueueChange {
    PolicyQueue queue;
    Effective before;
    Effective after;
};

/// Keys of a policy made or changed that do nothing for queues its pattern matches.
struct Gap {
    Policy policy;
    std::string type;              ///< of the queues
    std::vector<std::string> keys; ///< the queue type does not take them
    bool whole = false;            ///< nothing of the policy applies, for these keys; else these keys only
    std::vector<std::string> queues;
};

/// Messages that a queue loses by a change: see losses_of().
struct Loss {
    std::string vhost;
    std::string queue;
    std::string key;                         ///< the limit that is newly lower: "max-length"
    std::string limit;                       ///< as JSON text
    std::optional<std::uint64_t> messages{}; ///< how many; nothing when not known
    bool at_once = true;                     ///< else when they get older, or nobody uses the queue
    std::optional<std::uint64_t> most{};     ///< an upper bound, where the number is not known
    bool of_stream = false;
    bool is_unused = false; ///< the queue is to expire, and no consumer is known to keep it

    /// Whether messages that are there now would go.
    bool needs_consent() const { return at_once || is_unused; }
};

/// What would be done, in the order it is safe to do: what is new, what changes, what goes, each lowest priority first,
/// but for changes that must wait for others. So no queue lacks in between a key that it has before and after, as far
/// as there is such an order; without ha-mode, its mirrors would be dropped for that moment.
struct Plan {
    std::vector<Change> changes;
    std::vector<QueueChange> queues;
    std::vector<Gap> gaps;
    std::vector<Loss> losses{}; ///< filled in by who knows what the queues hold

    bool empty() const noexcept { return changes.empty(); }
};

/// Called again and again by what may take long with thousands of queues and policies: it throws to end that.
using Checkpoint = std::function<void()>;

/// Vhost, kind and name: there is one policy of each. Points into the policy.
using Identity = std::tuple<std::string_view, PolicyKind, std::string_view>;
Identity identity_of(Policy const& policy);

/// The same in everything the broker keeps.
bool same_content(Policy const& a, Policy const& b);

/// What makes `desired` of `actual`. Policies that are not in `desired` go.
std::vector<Change> changes_between(std::vector<Policy> const& actual, std::vector<Policy> const& desired);

/// The policies after the changes.
std::vector<Policy> applied(std::vector<Policy> policies, std::vector<Change> const& changes);

/// What of these policies does nothing for which of the queues. Sorted by policy, then type.
std::vector<Gap> gaps_of(
    Evaluator const& evaluator, std::vector<PolicyQueue> const& queues, std::vector<Policy> const& policies,
    Checkpoint const& checkpoint = [] {});

/// The changes, and what they do to these queues.
Plan plan_of(
    std::vector<Policy> const& actual, std::vector<Change> changes, std::vector<PolicyQueue> const& queues,
    Rules const& rules, Checkpoint const& checkpoint = [] {});

} // namespace rmqha::policy
