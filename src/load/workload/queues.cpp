#include "workload/queues.hpp"

#include "workload/mirror_policy.hpp"

#include "base/error.hpp"
#include "base/random.hpp"
#include "base/shell.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "config/configuration.hpp"
#include "output/console.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::workload {

using base::Error;
using base::ExitCode;
using namespace std::chrono_literals;

namespace {

std::vector<std::string> names_of(QueueOptions const& options)
{
    constexpr std::string_view k_place = "%d";
    auto const pattern = options.names.value_or("rmqha.bench." + base::random_name() + ".%d");
    auto const at = pattern.find(k_place);
    if (at == std::string::npos && options.count > 1) {
        throw Error(ExitCode::usage,
                    fmt::format("--queue \"{}\" names a single queue, but --queues is {}", pattern, options.count),
                    "Use %d for the number in the name: --queue jobs-%d.");
    }
    std::vector<std::string> names;
    for (std::size_t i = 1; i <= options.count; ++i) {
        names.push_back(at == std::string::npos
                            ? pattern
                            : pattern.substr(0, at) + std::to_string(i) + pattern.substr(at + k_place.size()));
    }
    return names;
}

/// All nodes have their share of the queues, as they have of the load's connections.
config::Settings spreading(config::Settings settings)
{
    if (settings.strategy == config::Strategy::health_based) {
        settings.strategy = config::Strategy::round_robin;
    }
    return settings;
}

} // namespace

Target target_of(session::Session& session)
{
    return {session.settings(),
            session.credentials(),
            session.console,
            session.clock,
            session.stop,
            session.deadline(base::milliseconds::max()),
            session.configuration().cluster_flags()};
}

Queues::Queues(Target const& target, QueueOptions const& options)
    : m_target(target), m_settings(spreading(target.settings)), m_options(options), m_names(names_of(options))
{
    if (options.names) {
        find();
        return;
    }
    if (options.type == QueueType::mirrored) {
        auto const& first = m_names.front();
        m_policy = std::make_unique<MirrorPolicy>(target, first.substr(0, first.rfind('.')));
    }
    try {
        declare();
    } catch (...) {
        remove();
        throw;
    }
}

Queues::~Queues()
{
    remove();
}

client::Connector Queues::connector(base::Stop& stop) const
{
    return {m_settings,
            {.dial = client::make_dial(m_settings, m_target.credentials, "bench"),
             .clock = m_target.clock,
             .stop = stop,
             .observer = [&console = m_target.console](client::ConnectionEvent const& event) {
                 if (event.kind == client::ConnectionEvent::Kind::waiting) {
                     console.note(event.text);
                 }
             }}};
}

/// A connection for what is to be done after the load, whatever has ended it.
void Queues::reconnect()
{
    if (m_channel) {
        return;
    }
    try {
        m_channel = connector(m_never).connect(m_target.clock.now() + k_reconnection).channel;
    } catch (base::Error const&) {
        m_unreachable_until = m_target.clock.now() + k_patience;
        throw;
    }
}

/// Publishing to a queue that is not there would go well, and measure nothing.
void Queues::find()
{
    auto const channel = connector(m_target.stop).connect(m_target.deadline).channel;
    for (auto const& name : m_names) {
        auto state = declare(*channel, {.name = name, .passive = true},
                             "Create it first: " + base::command("rmqha queue declare NAME"));
        if (state.messages > 0 || state.consumers > 0) {
            m_in_use.push_back(std::move(state));
        }
    }
    channel->close(m_target.clock.now() + k_farewell);
}

amqp::QueueState Queues::declare(amqp::Channel& channel, amqp::QueueSpec const& spec, base::Advice const& hint)
{
    try {
        return channel.declare_queue(spec, std::min(m_target.deadline, m_target.clock.now() + k_patience));
    } catch (amqp::Failure const& failure) {
        throw Error(failure.code(), fmt::format("queue \"{}\": {}", spec.name, failure.what()),
                    hint.empty() ? failure.hint() : hint);
    }
}

/// Over connections in turn: the node that is asked for a queue becomes its leader.
void Queues::declare()
{
    auto const type = m_options.type == QueueType::mirrored ? QueueType::classic : m_options.type;
    amqp::QueueSpec spec{.durable = !m_options.transient};
    spec.arguments.push_back({"x-queue-type", {std::string(to_string(type))}});
    if (m_options.members) {
        spec.arguments.push_back({"x-quorum-initial-group-size", {std::int64_t{*m_options.members}}});
    }
    auto nodes = connector(m_target.stop);
    std::vector<std::unique_ptr<amqp::Channel>> channels;
    for (std::size_t i = 0; i < m_names.size(); ++i) {
        if (i < m_settings.nodes.size()) {
            channels.push_back(nodes.connect(m_target.deadline).channel);
        }
        spec.name = m_names[i];
        ++m_declared; // whoever is interrupted does not know whether it is there
        declare(*channels[i % channels.size()], spec,
                m_options.transient ? "RabbitMQ 4.3 and later may refuse transient queues: omit --transient." : "");
    }
    for (auto const& channel : channels) { // nobody would keep their heartbeats during the run
        channel->close(m_target.clock.now() + k_farewell);
    }
}

std::optional<std::uint64_t> Queues::depth(std::string const& name)
{
    if (m_target.clock.now() < m_unreachable_until) {
        return std::nullopt;
    }
    try {
        reconnect();
        return m_channel->declare_queue({.name = name, .passive = true}, m_target.clock.now() + 5s).messages;
    } catch (amqp::Failure const& failure) {
        m_channel.reset();
        bool const gone = failure.reply_code() == 404 && failure.retry() == amqp::Retry::never; // else its node is down
        return gone ? std::optional<std::uint64_t>(0) : std::nullopt;
    } catch (base::Error const&) { // no node can be had
        m_channel.reset();
        return std::nullopt;
    }
}

void Queues::remove() noexcept
{
    std::size_t left = 0;
    std::string reason;
    auto const deadline = m_target.clock.now() + k_removal;
    if (m_declared > 0) {
        m_target.console.progress("deleting the temporary queues"); // deep queues take the broker seconds
    }
    for (; m_declared > 0; --m_declared) {
        if (left > 0 && (m_target.clock.now() > deadline || m_target.clock.now() < m_unreachable_until)) {
            left += std::exchange(m_declared, 0);
            break;
        }
        auto const& name = m_names[m_declared - 1];
        try {
            reconnect();
            m_channel->delete_queue(name, m_target.clock.now() + k_patience);
        } catch (std::exception const& error) {
            m_channel.reset();
            ++left;
            reason = fmt::format("\"{}\": {}", name, error.what());
        }
    }
    m_target.console.clear_progress();
    if (left > 0) {
        m_target.console.warn_incomplete(
            base::advice("could not delete {} temporary queues ({}); once all nodes are running, delete each with: {}",
                         base::format_count(left), reason,
                         base::command("rmqha queue delete {} NAME --yes", m_target.cluster_flags)));
    }
    if (m_channel) {
        m_channel->close(m_target.clock.now() + k_farewell);
        m_channel.reset();
    }
}

} // namespace rmqha::workload
