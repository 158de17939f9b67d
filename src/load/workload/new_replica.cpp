#include "workload/new_replica.hpp"

#include "queues/member_changer.hpp"
#include "queues/members.hpp"
#include "session/connection.hpp"
#include "workload/mirror_policy.hpp"

#include "base/error.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "health/findings.hpp"
#include "output/console.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <future>
#include <variant>

namespace rmqha::workload {

using base::Error;
using base::ExitCode;
using namespace std::chrono_literals;

namespace {

constexpr auto k_pause = 5ms;      // between two looks at a copy: how exact its time is
constexpr auto k_tool_time = 1min; // for RabbitMQ's own tools, which take a second on an idle machine

/// Publishes one message after the other.
class Prober final : public amqp::Listener {
public:
    Prober(amqp::Channel& channel, std::string const& queue, base::Clock const& clock)
        : m_channel(channel), m_queue(queue), m_clock(clock)
    {
        m_channel.listen(this);
    }
    Prober(Prober const&) = delete;
    Prober& operator=(Prober const&) = delete;
    ~Prober() override { m_channel.listen(nullptr); }

    void on_confirm(amqp::Confirm const& confirm) override
    {
        m_answered = true;
        m_refused = !confirm.positive;
    }

    /// Publishes one, and calls `meanwhile` again and again until it is confirmed.
    template <typename Meanwhile>
    void probe(Meanwhile const& meanwhile)
    {
        m_answered = false;
        m_channel.publish({.exchange = m_exchange, .routing_key = m_queue, .properties = m_properties, .body = "?"});
        for (;;) {
            m_channel.pump({.deadline = m_clock.now() + 100ms});
            if (m_answered) {
                break;
            }
            meanwhile();
        }
        if (m_refused) {
            throw Error(ExitCode::unavailable, fmt::format("queue \"{}\" refuses messages", m_queue),
                        "Check the log of the queue's leader.");
        }
    }

private:
    amqp::Channel& m_channel;
    std::string const m_exchange;
    std::string const m_queue;
    base::Clock const& m_clock;
    amqp::Properties const m_properties;
    bool m_answered = false;
    bool m_refused = false;
};

/// Whether the broker does not have what was asked for at all.
bool absent(http::Result const& result)
{
    constexpr std::array k_statuses{400, 404, 405}; // by version and path
    auto const* const response = std::get_if<http::Response>(&result);
    return response != nullptr && std::ranges::find(k_statuses, response->status) != k_statuses.end();
}

} // namespace

NewReplica::NewReplica(session::Session& session, runner::Runner& runner, Order const& order)
    : m_session(session), m_runner(runner), m_api(session, order.deadline)
{
    m_queue.vhost = session.settings().vhost;
    m_queue.name = order.queue;
    m_queue = look();
    if (order.type == QueueType::mirrored && m_queue.mirrors && !m_queue.mirrors->empty()) {
        throw Error(ExitCode::data,
                    fmt::format("policy \"{}\" mirrors every new queue in this vhost, so there is nothing to measure",
                                m_queue.policy),
                    "Use a --vhost without such a policy.");
    }
    for (auto const& node : m_api.get(management::path::k_nodes, management::read_nodes, "nodes")) {
        if (node.running && node.name != m_queue.leader && m_node.empty()) {
            m_node = node.name;
        }
    }
    if (m_node.empty()) {
        throw Error(ExitCode::unavailable,
                    fmt::format("only {} is running; a second replica needs another node", m_queue.leader),
                    base::advice("Check `{}`. To try it locally, create a cluster with `{}`.",
                                 base::command("rmqha monitor status"), base::command("rmqha cluster up")));
    }
    if (order.type == QueueType::quorum) {
        m_sign = sign_of_member();
    }
}

NewReplica::Sign NewReplica::sign_of_member()
{
    if (!absent(m_api.get(members_path_of(m_queue) + "/status"))) {
        return Sign::log;
    }
    if (!absent(m_api.get(management::path::k_deprecated_features))) { // new in 3.13, as are members without a vote
        throw Error(ExitCode::data, "this broker does not report the progress of a new member",
                    "Use RabbitMQ 3.13.7 or later, or 3.12 or earlier.");
    }
    return Sign::confirm;
}

void NewReplica::rehearse()
{
    if (m_sign != Sign::confirm) {
        return;
    }
    if (auto const problem = queues::MemberChanger(m_session, m_api, m_runner).try_tools(m_queue)) {
        throw Error(problem->code(), problem->what(),
                    "RabbitMQ before 3.13 can add members only with its own tools. Set --runner-kind so that rmqha can "
                    "reach them; see rmqha(1).");
    }
}

/// The queue as the broker has it now: its statistics come seconds later.
management::Queue NewReplica::look()
{
    return m_api.get(path_of(m_queue) + "?disable_stats=true", management::read_queue, health::queue_label(m_queue));
}

base::Duration NewReplica::catch_up()
{
    m_begin = m_checked = m_session.clock.now();
    auto const time = m_sign == Sign::mirrors ? watch_mirror() : m_sign == Sign::log ? watch_log() : watch_confirms();
    m_session.console.clear_progress();
    return time;
}

/// Now and then: shows how far it is, and sees whether it can still come to an end.
void NewReplica::check(std::function<std::string()> const& remaining)
{
    auto const now = m_session.clock.now();
    auto const label = health::queue_label(m_queue);
    if (now >= m_api.deadline()) {
        throw Error(ExitCode::timeout,
                    fmt::format("{}: the deadline passed before the new replica had caught up", label),
                    "Allow more time with --deadline, or use fewer messages with --depth.");
    }
    if (now - m_checked < 1s) {
        return;
    }
    m_checked = now;
    m_session.console.progress(fmt::format("{} is catching up{}, {}", m_node, remaining ? remaining() : "",
                                           base::format_duration(now - m_begin)));
    for (auto const& node : m_api.get(management::path::k_nodes, management::read_nodes, "nodes")) {
        if (!node.running && (node.name == m_node || node.name == m_queue.leader)) {
            throw Error(ExitCode::unavailable, fmt::format("{}: its node {} stopped running", label, node.name),
                        base::advice("Check `{}`.", base::command("rmqha monitor status")));
        }
    }
}

void NewReplica::add_member(session::Management& api)
{
    queues::MemberChanger changer(m_session, api, m_runner);
    if (auto const problem = changer.take(m_queue, {.kind = queues::RepairStep::Kind::add, .node = m_node})) {
        throw Error(*problem);
    }
}

base::Duration NewReplica::watch_mirror()
{
    MirrorPolicy const policy(target_of(m_session), m_queue.name, {m_queue.leader, m_node});
    while (look().synchronised_mirrors.empty()) {
        check([this] { // not told before it has begun, nor while the mirror works off what it has got
            auto const told = m_api.get(path_of(m_queue), management::read_queue, health::queue_label(m_queue));
            auto const sent = told.synchronised_messages;
            return sent > 0U ? fmt::format(": {} messages copied", base::format_count(*sent)) : "";
        });
        m_session.clock.sleep_until(m_session.clock.now() + k_pause, m_session.stop);
    }
    return m_session.clock.now() - m_begin;
}

base::Duration NewReplica::watch_log()
{
    add_member(m_api);
    for (;;) {
        // No answer is none yet: a member that has just been started may have none.
        auto const answer = management::read_raft(m_api.get(members_path_of(m_queue) + "/status"));
        auto const* const raft = management::value_of(answer);
        auto const lag = raft != nullptr ? queues::lag_of(*raft, m_node) : std::nullopt;
        if (lag == 0U) {
            return m_session.clock.now() - m_begin;
        }
        check([&] { return lag ? fmt::format(": {} log entries to go", base::format_count(*lag)) : ""; });
        m_session.clock.sleep_until(m_session.clock.now() + k_pause, m_session.stop);
    }
}

/// With two members both must have a message before it is confirmed, and with it all before: the one that was under way
/// when the second joined waits for as long as that takes. The tool that adds it may take longer than a short log does.
base::Duration NewReplica::watch_confirms()
{
    auto& clock = m_session.clock;
    auto const attempt = make_connector(m_session, "bench replication").connect(m_api.deadline());
    attempt.channel->select_confirms(clock.now() + k_tool_time);
    Prober prober(*attempt.channel, m_queue.name, clock);
    session::Management api(m_session, std::min(m_api.deadline(), clock.now() + k_tool_time));
    auto adding = std::async(std::launch::async, [&] { add_member(api); });
    m_session.console.progress(fmt::format("rabbitmq-queues is adding a member on {}", m_node));
    base::Duration longest{};
    for (bool added = false; !added;) { // what is published after it was added is confirmed by both
        if (adding.wait_for(0s) == std::future_status::ready) {
            adding.get(); // throws what kept it from being added
            added = true;
        }
        m_begin = m_checked = clock.now();
        prober.probe([this] { check(); });
        longest = std::max(longest, clock.now() - m_begin);
    }
    attempt.channel->close(clock.now() + 1s);
    return longest;
}

} // namespace rmqha::workload
