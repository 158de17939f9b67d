#include "recover/queue_check.hpp"

#include "base/poll.hpp"
#include "recover/declarations.hpp"
#include "recover/rescue_steps.hpp"

namespace rmqha::recover {

using namespace std::chrono_literals;

QueueCheck::QueueCheck(procedure::World& world, Options options)
    : m_world(world), m_options(std::move(options)), m_file(world)
{
    if (!m_options.resumes && !world.dry_run) {
        m_file.discard();
    }
    world.completes = [this](Step& step) { complete(step); };
    world.prepares = [this](Step const& step) {
        if (!m_file.inventory().is_listed && !m_facts.census) {
            ask(m_options.nodes);
        }
        if (m_facts.census || !m_options.nodes.empty()) {
            m_file.record(m_facts, step);
        }
    };
}

void QueueCheck::ask(std::vector<std::string> const& nodes)
{
    m_facts = {};
    for (auto const& node : nodes) {
        try {
            if (auto census = take_inventory(m_world.runner, node, m_world.clock.now() + 1min, m_world.stop);
                census.has_queues) {
                m_facts.census = std::move(census);
                m_speaker = node;
                return;
            }
        } catch (base::Error const& error) {
            m_facts.no_census = error.what();
        }
    }
}

void QueueCheck::complete(Step& step)
{
    auto const removal = removal_in(step);
    if (!removal) {
        return;
    }
    ask({removal->peer});
    step.lists_queues_again = m_facts.census && procedure::nodes_stopped_by(step).contains(removal->node);
    if (!m_facts.census) {
        step.loss += (step.loss.empty() ? "" : "; ") +
                     ("any queues that only " + removal->node + " has, which cannot be listed");
    } else if (m_options.lost == LostQueues::declared_again) {
        add_removed_queues(step, *removal, *m_facts.census);
    } else {
        add_delayed_messages(step, removal->node, *m_facts.census);
        auto queues = queues_only_on(*m_facts.census, removal->node);
        for (auto const* const queue : queues) {
            step.lost_queues.push_back(lost_queue(*queue, removal->node, Loss::queue));
        }
        // RabbitMQ deletes only the classic ones, and fails to remove the last member of the others.
        std::erase_if(queues, [](auto const* queue) { return queue->kind == ReplicaGroup::Kind::classic; });
        auto const commands = delete_commands(queues, removal->peer);
        step.commands.insert(step.commands.begin() + removal->place, commands.begin(), commands.end());
    }
}

std::optional<Comparison> QueueCheck::finish()
{
    if (m_world.dry_run || !m_file.inventory().has_begun) {
        return std::nullopt;
    }
    auto const nodes = m_options.nodes.empty() && !m_speaker.empty() ? std::vector{m_speaker} : m_options.nodes;
    bool may_declare = m_options.lost == LostQueues::declared_again;
    base::poll_until({m_world.clock, m_world.stop, m_world.clock.now() + 1min, 1s}, [&] {
        ask(nodes);
        add_expectations(m_facts, m_file.inventory());
        if (!m_facts.undeclared.empty() && std::exchange(may_declare, false)) {
            procedure::run_commands(declare_commands(m_facts.undeclared, m_speaker), m_world, m_world.stop);
            return false;
        }
        auto const changes = compare(m_file.inventory(), m_facts, m_options.lost).changes;
        auto const pending = std::ranges::find_if(changes, [](Comparison::Change const& change) {
            return change.kind == Comparison::Kind::down || change.kind == Comparison::Kind::weaker;
        });
        if (pending != changes.end()) {
            m_world.waits(pending->text);
        }
        return pending == changes.end();
    });
    return m_file.close(m_facts, m_options.lost);
}

} // namespace rmqha::recover
