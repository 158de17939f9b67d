#include "migration/broker_vhost.hpp"

#include "amqp/channel.hpp"
#include "base/digest.hpp"
#include "base/json.hpp"
#include "base/poll.hpp"
#include "management/request.hpp"
#include "management/site_objects.hpp"
#include "messaging/envelope_value.hpp"
#include "migration/arguments.hpp"
#include "migration/permissions.hpp"
#include "migration/requests.hpp"
#include "output/console.hpp"
#include "policy/requests.hpp"
#include "release/features.hpp"
#include "topology/binding_arguments.hpp"
#include "topology/collect.hpp"
#include "topology/dead_letters.hpp"
#include "transfer/router.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace rmqha::migration {

namespace {

using topology::k_tick_time;
using topology::Kind;

amqp::Table table_of(topology::Arguments const& arguments)
{
    return messaging::table_of(base::required_json<nlohmann::ordered_json>(json_text(arguments)), "arguments");
}

base::Error inexact(topology::Binding const& binding)
{
    return {base::ExitCode::no,
            fmt::format("{}: the binding to exchange \"{}\" cannot be reproduced exactly",
                        title_of(binding.destination), binding.source),
            "The original binding is still there. Remove it, then run the same command again."};
}

amqp::BindingSpec spec_of(topology::Binding const& binding)
{
    auto arguments = topology::exact_arguments(binding);
    if (!arguments) {
        throw inexact(binding);
    }
    return {binding.source, binding.destination.name, binding.routing_key, std::move(*arguments)};
}

} // namespace

BrokerVhost::BrokerVhost(session::Workers& workers, session::Session& session, Mover const& mover,
                         Workload const& workload)
    : m_workers(workers),
      m_sessions(workers.share(session)),
      m_session(*m_sessions.front()),
      m_mover(mover),
      m_workload(workload),
      m_vhost(session.settings().vhost),
      m_counter(m_session, [this](std::string const& queue) -> session::Session& { return session_for(queue); })
{
}

/// Also takes the names of its spare queue and of the policy for that.
session::Session& BrokerVhost::session_for(std::string_view queue) const
{
    auto const prefix = shield_name("");
    auto const suffix = spare_name("");
    while (queue.starts_with(prefix)) {
        queue.remove_prefix(prefix.size());
    }
    while (queue.ends_with(suffix)) {
        queue.remove_suffix(suffix.size());
    }
    return *m_sessions[base::digest(queue) % m_sessions.size()];
}

base::Failures BrokerVhost::run(std::size_t count, base::Job const& job)
{
    m_runs_alone = count == 1 || m_order == session::Workers::Order::kept;
    return m_workers.run(count, m_order, [&](std::size_t index) {
        if (m_lock != nullptr) {
            m_lock->require_held();
        }
        job(index);
    });
}

base::TimePoint BrokerVhost::now()
{
    return m_session.clock.now();
}

void BrokerVhost::pause(base::milliseconds time)
{
    m_session.clock.sleep_until(now() + time, m_session.stop);
}

std::optional<topology::Queue> BrokerVhost::find(std::string const& queue)
{
    auto api = api_of(session_for(queue));
    return topology::get_queue(api, m_vhost, queue);
}

/// Not over HTTP: a quorum queue whose client goes away while it is declared there can be left without a leader.
void BrokerVhost::declare(std::string const& queue, topology::Arguments const& arguments)
{
    constexpr base::milliseconds k_pause{20};
    auto amqp = amqp_of(session_for(queue));
    auto const request = [&](amqp::Channel& channel, base::TimePoint deadline) {
        channel.declare_queue({.name = queue, .arguments = table_of(arguments)}, deadline);
    };
    // A classic queue is deleted on its own node, and this one may still have it for a moment.
    std::optional<amqp::Failure> refusal;
    base::poll_until({m_session.clock, m_session.stop, now() + k_tick_time, k_pause}, [&] {
        refusal = amqp.attempt(request);
        return !refusal || refusal->cause() != amqp::Cause::inequivalent;
    });
    if (refusal && refusal->cause() == amqp::Cause::queue_limit) {
        throw QueueLimitReached(base::ExitCode::unavailable, fmt::format("{}: {}", queue_title(queue), refusal->what()),
                                "Nothing is lost. Delete a queue or raise the limit, then run the same command again.");
    }
    if (refusal) {
        amqp.call(queue_title(queue), request);
    }
}

void BrokerVhost::declare(Declarations const& declarations)
{
    auto& console = m_session.console;
    for (auto const& policy : declarations.policies) {
        set_policy(policy);
        console.note(fmt::format("added {}", policy::title_of(policy)));
    }
    base::throw_first(run(declarations.exchanges.size(), [&](std::size_t index) {
        auto const& one = declarations.exchanges[index];
        amqp_of(m_session).call(title_of(topology::Object{Kind::exchange, one.name}),
                                [&](amqp::Channel& channel, base::TimePoint deadline) {
                                    channel.declare_exchange({.name = one.name,
                                                              .type = one.type,
                                                              .durable = one.durable,
                                                              .auto_delete = one.auto_delete,
                                                              .internal = one.internal,
                                                              .arguments = table_of(one.arguments)},
                                                             deadline);
                                });
    }));
    base::throw_first(run(declarations.queues.size(), [&](std::size_t index) {
        auto const& queue = declarations.queues[index];
        declare(queue.name, queue.arguments);
        console.note(fmt::format("{}: declared a {}", queue.name, queue.type == "stream" ? "stream" : "quorum queue"));
    }));
    declare_bindings(declarations.bindings);
}

/// Those of each destination are one job, but those of hash exchanges are all one.
void BrokerVhost::declare_bindings(std::vector<topology::Binding> const& bindings)
{
    std::map<topology::Object, std::vector<topology::Binding>> by_destination;
    std::vector<topology::Binding> hashed;
    for (auto const& one : bindings) {
        (m_workload.hash_exchanges.contains(one.source) ? hashed : by_destination[one.destination]).push_back(one);
    }
    std::ranges::stable_sort(hashed, is_named_before, [](auto const& one) { return one.destination.name; });
    std::vector<std::vector<topology::Binding> const*> jobs{&hashed};
    for (auto const& [destination, its] : by_destination) {
        jobs.push_back(&its);
    }
    base::throw_first(run(jobs.size(), [&](std::size_t index) { bind(*jobs[index]); }));
}

std::vector<topology::Waiting> BrokerVhost::still_to_arrive(std::vector<std::string> const& queues)
{
    auto api = api_of(m_session);
    topology::Model const model(topology::get_topology(api, m_vhost));
    topology::Counter counter(m_session, k_request_time);
    return topology::still_to_arrive(counter, model, {queues.begin(), queues.end()});
}

Usage BrokerVhost::usage(std::string const& queue)
{
    auto const state = amqp_of(session_for(queue)).queue_state(queue);
    return {.ready = state.messages, .consumers = state.consumers};
}

void BrokerVhost::require_permissions(std::vector<std::string> const& queues)
{
    base::throw_first(run(queues.size(), [&](std::size_t index) {
        auto const& queue = queues[index];
        auto const bound = find(queue) ? bindings(queue) : std::vector<topology::Binding>{};
        auto amqp = amqp_of(session_for(queue));
        if (auto const refusal = binding_refusal(amqp, queue, bound)) {
            throw permission_error(queue, refusal->what());
        }
    }));
}

void BrokerVhost::wait_until_unused(std::vector<std::string> const& queues, std::string const& type)
{
    auto const started = now();
    std::atomic<bool> is_refused = false; // one is enough, and each may take seconds
    base::throw_first(run(queues.size(), [&](std::size_t index) {
        auto const& queue = queues[index];
        auto const depth = m_counter.listed(queue, started);
        if (is_refused || (depth ? depth->type : find(queue).value_or(topology::Queue{.type = ""}).type) != type) {
            return;
        }
        if (depth && !depth->is_down() && depth->unacknowledged == 0U && depth->total && depth->total == depth->ready &&
            usage(queue).consumers == 0) {
            return;
        }
        try {
            m_counter.wait_until_unused(queue);
        } catch (base::Error const& error) {
            is_refused = is_refused || error.code() == base::ExitCode::no;
            throw;
        }
    }));
}

/// The broker's if-empty overlooks unacknowledged messages, and quorum queues do not have it.
bool BrokerVhost::remove_unused(std::string const& queue, base::TimePoint since)
{
    auto& session = session_for(queue);
    auto const found = find(queue);
    if (!found) { // the list must say so too
        return topology::Counter(session, k_request_time).count(m_vhost, queue).is_gone;
    }
    bool const is_classic = found->type == "classic";
    bool const is_spare = original_of(*found).has_value();
    // What a client holds of a quorum queue, or what that withholds, shows only at its next tick. No client consumes
    // from a spare queue.
    bool const holds_none = is_spare && !release::has(m_workload.version, release::Feature::scheduled_messages);
    auto const settled = since + (is_classic || holds_none ? k_in_flight_time : k_tick_time);
    session.clock.sleep_until(settled, session.stop);
    if (is_classic || !m_counter.is_listed_as_empty(queue, settled)) {
        auto const rest = m_counter.count(queue, since);
        if (is_spare && rest.withheld > 0 && rest.ready == 0) {
            throw withheld_error(queue, rest.withheld, base::ExitCode::partial);
        }
        if (!rest.is_empty || (rest.consumers > 0 && !is_spare)) {
            return false;
        }
    }
    if (!is_classic) {
        // Not over HTTP: if its client goes away meanwhile, the queue stays for good, without members. Not twice
        // either: by then it may be a new one.
        session::Amqp(session, {.command = "queue migrate", .timeout = k_request_time, .attempts = 1})
            .call(queue_title(queue),
                  [&](amqp::Channel& channel, base::TimePoint deadline) { channel.delete_queue(queue, deadline); });
        return true;
    }
    auto const path = management::queue_path(m_vhost, queue) + "?if-empty=true&if-unused=true";
    auto api = api_of(session);
    auto const answer = management::read_written(api.write({.method = "DELETE", .path = path}));
    auto const* const problem = management::problem_of(answer);
    using Cause = management::Problem::Cause;
    bool const used = problem != nullptr && (problem->cause == Cause::not_empty || problem->cause == Cause::in_use);
    if (problem != nullptr && !used) {
        api.fail(*problem, queue_title(queue));
    }
    return !used;
}

std::vector<topology::Binding> BrokerVhost::bindings_to(topology::Object const& destination)
{
    auto const path = destination.kind == Kind::queue
                          ? management::queue_path(m_vhost, destination.name) + "/bindings"
                          : management::path_of("/api/exchanges", m_vhost, destination.name) + "/bindings/destination";
    return api_of(session_for(destination.name))
        .get(path, topology::read_bindings, "bindings of " + title_of(destination));
}

std::vector<topology::Binding> BrokerVhost::bindings(std::string const& queue)
{
    auto all = bindings_to({Kind::queue, queue});
    std::erase_if(all, [](topology::Binding const& one) {
        return transfer::is_relay(one.source) || one.routing_key.starts_with(management::k_extra_bcc_mark);
    });
    return all;
}

void BrokerVhost::send(std::vector<topology::Binding> const& bindings, Method method)
{
    for (auto const& binding : bindings) {
        auto const spec = spec_of(binding);
        amqp_of(session_for(spec.destination)).call("bindings", [&](amqp::Channel& channel, base::TimePoint deadline) {
            if (method == Method::unbind) {
                channel.unbind_queue(spec, deadline);
            } else if (binding.destination.kind == Kind::queue) {
                channel.bind_queue(spec, deadline);
            } else {
                channel.bind_exchange(spec, deadline);
            }
        });
    }
    m_workers.forget("/bindings/source");
}

void BrokerVhost::bind(std::vector<topology::Binding> const& bindings)
{
    send(bindings, Method::bind);
    await_listing(bindings);
}

void BrokerVhost::await_listing(std::vector<topology::Binding> const& bindings)
{
    std::map<topology::Object, std::set<std::pair<std::string, std::string>>> listed;
    for (auto const& binding : bindings) {
        auto& known = listed[binding.destination];
        std::pair const identity(binding.source, binding.properties_key);
        auto const is_listed = [&] { // the node that is asked may hear of it a little later than the one that made it
            for (auto const& one : bindings_to(binding.destination)) {
                known.emplace(one.source, one.properties_key);
            }
            return known.contains(identity);
        };
        auto& clock = m_session.clock;
        if (!known.contains(identity) &&
            !base::poll_until({clock, m_session.stop, clock.now() + k_tick_time, k_in_flight_time}, is_listed)) {
            throw inexact(binding);
        }
    }
}

void BrokerVhost::unbind(std::vector<topology::Binding> const& bindings)
{
    send(bindings, Method::unbind);
}

void BrokerVhost::set_policy(management::Policy const& policy)
{
    auto api = api_of(session_for(policy.name));
    policy::carry_out(api, {.kind = policy::ChangeKind::make, .before = {}, .after = policy});
    m_workers.forget("/api/policies/");
}

void BrokerVhost::remove_policy(std::string const& name)
{
    auto api = api_of(session_for(name));
    if (auto const found = policy::get_policy(api, {.vhost = m_vhost, .name = name})) {
        policy::carry_out(api, {.kind = policy::ChangeKind::remove, .before = *found, .after = {}});
        m_workers.forget("/api/policies/");
    }
}

Pass BrokerVhost::move(std::string const& from, std::string const& to, Expect expect)
{
    return move_to(*this, {.from = from, .to = to, .in_place = true}, expect);
}

Pass BrokerVhost::move_to(BrokerVhost& target, Mover::Queues const& queues, Expect expect)
{
    if (expect == Expect::nothing && usage(queues.from).ready == 0) {
        return {};
    }
    auto mover = m_mover;
    if (!m_runs_alone) {
        mover.progress = nullptr;
    }
    return mover.move(session_for(queues.from), target.session_for(queues.to), queues);
}

} // namespace rmqha::migration
