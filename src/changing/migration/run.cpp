#include "migration/run.hpp"

#include "base/first_few.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "management/own_queues.hpp"
#include "migration/broker_vhost.hpp"
#include "migration/own_messages.hpp"
#include "output/console.hpp"
#include "release/features.hpp"
#include "session/lock.hpp"
#include "transfer/expiry_guard.hpp"
#include "transfer/queue_facts.hpp"
#include "transfer/withheld.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

namespace rmqha::migration {

namespace {

using Order = session::Workers::Order;

constexpr std::size_t k_most_named = 10;

session::Workers workers_for(session::Session& session, Plan const& plan)
{
    return {session,
            {.command = "queue migrate",
             .is_shared = transfer::is_shared_request,
             .connection_room = plan.workload.connection_room}};
}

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
    if (contents.withheld > 0) {
        parts.push_back(transfer::withheld_text(contents.withheld));
    }
    return fmt::format("queue \"{}\" still has {}", queue, fmt::join(parts, " and "));
}

/// A queue whose messages go to another vhost.
struct Draining {
    std::string queue;
    std::uint64_t listed = 0; ///< messages, at the beginning
    bool is_target_full = false;
    Contents rest{};
};

std::vector<std::string> present_among(BrokerVhost& vhost, std::vector<std::string> const& queues)
{
    std::vector<std::optional<topology::Queue>> found(queues.size());
    base::throw_first(vhost.run(queues.size(), [&](std::size_t index) { found[index] = vhost.find(queues[index]); }));
    std::vector<std::string> present;
    for (auto const& queue : found) {
        if (queue) {
            present.push_back(queue->name);
        }
    }
    return present;
}

class Verdicts {
public:
    explicit Verdicts(Plan const& plan)
    {
        for (auto const& one : plan.queues) {
            m_by_name[one.name] = &one;
        }
    }

    /// An empty one for a queue whose replacement was interrupted.
    QueueVerdict const& on(std::string const& queue) const
    {
        auto const found = m_by_name.find(queue);
        return found == m_by_name.end() ? m_none : *found->second;
    }

private:
    std::map<std::string_view, QueueVerdict const*> m_by_name;
    QueueVerdict m_none{};
};

/// Their consumers have been stopped, and they may have to wait long for their turn.
void keep_alive(transfer::ExpiryGuard& expiry, Plan const& plan, std::vector<std::string> const& queues)
{
    Verdicts const verdicts(plan);
    for (auto const& queue : queues) {
        if (verdicts.on(queue).expires) {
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
                if (reason.verdict != Verdict::ready && !std::ranges::contains(keys, reason.key)) {
                    keys.emplace_back(reason.key);
                }
            }
            objections.push_back(fmt::format("{} ({})", one.name, fmt::join(keys, ", ")));
            first = first == nullptr ? &one.reasons.front() : first;
        }
    }
    if (first != nullptr) {
        throw base::Error(
            base::ExitCode::no, "not ready: " + base::first_few(objections, k_most_named),
            fmt::format("Nothing was changed. The first objection: {}. Add --plan to see all of them{}.", first->text,
                        first->acceptable ? ", or --accept " + first->key + " to override this one" : ""));
    }
    topology::refuse(plan.obstacles);
    return ready;
}

std::unique_ptr<session::Lock> lock_vhost(session::Session& source)
{
    return std::make_unique<session::Lock>(
        source, session::LockOptions{.name = management::k_queues_lock,
                                     .command = "queue migrate",
                                     .subject = fmt::format("vhost \"{}\"", source.settings().vhost)});
}

std::vector<topology::Obstacle> lock_obstacles(session::Lock const& lock)
{
    auto const& refusal = lock.refusal();
    if (!refusal) {
        return {};
    }
    return {
        {.key = "no-lock",
         .text = fmt::format("a second migration at the same time would lose messages, and cannot be locked out: {}",
                             refusal->what()),
         .remedy = refusal->code() == base::ExitCode::denied
                       ? "Grant configure on ^rmqha\\.move\\., or make sure that no other migration runs."
                       : "Raise the limit, or make sure that no other migration runs."}};
}

Run::Run(session::Session& source, session::Lock* lock, procedure::Journal journal, Mover mover, Outcome outcome)
    : m_source(source),
      m_journal(std::move(journal)),
      m_mover(std::move(mover)),
      m_outcome(std::move(outcome)),
      m_lock(lock)
{
}

void Run::record(char const* step, std::string const& subject, std::function<void()> const& work)
{
    m_source.stop.throw_if_requested();
    m_journal.record(step, subject, m_source.clock, work);
}

void Run::finish()
{
    OwnMessages(m_source.settings()).end_run();
    m_journal.write({.node = {}, .to = "finished", .state = "closed"}, m_source.clock.wall());
}

void Run::check_unused(Plan const& plan, std::vector<std::string> const& queues, char const* type)
{
    auto workers = workers_for(m_source, plan);
    BrokerVhost(workers, m_source, m_mover, plan.workload).wait_until_unused(queues, type);
}

void Run::raise(base::Failures const& failures)
{
    std::set<std::string> shown;
    for (auto const& failure : failures) {
        if (failure && shown.insert(failure->what()).second && shown.size() > 1) {
            m_source.console.error(failure->what(), failure->hint());
        }
    }
    base::throw_first(failures);
}

bool Run::conclude(Replacement const& replacement, char const* outcome)
{
    auto const& queue = replacement.queue;
    bool const complete = replacement.progress == Progress::complete;
    m_outcome(queue, complete ? outcome : "some messages remain");
    if (!complete) {
        m_source.console.warn(fmt::format("queue \"{}\" is full, and the other messages wait in \"{}\": start its "
                                          "consumers, then run the same command again",
                                          queue, spare_name(queue)));
    }
    return complete;
}

bool Run::run_batches(Replacing const& replacing, Plan const& plan, std::vector<std::string> const& queues)
{
    auto workers = workers_for(m_source, plan);
    BrokerVhost vhost(workers, m_source, m_mover, plan.workload);
    vhost.keep_to(m_lock);
    vhost.require_permissions(queues);
    vhost.declare(plan.declarations);
    if (plan.workload.default_exchange_used == false) {
        OwnMessages(m_source.settings()).begin_run();
    }
    Verdicts const verdicts(plan);
    auto& clock = m_source.clock;
    bool complete = true;
    auto workload = plan.workload;
    for (auto groups = groups_of(queues, workload); !groups.empty();) {
        m_source.stop.throw_if_requested();
        auto const group = std::move(groups.front());
        groups.erase(groups.begin());
        Batch batch{.queues = {}, .binds_in_order = group.kind == Group::Kind::shards};
        for (auto const& queue : group.queues) {
            batch.queues.push_back({.queue = queue, .spare = verdicts.on(queue).spare});
            m_journal.begin(replacing.step, subject_of(queue), clock.wall());
        }
        vhost.set_order(group.kind == Group::Kind::small ? Order::any : Order::kept);
        replacing.take_steps(vhost, batch, [this](std::string const& text) { m_source.console.note(text); });
        base::Failures failures;
        std::vector<std::string> deferred;
        for (auto const& one : batch.queues) {
            m_journal.end(replacing.step, subject_of(one.queue), clock.wall(), one.failure ? &*one.failure : nullptr);
            if (one.lacks_room && batch.queues.size() > 1) {
                deferred.push_back(one.queue);
                continue;
            }
            failures.push_back(one.failure);
            complete = !one.failure && conclude(one, replacing.outcome) && complete;
        }
        raise(failures);
        if (!deferred.empty()) {
            m_source.console.note("the broker has reached its limit of queues; going on in smaller batches");
            for (auto const& later : groups) {
                deferred.insert(deferred.end(), later.queues.begin(), later.queues.end());
            }
            workload.queue_room = batch.room;
            groups = groups_of(deferred, workload);
        }
    }
    return complete;
}

bool Run::replace(Plan const& plan, std::vector<std::string> const& queues)
{
    transfer::ExpiryGuard expiry(m_source);
    keep_alive(expiry, plan, queues);
    return run_batches({replace_queues, "replace", "replaced by a quorum queue"}, plan, queues);
}

bool Run::restore(Plan const& plan, std::vector<std::string> const& queues)
{
    return run_batches({restore_queues, "rollback", "rolled back"}, plan, queues);
}

void Run::prepare(session::Session& target, Plan const& plan)
{
    record("prepare", fmt::format("vhost \"{}\"", target.settings().vhost), [&] {
        auto workers = workers_for(target, plan);
        BrokerVhost(workers, target, m_mover, plan.workload).declare(plan.declarations);
    });
}

bool Run::drain(Direction const& direction, std::vector<std::string> queues)
{
    auto workers = workers_for(m_source, direction.plan);
    BrokerVhost from(workers, direction.from, m_mover, direction.plan.workload);
    BrokerVhost to(workers, direction.to, m_mover, direction.plan.workload);
    Verdicts const verdicts(direction.plan);
    if (direction.skips_missing) {
        queues = present_among(from, queues);
    }
    std::vector<Draining> all;
    for (auto const started = from.now(); auto const& queue : queues) {
        all.push_back(
            {.queue = queue,
             .listed = from.counter().listed(queue, started).value_or(topology::Depth{}).total.lower_bound()});
    }
    auto const pass = [&](Draining& one) {
        record(direction.step, subject_of(one.queue), [&] {
            one.is_target_full =
                from.move_to(to, {.from = one.queue, .to = one.queue, .compared = !verdicts.on(one.queue).follows},
                             one.listed > 0 ? Expect::messages : Expect::nothing)
                    .target_full;
        });
    };
    auto const is_small = [](Draining const& one) { return one.listed <= k_small_queue; };
    auto const large = std::ranges::stable_partition(all, is_small);
    auto const each = [&](std::span<Draining> part, Order order, std::function<void(Draining&)> const& step) {
        from.set_order(order);
        raise(from.run(part.size(), [&](std::size_t index) { step(part[index]); }));
    };
    each({all.begin(), large.begin()}, Order::any, pass);
    each(large, Order::kept, pass);
    each(all, Order::any, [&](Draining& one) { // one may have dead-lettered into another that was done
        if (!one.is_target_full && from.usage(one.queue).ready > 0) {
            pass(one);
        }
    });
    auto const waiting = from.still_to_arrive(queues); // first: what expires meanwhile is then counted below
    if (!waiting.empty()) {
        m_source.console.warn(fmt::format(R"({} in vhost "{}" will still arrive in the abandoned queues if they )"
                                          "expire or are rejected: run the same command again once they are gone",
                                          waiting_text(waiting), direction.from.settings().vhost));
    }
    if (direction.skips_missing && release::has(direction.plan.workload.version, release::Feature::delayed_retries)) {
        from.pause(topology::k_tick_time); // these are quorum queues, and their next tick shows what they withhold
    }
    each(all, Order::any,
         [&, moved = from.now()](Draining& one) { one.rest = from.counter().contents(one.queue, moved); });
    for (auto const& one : all) {
        m_outcome(one.queue, one.rest.is_empty ? direction.outcome : "some messages remain");
        if (!one.rest.is_empty) {
            m_source.console.warn(rest_text(one.queue, one.rest) + (one.is_target_full ? ": the target is full" : ""));
        }
    }
    return waiting.empty() && std::ranges::all_of(all, [](Draining const& one) { return one.rest.is_empty; });
}

bool Run::move(session::Session& target, Plan const& plan, std::vector<std::string> const& queues)
{
    transfer::ExpiryGuard expiry(m_source);
    keep_alive(expiry, plan, queues);
    return drain({m_source, target, plan, "move", "messages moved"}, queues);
}

bool Run::move_back(session::Session& target, Plan const& plan, std::vector<std::string> const& queues)
{
    return drain({target, m_source, plan, "rollback", "messages moved back", true}, queues);
}

} // namespace rmqha::migration
