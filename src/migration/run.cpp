#include "migration/run.hpp"

#include "base/stop.hpp"
#include "base/units.hpp"
#include "migration/broker_vhost.hpp"
#include "migration/in_place.hpp"
#include "output/console.hpp"
#include "procedure/lock.hpp"
#include "transfer/expiry_guard.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::migration {

namespace {

std::string subject_of(std::string const& queue)
{
    return fmt::format("queue \"{}\"", queue);
}

std::string rest_text(std::string const& queue, Contents const& contents)
{
    std::vector<std::string> parts;
    if (contents.ready > 0) {
        parts.push_back(base::counted(contents.ready, "ready message"));
    }
    if (contents.held > 0) {
        parts.push_back(base::counted(contents.held, "unacknowledged message"));
    }
    return fmt::format("queue \"{}\" still has {}", queue, fmt::join(parts, " and "));
}

/// An empty one for a queue whose replacement was interrupted.
QueueVerdict const& verdict_on(Plan const& plan, std::string const& queue)
{
    static QueueVerdict const k_none{};
    auto const found = std::ranges::find(plan.queues, queue, &QueueVerdict::name);
    return found == plan.queues.end() ? k_none : *found;
}

/// Their consumers have been stopped, and they may have to wait long for their turn.
void keep_alive(transfer::ExpiryGuard& expiry, Plan const& plan, std::vector<std::string> const& queues)
{
    for (auto const& queue : queues) {
        if (verdict_on(plan, queue).expires) {
            expiry.keep(queue);
        }
    }
}

} // namespace

std::vector<std::string> ready_queues(Plan const& plan)
{
    std::vector<std::string> ready;
    std::vector<std::string> objections;
    Reason const* first = nullptr;
    for (auto const& one : plan.queues) {
        if (one.verdict == Verdict::ready || one.follows) {
            ready.push_back(one.name);
        } else if (one.is_candidate() && !one.is_down()) {
            std::vector<std::string_view> keys;
            for (auto const& reason : one.reasons) {
                if (reason.verdict != Verdict::ready && std::ranges::find(keys, reason.key) == keys.end()) {
                    keys.emplace_back(reason.key);
                }
            }
            objections.push_back(fmt::format("{} ({})", one.name, fmt::join(keys, ", ")));
            first = first == nullptr ? &one.reasons.front() : first;
        }
    }
    if (first != nullptr) {
        throw base::Error(
            base::ExitCode::no, fmt::format("not ready: {}", fmt::join(objections, ", ")),
            fmt::format("Nothing was changed. The first objection: {}. Add --plan to see all of them{}.", first->text,
                        first->acceptable ? ", or --accept " + first->key + " to override this one" : ""));
    }
    topology::refuse(plan.obstacles);
    return ready;
}

Run::Run(session::Session& source, procedure::Journal journal, Mover mover, Outcome outcome)
    : m_source(source), m_journal(std::move(journal)), m_mover(std::move(mover)), m_outcome(std::move(outcome))
{
}

void Run::lock()
{
    auto places = config::labels(m_source.settings().nodes);
    for (auto& place : places) { // not the nodes themselves: they may have to be recovered meanwhile
        place += fmt::format(", vhost \"{}\"", m_source.settings().vhost);
    }
    m_locks = procedure::lock_out_others(base::state_home() / "failover", places);
}

void Run::record(char const* step, std::string const& subject, std::function<void()> const& work)
{
    m_source.stop.throw_if_requested();
    m_journal.record(step, subject, m_source.clock, work);
}

void Run::finish()
{
    m_journal.write({.node = {}, .to = "finished", .state = "closed"}, m_source.clock.wall());
}

void Run::check_unused(std::vector<std::string> const& queues, char const* type)
{
    BrokerVhost vhost(m_source, m_mover);
    for (auto const& queue : queues) {
        if (auto const found = vhost.find(queue); found && found->type == type) {
            vhost.wait_until_unused(queue);
        }
    }
}

bool Run::conclude(std::string const& queue, bool complete, char const* outcome)
{
    m_outcome(queue, complete ? outcome : "some messages remain");
    if (!complete) {
        m_source.console.warn(fmt::format("queue \"{}\" is full, and the other messages wait in \"{}\": start its "
                                          "consumers, then run the same command again",
                                          queue, spare_name(queue)));
    }
    return complete;
}

bool Run::replace(Plan const& plan, std::vector<std::string> const& queues)
{
    BrokerVhost vhost(m_source, m_mover);
    Note const note = [this](std::string const& text) { m_source.console.note(text); };
    bool complete = true;
    transfer::ExpiryGuard expiry(m_source);
    keep_alive(expiry, plan, queues);
    vhost.declare(plan.declarations);
    for (auto const& queue : queues) {
        auto progress = Progress::complete;
        record("replace", subject_of(queue),
               [&] { progress = replace_queue(vhost, queue, verdict_on(plan, queue).spare, note); });
        complete = conclude(queue, progress == Progress::complete, "replaced by a quorum queue") && complete;
    }
    return complete;
}

bool Run::restore(Plan const& plan, std::vector<std::string> const& queues)
{
    BrokerVhost vhost(m_source, m_mover);
    Note const note = [this](std::string const& text) { m_source.console.note(text); };
    bool complete = true;
    for (auto const& queue : queues) {
        auto progress = Progress::complete;
        record("rollback", subject_of(queue),
               [&] { progress = restore_queue(vhost, queue, note, verdict_on(plan, queue).spare); });
        complete = conclude(queue, progress == Progress::complete, "rolled back") && complete;
    }
    return complete;
}

void Run::prepare(session::Session& target, Plan const& plan)
{
    record("prepare", fmt::format("vhost \"{}\"", target.settings().vhost),
           [&] { BrokerVhost(target, m_mover).declare(plan.declarations); });
}

bool Run::drain(Direction const& direction, std::vector<std::string> const& queues)
{
    BrokerVhost vhost(direction.from, m_mover);
    std::set<std::string> full;
    auto const pass = [&](std::string const& queue) {
        record(direction.step, subject_of(queue), [&] {
            if (m_mover
                    .move(direction.from, direction.to,
                          {.from = queue, .to = queue, .compared = !verdict_on(direction.plan, queue).follows})
                    .target_full) {
                full.insert(queue);
            }
        });
    };
    std::ranges::for_each(queues, pass);
    for (auto const& queue : queues) { // one may have dead-lettered into another that was done
        if (!full.contains(queue) && vhost.contents(queue).ready > 0) {
            pass(queue);
        }
    }
    auto const waiting = vhost.still_to_arrive(queues); // first: what expires meanwhile is then counted below
    if (!waiting.empty()) {
        m_source.console.warn(fmt::format(R"({} in vhost "{}" will still arrive in the abandoned queues: run the same )"
                                          "command again after their delay",
                                          waiting_text(waiting), direction.from.settings().vhost));
    }
    auto const moved = m_source.clock.now();
    bool complete = waiting.empty();
    for (auto const& queue : queues) {
        auto const rest = vhost.contents(queue, moved);
        bool const empty = rest.is_empty;
        m_outcome(queue, empty ? direction.outcome : "some messages remain");
        if (!empty) {
            m_source.console.warn(rest_text(queue, rest) + (full.contains(queue) ? ": the target is full" : ""));
        }
        complete = complete && empty;
    }
    return complete;
}

bool Run::move(session::Session& target, Plan const& plan, std::vector<std::string> const& queues)
{
    transfer::ExpiryGuard expiry(m_source);
    keep_alive(expiry, plan, queues);
    return drain({m_source, target, plan, "move", "messages moved"}, queues);
}

bool Run::move_back(session::Session& target, Plan const& plan, std::vector<std::string> const& queues)
{
    BrokerVhost vhost(target, m_mover);
    std::vector<std::string> present;
    std::ranges::copy_if(queues, std::back_inserter(present),
                         [&](auto const& one) { return vhost.find(one).has_value(); });
    return drain({target, m_source, plan, "rollback", "messages moved back"}, present);
}

} // namespace rmqha::migration
