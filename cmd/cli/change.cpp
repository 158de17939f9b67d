#include "cmd/cli/change.hpp"

#include "cmd/cli/differences.hpp"

#include "safety/gate.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace rmqha::cmd {

/// Confirmation's only friend.
class ChangeRun {
public:
    ChangeRun(Context& context, ChangeActions const& change)
        : m_context(context),
          m_change(change),
          m_gate(change.gate != nullptr ? *change.gate : m_own_gate.emplace(context)),
          m_accepted(context.accepted())
    {
        if (change.accepts_harms) {
            m_accepted.insert_range(safety::loss_keys());
        }
    }

    ExitStatus run()
    {
        auto plan = settled_plan();
        refuse_unknown_keys(plan);
        if (m_context.dry_run()) {
            m_gate.announce(plan.harms);
            auto const status = m_change.preview();
            if (status.code == 0) {
                refuse(plan);
            }
            return status;
        }
        show_and_refuse(plan);
        if (!plan.question.empty()) {
            if (!ask(safety::with_losses(plan.question, safety::losses_among(plan.harms)))) {
                m_context.console.note(m_change.declined);
                return base::ExitCode::no;
            }
            if (!m_context.assumes_yes()) {
                check_again(plan);
            }
        }
        m_context.confirmation().m_is_applying = true;
        return m_change.apply();
    }

    bool agree(ChangePlan const& step)
    {
        note_differences(m_context, step.differences,
                         topology::unaccepted(step.objections, topology::Impact::change, m_accepted));
        if (step.question.empty() || m_context.assumes_yes()) {
            refuse(step, "This step was not taken.");
        }
        return step.question.empty() || ask(step.question);
    }

private:
    ChangePlan settled_plan() const
    {
        ChangePlan plan;
        if (m_change.plan) {
            safety::await_consumers(m_context, m_accepted, [&] {
                plan = m_change.plan();
                return plan.harms;
            });
        }
        return plan;
    }

    /// A key can be the name of a type or a policy key that only the broker knows.
    void refuse_unknown_keys(ChangePlan const& plan) const
    {
        for (auto const& word : m_accepted) {
            if (m_change.plan && !m_change.has_own_keys && !is_known_key(word) &&
                !std::ranges::contains(plan.differences, word, &topology::Difference::key) &&
                !std::ranges::contains(plan.objections, word, &topology::Difference::key)) {
                throw unknown_key_error(word);
            }
        }
    }

    void refuse(ChangePlan const& plan, char const* outcome = "Nothing was changed.") const
    {
        auto obstacles =
            topology::obstacles_of(topology::unaccepted(plan.objections, topology::Impact::change, m_accepted));
        obstacles.append_range(safety::obstacles_of(safety::unaccepted(plan.harms, m_accepted)));
        std::ranges::copy_if(plan.obstacles, std::back_inserter(obstacles),
                             [&](topology::Obstacle const& one) { return !m_accepted.contains(one.key); });
        topology::refuse_obstacles(obstacles, outcome);
    }

    void show_and_refuse(ChangePlan const& plan)
    {
        note_differences(m_context, plan.differences,
                         topology::unaccepted(plan.objections, topology::Impact::change, m_accepted));
        m_gate.announce(plan.harms);
        refuse(plan);
    }

    /// The cluster has gone on while the question stood.
    void check_again(ChangePlan const& agreed)
    {
        auto const now = settled_plan();
        m_gate.announce(now.harms);
        refuse(now);
        for (auto const& subject : now.subjects) {
            if (!agreed.subjects.contains(subject)) {
                throw base::Error(base::ExitCode::no, "the plan has changed since the question: " + subject,
                                  "Nothing was changed. Run the command again.");
            }
        }
    }

    bool ask(std::string const& question) const
    {
        auto const cluster =
            m_change.cluster.empty() ? "cluster " + config::cluster_label(m_context.settings()) : m_change.cluster;
        return m_context.confirmation().m_ask(fmt::format("{}: {}", cluster, question));
    }

    Context& m_context;
    ChangeActions const& m_change;
    std::optional<safety::Gate> m_own_gate;
    safety::Gate& m_gate;
    std::set<std::string> m_accepted;
};

ExitStatus run_change(Context& context, ChangeActions const& change)
{
    return ChangeRun(context, change).run();
}

bool agree_to_step(Context& context, ChangePlan const& step, std::string const& cluster)
{
    ChangeActions const change{.cluster = cluster};
    return ChangeRun(context, change).agree(step);
}

} // namespace rmqha::cmd
