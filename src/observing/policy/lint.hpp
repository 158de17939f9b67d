#pragma once

#include "base/advice.hpp"
#include "policy/effective.hpp"
#include "policy/plan.hpp"
#include "policy/targets.hpp"

#include <string>
#include <vector>

namespace rmqha::policy {

/// Something about policies that is likely not meant.
struct LintFinding {
    /// POLICY-TIE: same priority as another that matches the same queues. POLICY-NOT-APPLIED: has a key that queues it
    /// matches do not take. POLICY-KEY-UNUSED: has a key that does nothing. POLICY-SHADOWED: wins at no queue it
    /// matches. POLICY-NO-QUEUE: matches no queue. POLICY-INVALID: holds what no broker of today takes.
    /// POLICY-PATTERN: rmqha cannot read its pattern. POLICY-NO-MIRRORS: outranks a mirroring policy, and has no
    /// ha-mode. And what pitfalls_of() has.
    std::string code;
    std::string vhost;
    std::string policy; ///< of a tie: the first by name; empty when the queue's own arguments are to blame
    PolicyKind kind = PolicyKind::policy;
    std::string text;
    base::Advice remedy;      ///< a full sentence
    std::string queue{};      ///< the first that it is about, where it is about some
    std::size_t queues = 0;   ///< how many it is about
    bool fills_queue = false; ///< see Pitfall
    std::string pitfall{};    ///< of a Pitfall: its text, without the number of queues
};

/// Findings on all of the evaluator's policies with these queues, by vhost, policy and code. Policies that apply to
/// exchanges too, with a key for them, may do their work there, so they are never told to match nothing.
/// Without `targets` nothing is said of where dead letters go.
std::vector<LintFinding> lint(
    Evaluator const& evaluator, std::vector<PolicyQueue> const& queues, Targets const* targets = nullptr,
    Checkpoint const& checkpoint = [] {});

} // namespace rmqha::policy
