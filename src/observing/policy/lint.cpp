#include "policy/lint.hpp"

#include "base/error.hpp"
#include "base/units.hpp"
#include "policy/in_force.hpp"
#include "policy/pitfalls.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

namespace rmqha::policy {
namespace {

/// What is seen of one policy over all queues.
struct Sight {
    std::size_t won = 0;
    std::size_t outranked = 0;
    std::size_t refused = 0;
    std::set<std::string> outranked_by{};
    std::string outranked_at{}; ///< the first such queue
    struct Tie {
        std::size_t queues = 0;
        std::string first;
    };
    std::map<std::vector<std::string>, Tie> ties{}; ///< by the names of all
};

std::string queues_text(std::size_t count)
{
    return base::counted(count, "queue");
}

/// What a policy with this apply-to is for.
char const* target_text(std::string_view apply_to)
{
    return apply_to == "classic_queues"  ? "classic queue"
           : apply_to == "quorum_queues" ? "quorum queue"
           : apply_to == "streams"       ? "stream"
                                         : "queue";
}

void see(std::vector<Verdict> const& verdicts, std::string const& queue, std::map<Policy const*, Sight>& sights)
{
    std::vector<std::string> tied;
    std::string winner;
    for (auto const& verdict : verdicts) {
        if (verdict.fate == Fate::tied) {
            tied.push_back(verdict.policy->name);
        }
        if (winner.empty() && (verdict.fate == Fate::wins || verdict.fate == Fate::tied)) {
            winner = verdict.policy->name;
        }
    }
    for (auto const& verdict : verdicts) {
        auto& sight = sights[verdict.policy];
        switch (verdict.fate) {
        case Fate::tied:
            if (verdict.policy->name == tied.front()) {
                auto& tie = sight.ties[tied];
                tie.first = tie.queues++ == 0 ? queue : tie.first;
            }
            [[fallthrough]];
        case Fate::wins:
            ++sight.won;
            break;
        case Fate::outranked:
            sight.outranked_at = sight.outranked++ == 0 ? queue : sight.outranked_at;
            sight.outranked_by.insert(winner);
            break;
        case Fate::refused:
            ++sight.refused;
            break;
        case Fate::other_type:
        case Fate::no_match:
        case Fate::unreadable:
            break;
        }
    }
}

/// Only one policy applies to a queue, so one that sets a length limit also takes its mirrors away.
class LostMirrors {
public:
    explicit LostMirrors(Evaluator const& evaluator) : m_evaluator(evaluator) {}

    void look_at(PolicyQueue const& queue, std::vector<Verdict> const& verdicts)
    {
        auto const mirroring = std::ranges::find_if(verdicts, [](Verdict const& one) {
            return one.fate == Fate::outranked && one.policy->definition.contains("ha-mode");
        });
        if (mirroring == verdicts.end() || queue.type != "classic" || queue.exclusive || queue.durable == false ||
            m_evaluator.rules().unknown.contains("ha-mode")) {
            return;
        }
        auto const effective = m_evaluator.effective(queue);
        if (effective.definition.contains("ha-mode") || effective.definition.contains("expires")) {
            return; // the latter is how temporary queues are exempted
        }
        auto& finding = m_findings[{queue.vhost, effective.policy, mirroring->policy->name}];
        finding.queue = finding.queues++ == 0 ? queue.name : finding.queue;
    }

    void move_to(std::vector<LintFinding>& findings)
    {
        for (auto& [place, finding] : m_findings) {
            auto const& [vhost, winner, mirroring] = place;
            finding.code = "POLICY-NO-MIRRORS";
            finding.vhost = vhost;
            finding.policy = winner;
            finding.text = fmt::format(
                R"(outranks the mirroring policy "{}", and leaves {} without mirrors)", mirroring,
                finding.queues == 1 ? fmt::format(R"(queue "{}")", finding.queue)
                                    : fmt::format(R"({}, such as "{}",)", queues_text(finding.queues), finding.queue));
            finding.remedy = "Add the ha-* keys to this policy: only one policy applies to a queue.";
            findings.push_back(std::move(finding));
        }
    }

private:
    Evaluator const& m_evaluator;
    std::map<std::tuple<std::string, std::string, std::string>, LintFinding> m_findings;
};

class Linter {
public:
    std::vector<LintFinding> findings;

    /// Returns it, for what is said of queues.
    LintFinding& add(Policy const& policy, char const* code, std::string text, base::Advice remedy)
    {
        return findings.emplace_back(LintFinding{.code = code,
                                                 .vhost = policy.vhost,
                                                 .policy = policy.name,
                                                 .kind = policy.kind,
                                                 .text = std::move(text),
                                                 .remedy = std::move(remedy)});
    }

    void judge(Policy const& policy, Sight const& sight)
    {
        for (auto const& [names, tie] : sight.ties) {
            auto& tied = add(policy, "POLICY-TIE",
                             fmt::format("{} have the same priority, {}, on {}; the broker picks any of them",
                                         fmt::join(names, ", "), policy.priority, queues_text(tie.queues)),
                             "Give each a different priority.");
            tied.queue = tie.first;
            tied.queues = tie.queues;
        }
        bool const of_use_at_exchanges = unused_keys(policy.definition, "exchange").size() < policy.definition.size();
        bool const for_exchanges = policy.apply_to == "exchanges" || (policy.apply_to == "all" && of_use_at_exchanges);
        if (sight.won > 0 || for_exchanges) {
            return; // its work may be there
        }
        if (sight.outranked > 0) {
            auto& shadowed = add(policy, "POLICY-SHADOWED",
                                 fmt::format("applies to none of the {} it matches; outranked by {}",
                                             queues_text(sight.outranked), fmt::join(sight.outranked_by, ", ")),
                                 "Delete it, or give it a higher priority.");
            shadowed.queue = sight.outranked_at;
            shadowed.queues = sight.outranked;
        } else if (sight.refused == 0) {
            add(policy, "POLICY-NO-QUEUE",
                fmt::format("no {} in the vhost matches \"{}\"", target_text(policy.apply_to), policy.pattern),
                "Check its pattern, or delete it.");
        }
    }

    void judge(Gap const& gap)
    {
        auto const keys = fmt::format("{}", fmt::join(gap.keys, ", "));
        auto const about = [&gap](LintFinding& finding) {
            finding.queue = gap.queues.front();
            finding.queues = gap.queues.size();
        };
        if (gap.whole) {
            about(add(gap.policy, "POLICY-NOT-APPLIED",
                      fmt::format("ignored by {} of type {}: that type does not support {}",
                                  queues_text(gap.queues.size()), gap.type, keys),
                      "Create a separate policy for these queues, without these keys."));
        } else if (!(gap.policy.apply_to == "all" && keys == "alternate-exchange")) {
            about(add(gap.policy, "POLICY-KEY-UNUSED",
                      fmt::format("{} of type {} ignore {}", queues_text(gap.queues.size()), gap.type, keys),
                      "Remove these keys, or narrow the pattern."));
        }
    }
};

/// What queues have in force that loses messages: one finding for all queues that have it from the same policy.
class Pitfalls {
public:
    Pitfalls(Evaluator const& evaluator, Targets const* targets) : m_evaluator(evaluator), m_targets(targets) {}

    void look_at(PolicyQueue const& queue)
    {
        auto const effective = m_evaluator.effective(queue);
        for (auto& pitfall : pitfalls_of(queue, effective.definition, m_evaluator.rules(), m_targets)) {
            auto const [policy, kind] = culprit_of(pitfall.key, queue, effective);
            auto& finding = m_findings[{queue.vhost, policy, kind, pitfall.code, pitfall.text}];
            if (finding.queues++ == 0) {
                finding = {.code = std::move(pitfall.code),
                           .vhost = queue.vhost,
                           .policy = policy,
                           .kind = kind,
                           .text = std::move(pitfall.text),
                           .remedy = std::move(pitfall.remedy),
                           .queue = queue.name,
                           .queues = 1,
                           .fills_queue = pitfall.fills_queue};
            }
        }
    }

    void move_to(std::vector<LintFinding>& findings)
    {
        for (auto& [place, finding] : m_findings) {
            finding.pitfall = finding.text;
            finding.text = fmt::format("on {}: {}", queues_text(finding.queues), finding.text);
            findings.push_back(std::move(finding));
        }
    }

private:
    /// The policy whose value counts; no name when it is the queue's own.
    std::pair<std::string, PolicyKind> culprit_of(std::string const& key, PolicyQueue const& queue,
                                                  Effective const& effective) const
    {
        auto const theirs = effective.definition.find(key);
        bool const own = theirs == effective.definition.end() ||
                         (queue.arguments.contains("x-" + key) &&
                          precedence_of(key, queue.type, m_evaluator.rules()) != Precedence::policy);
        if (own) {
            return {"", PolicyKind::policy};
        }
        for (auto const& policy : m_evaluator.best(queue, PolicyKind::operator_policy)) {
            if (policy->name == effective.operator_policy && policy->definition.contains(key)) {
                return {policy->name, PolicyKind::operator_policy};
            }
        }
        return {effective.policy, PolicyKind::policy};
    }

    Evaluator const& m_evaluator;
    Targets const* m_targets;
    std::map<std::tuple<std::string, std::string, PolicyKind, std::string, std::string>, LintFinding> m_findings;
};

} // namespace

std::vector<LintFinding> lint(Evaluator const& evaluator, std::vector<PolicyQueue> const& queues,
                              Targets const* targets, Checkpoint const& checkpoint)
{
    std::map<Policy const*, Sight> sights;
    Pitfalls pitfalls(evaluator, targets);
    LostMirrors lost_mirrors(evaluator);
    for (auto const& queue : queues) {
        checkpoint();
        auto const verdicts = evaluator.matching(queue, PolicyKind::policy);
        see(verdicts, queue.name, sights);
        see(evaluator.matching(queue, PolicyKind::operator_policy), queue.name, sights);
        lost_mirrors.look_at(queue, verdicts);
        pitfalls.look_at(queue);
    }
    Linter linter;
    for (auto const& policy : evaluator.policies()) {
        try {
            Pattern const readable(policy.pattern);
            linter.judge(policy, sights[&policy]);
        } catch (base::Error const& error) {
            linter.add(policy, "POLICY-PATTERN", error.what(), "Simplify its pattern.");
        }
        if (targets != nullptr && policy.kind == PolicyKind::policy && sights[&policy].won == 0 &&
            targets->outranked.contains({policy.vhost, policy.name})) {
            auto const& outranked = targets->outranked.at({policy.vhost, policy.name});
            linter.add(policy, "POLICY-SHADOWED",
                       fmt::format(R"(federates no exchange; at "{}" it is outranked by {})", outranked.exchange, outranked.winner),
                       "Give it a higher priority, or apply the other policy to queues only.");
        }
        auto const problems = problems_of(policy.definition, {.kind = policy.kind, .allow_unknown = true});
        if (!problems.empty()) {
            linter.add(policy, "POLICY-INVALID", fmt::format("{}", fmt::join(problems, "; ")),
                       base::advice("Replace it with `{}`.", base::command("rmqha policy set")));
        }
    }
    for (auto const& gap : gaps_of(evaluator, queues, evaluator.policies(), checkpoint)) {
        linter.judge(gap);
    }
    pitfalls.move_to(linter.findings);
    lost_mirrors.move_to(linter.findings);
    std::ranges::stable_sort(linter.findings, [](auto const& a, auto const& b) {
        return std::tie(a.vhost, a.policy, a.kind, a.code) < std::tie(b.vhost, b.policy, b.kind, b.code);
    });
    return linter.findings;
}

} // namespace rmqha::policy
