#pragma once

#include "policy/plan.hpp"
#include "session/management.hpp"
#include "session/session.hpp"

#include <optional>
#include <string>
#include <vector>

namespace rmqha::policy {

// What a broker is asked, and told, about its policies.

/// Policies change at once on a healthy cluster; listing ten thousand queues takes up to 4 s.
inline constexpr base::milliseconds k_policy_time = std::chrono::seconds(20);

/// "policy \"ha\" in vhost \"/\"".
std::string title_of(Policy const& policy);

/// The policies of both kinds; of all vhosts when none is named. Throws Error(no) when there is no such vhost.
std::vector<Policy> get_policies(session::Management& api, std::optional<std::string> const& vhost);

/// Those of the vhosts whose policies the broker keeps from this user: it lists the vhost, and none of them. `told` are
/// all that it lists.
std::vector<std::string> hidden_vhosts(session::Management& api, std::vector<std::string> const& vhosts,
                                       std::vector<Policy> const& told);

/// The policy of this vhost, name and kind, if there is one. Looks it up in the list, which takes no tag policymaker.
/// Throws Error(no) when there is no such vhost.
std::optional<Policy> get_policy(session::Management& api, Policy const& wanted);

/// The queues, without what the broker says is in force; of all vhosts when none is named.
std::vector<PolicyQueue> get_queues(session::Management& api, std::optional<std::string> const& vhost);

/// Ends a plan that takes too long: with Interrupted on a stop, with Error(timeout) at the deadline.
Checkpoint checkpoint_of(session::Session& session, session::Management const& api);

/// The rules of the broker's version.
Rules get_rules(session::Management& api);

/// Throws Error(data) when a broker with these rules would refuse one of the changes.
void refuse_untaken(std::vector<Change> const& changes, Rules const& rules);

/// Warns of patterns that rmqha cannot read, of these policies or changes to them: a plan has them match nothing.
void warn_of_unreadable(session::Session& session, std::vector<Policy> const& policies,
                        std::vector<Change> const& changes);

/// What the change would do to the queues of its vhost, with all that is there now; without its losses. Throws
/// Error(data) when the broker would refuse it.
Plan preview(session::Session& session, session::Management& api, Change const& change);

/// The request that makes the change. Pure.
management::Write request_of(Change const& change);

/// Does it. Throws Error(data) with the broker's refusal in words.
void carry_out(session::Management& api, Change const& change);

} // namespace rmqha::policy
