#pragma once

#include "health/checks.hpp"
#include "policy/pattern.hpp"

#include <optional>
#include <set>
#include <string>

namespace rmqha::health {

/// The part of a cluster that a check is limited to: vhosts, or some queues in them. All of it is pure.
struct Scope {
    std::set<std::string> vhosts{};
    std::set<std::string> queues{};
    std::optional<policy::Pattern> pattern{};
    std::string login_vhost{}; ///< where the snapshot logs in

    bool is_of_queues() const { return !queues.empty() || pattern; }
    bool has(std::string const& vhost, std::string const& queue) const;
};

/// What is checked there unless checks are named: all that can stop its messages.
std::vector<std::string> default_checks(Scope const& scope);

/// Removes what is about other queues and vhosts.
void narrow(Snapshot& snapshot, Scope const& scope);

/// The same for who shows all findings: what could not be asked beyond default_checks() counts as skipped.
void narrow_status(Snapshot& snapshot, Scope const& scope);

/// Of a narrowed snapshot. Throws Error(no) if it has a list of queues without a named one, or without a match: a typo
/// must not be OK.
void require_queues(Snapshot const& snapshot, Scope const& scope);

} // namespace rmqha::health
