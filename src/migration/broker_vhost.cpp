#include "migration/broker_vhost.hpp"

#include "amqp/channel.hpp"
#include "base/encoding.hpp"
#include "base/json.hpp"
#include "base/poll.hpp"
#include "base/units.hpp"
#include "management/request.hpp"
#include "management/site_objects.hpp"
#include "messaging/envelope_value.hpp"
#include "migration/arguments.hpp"
#include "output/console.hpp"
#include "policy/requests.hpp"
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

/// For messages that were routed just before a binding was removed, and have not reached the queue yet.
constexpr base::milliseconds k_in_flight_time{250};
constexpr base::milliseconds k_request_time{60'000};
constexpr base::milliseconds k_acknowledgement_time{15'000};
constexpr base::milliseconds k_disconnect_time{2'000};

std::string queue_title(std::string const& queue)
{
    return title_of(topology::Object{Kind::queue, queue});
}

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

BrokerVhost::BrokerVhost(session::Session& session, Mover const& mover)
    : m_session(session),
      m_mover(mover),
      m_vhost(session.settings().vhost),
      m_api(session, base::milliseconds::max()),
      m_amqp(session, {.command = "queue migrate", .timeout = k_request_time}),
      m_counter(session, k_request_time)
{
}

void BrokerVhost::pause(base::milliseconds time)
{
    m_session.clock.sleep_until(m_session.clock.now() + time, m_session.stop);
}

std::optional<topology::Queue> BrokerVhost::find(std::string const& queue)
{
    return topology::get_queue(m_api, m_vhost, queue);
}

/// Not over HTTP: a quorum queue whose client goes away while it is declared there can be left without a leader.
void BrokerVhost::declare(std::string const& queue, topology::Arguments const& arguments)
{
    m_amqp.call(queue_title(queue), [&](amqp::Channel& channel, base::TimePoint deadline) {
        channel.declare_queue({.name = queue, .arguments = table_of(arguments)}, deadline);
    });
}

void BrokerVhost::declare(Declarations const& declarations)
{
    auto& console = m_session.console;
    for (auto const& policy : declarations.policies) {
        set_policy(policy);
        console.note(fmt::format("added {}", policy::title_of(policy)));
    }
    for (auto const& one : declarations.exchanges) {
        m_amqp.call(title_of(topology::Object{Kind::exchange, one.name}),
                    [&](amqp::Channel& channel, base::TimePoint deadline) {
                        channel.declare_exchange({.name = one.name,
                                                  .type = one.type,
                                                  .durable = one.durable,
                                                  .auto_delete = one.auto_delete,
                                                  .internal = one.internal,
                                                  .arguments = table_of(one.arguments)},
                                                 deadline);
                    });
    }
    for (auto const& queue : declarations.queues) {
        declare(queue.name, queue.arguments);
        console.note(fmt::format("{}: declared a {}", queue.name, queue.type == "stream" ? "stream" : "quorum queue"));
    }
    bind(declarations.bindings);
}

std::vector<topology::Waiting> BrokerVhost::still_to_arrive(std::vector<std::string> const& queues)
{
    m_api.allow(m_session, std::chrono::seconds(30));
    topology::Model const model(topology::get_topology(m_api, m_vhost));
    return count_waiting(m_counter, model, topology::DeadLetterSources(model).before({queues.begin(), queues.end()}));
}

Contents BrokerVhost::contents(std::string const& queue, std::optional<base::TimePoint> since)
{
    using Wait = topology::CountOptions::Wait;
    auto const count = m_counter.count(
        m_vhost, queue, {.wait = since ? Wait::for_exact : Wait::no, .since = since, .probes = since.has_value()});
    auto const ready = count.ready.lower_bound();
    bool const is_known = since ? count.total.exact || count.total.lower_bound() > 0 : count.withheld.has_value();
    if (!is_known || !count.consumers || count.is_gone) {
        throw base::Error(base::ExitCode::unavailable,
                          fmt::format("{} does not report its messages{}{}", queue_title(queue),
                                      count.problem.empty() ? "" : ": ", count.problem),
                          "Check it with `rmqha queue status`, then run the same command again.");
    }
    return {.ready = ready,
            .held = count.unacknowledged.lower_bound() + count.withheld.lower_bound(),
            .consumers = *count.consumers,
            .is_empty = count.total.is_zero()};
}

void BrokerVhost::wait_until_unused(std::string const& queue)
{
    auto const started = m_session.clock.now();
    bool announced = false;
    for (auto now = contents(queue); now.consumers > 0 || now.held > 0; now = contents(queue)) {
        auto const waited = m_session.clock.now() - started;
        if (now.consumers > 0 && waited >= k_disconnect_time) {
            throw base::Error(base::ExitCode::no,
                              fmt::format("{} has {}", queue_title(queue), base::counted(now.consumers, "consumer")),
                              "The messages that they work on would be lost. Stop them, and start them again "
                              "afterwards; or use --to-vhost.");
        }
        auto const held = base::counted(now.held, "unacknowledged message");
        if (waited >= k_acknowledgement_time) {
            auto const holders = read_holders(m_api.get(fmt::format(
                "/api/vhosts/{}/channels?columns=name,user,messages_unacknowledged", base::percent_encoded(m_vhost))));
            throw base::Error(
                base::ExitCode::no, fmt::format("{} has {}", queue_title(queue), held),
                fmt::format("They would be lost with the queue. {}Run the same command again when they are "
                            "acknowledged, or their client has disconnected.",
                            holders.empty() ? ""
                                            : fmt::format("Clients that hold messages in this vhost: {}. ",
                                                          fmt::join(holders, ", "))));
        }
        if (now.consumers == 0 && !std::exchange(announced, true)) {
            m_session.console.note(fmt::format("{}: waiting for {}", queue, held));
        }
        pause(k_in_flight_time);
    }
}

/// The broker's if-empty overlooks unacknowledged messages, and quorum queues do not have it.
bool BrokerVhost::remove_unused(std::string const& queue)
{
    auto const found = find(queue);
    if (!found) { // the list must say so too
        return m_counter.count(m_vhost, queue).is_gone;
    }
    if (contents(queue).consumers > 0) {
        return false;
    }
    bool const is_classic = found->type == "classic";
    auto const since = m_session.clock.now();
    pause(is_classic || original_of(*found) ? k_in_flight_time : k_tick_time); // no client consumes from a spare queue
    if (auto const rest = contents(queue, since); !rest.is_empty || rest.consumers > 0) {
        return false;
    }
    auto const path = management::queue_path(m_vhost, queue) + (is_classic ? "?if-empty=true&if-unused=true" : "");
    auto const answer = management::read_written(m_api.write({.method = "DELETE", .path = path}));
    auto const* const problem = management::problem_of(answer);
    using Cause = management::Problem::Cause;
    bool const used = problem != nullptr && (problem->cause == Cause::not_empty || problem->cause == Cause::in_use);
    if (problem != nullptr && !used) {
        m_api.fail(*problem, queue_title(queue));
    }
    return !used;
}

bool BrokerVhost::is_idle(std::string const& queue)
{
    auto const before = contents(queue).ready;
    pause(k_disconnect_time);
    return contents(queue).ready == before;
}

std::vector<topology::Binding> BrokerVhost::bindings_to(topology::Object const& destination)
{
    auto const path = destination.kind == Kind::queue
                          ? management::queue_path(m_vhost, destination.name) + "/bindings"
                          : management::path_of("/api/exchanges", m_vhost, destination.name) + "/bindings/destination";
    return m_api.get(path, topology::read_bindings, "bindings of " + title_of(destination));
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
    constexpr std::size_t k_batch = 200; // each has a deadline of its own
    for (std::size_t at = 0; at < bindings.size(); at += k_batch) {
        m_amqp.call("bindings", [&](amqp::Channel& channel, base::TimePoint deadline) {
            for (auto const& binding : std::span(bindings).subspan(at, std::min(k_batch, bindings.size() - at))) {
                auto const spec = spec_of(binding);
                if (method == Method::unbind) {
                    channel.unbind_queue(spec, deadline);
                } else if (binding.destination.kind == Kind::queue) {
                    channel.bind_queue(spec, deadline);
                } else {
                    channel.bind_exchange(spec, deadline);
                }
            }
        });
    }
}

void BrokerVhost::bind(std::vector<topology::Binding> const& bindings)
{
    send(bindings, Method::bind);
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
    policy::carry_out(m_api, {.kind = policy::ChangeKind::make, .before = {}, .after = policy});
}

void BrokerVhost::remove_policy(std::string const& name)
{
    if (auto const found = policy::get_policy(m_api, {.vhost = m_vhost, .name = name})) {
        policy::carry_out(m_api, {.kind = policy::ChangeKind::remove, .before = *found, .after = {}});
    }
}

Pass BrokerVhost::move(std::string const& from, std::string const& to)
{
    m_amqp.disconnect();
    m_counter.disconnect();
    return m_mover.move(m_session, m_session, {.from = from, .to = to, .in_place = true});
}

} // namespace rmqha::migration
