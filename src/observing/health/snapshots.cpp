#include "health/snapshots.hpp"

#include "amqp/connection.hpp"
#include "base/advice.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "config/configuration.hpp"
#include "health/asker.hpp"
#include "health/certificates.hpp"
#include "health/findings.hpp"
#include "health/log_findings.hpp"
#include "health/members.hpp"
#include "health/scope.hpp"
#include "health/unreached.hpp"
#include "management/users.hpp"
#include "output/console.hpp"
#include "session/connection.hpp"
#include "session/network.hpp"
#include "usage/collect.hpp"

#include <fmt/format.h>

#include <utility>

namespace rmqha::health {

namespace {

/// Takes the snapshot that the counters are compared with, and waits until `observe` has passed since.
void take_first(session::Session& session, Snapshots& snapshots, base::milliseconds observe, base::TimePoint deadline)
{
    constexpr base::milliseconds k_margin{50}; // so that --observe may be as long as stuck_after
    auto const until = session.clock.now() + observe + k_margin;
    if (until >= deadline) {
        throw base::Error(base::ExitCode::usage, "--deadline: leaves no time after --observe",
                          "Allow about ten seconds more than --observe.");
    }
    if (!why_not_reached(snapshots.take(deadline - observe))) {
        session.console.progress("observing for " + base::format_duration(observe));
        session.clock.sleep_until(until, session.stop);
        session.console.clear_progress();
    }
}

std::set<std::string> short_of_resources(Snapshot const& snapshot, config::Levels const& memory_max)
{
    auto const reaches = [](auto const& used, auto const& limit, std::int64_t percent) {
        return used && limit > 0U && *used * 100 >= *limit * static_cast<std::uint64_t>(percent);
    };
    std::set<std::string> nodes;
    for (auto const& node : snapshot.nodes) {
        if (node.memory_alarm == true || reaches(node.memory_used, node.first_memory_limit(), memory_max.warning) ||
            reaches(node.fds_used, node.fds_total, Rules().descriptors_max)) {
            nodes.insert(node.name);
        }
    }
    return nodes;
}

} // namespace

base::Reach reach_of(session::Session& session)
{
    auto& configuration = session.configuration();
    auto const* const entry = configuration.context();
    return {.context = configuration.given_context(),
            .local = entry != nullptr && entry->local ? entry->name : std::string(),
            .nodes = configuration.typed_nodes()};
}

CollectOptions collect_options(session::Session& session, SnapshotOptions const& options)
{
    auto const& settings = session.settings();
    LogInOptions login{.tls = settings.tls, .end_to_end = options.end_to_end};
    login.open.credentials = session.credentials();
    login.open.vhost = settings.vhost;
    login.open.connection_name = "rmqha monitor";
    login.open.heartbeat = settings.heartbeat;

    CollectOptions collecting;
    collecting.nodes = settings.nodes;
    collecting.access = {session.credentials(), settings.tls, settings.connection_timeout};
    collecting.log_in = amqp_login(login, options.stop == nullptr ? session.stop : *options.stop);
    collecting.per_queue = options.extends && !settings.deadline ? base::milliseconds(1) : base::milliseconds(0);
    collecting.cluster = options.cluster;
    collecting.queues = options.queues;
    collecting.traffic = options.traffic;
    collecting.replica_lag = options.replica_lag;
    collecting.operator_policies = options.operator_policies || options.flow;
    collecting.clients = options.flow ? options.clients.value_or(ClientLimits{}) : options.clients;
    collecting.stream_members = options.stream_members;
    collecting.only_queue = options.only_queue;
    collecting.only_vhost = options.only_vhost;
    collecting.lists_clients = !options.flow || !options.flow->focus;
    collecting.reach = reach_of(session);
    collecting.ask_supervisors = supervisors_of(session);
    return collecting;
}

Snapshots::Snapshots(session::Session& session, SnapshotOptions const& options)
    : m_session(session),
      m_stop(options.stop == nullptr ? session.stop : *options.stop),
      m_collecting(collect_options(session, options)),
      m_transport(session.network.make_transport()),
      m_names(options.names),
      m_certificates(options.certificates),
      m_supervisors(options.supervisors),
      m_vhosts(options.vhosts)
{
    if (options.flow) {
        m_flow.emplace(*options.flow);
    }
    if (options.flow || options.names_causes) {
        m_memory_max = (options.flow ? options.flow->thresholds : session.settings().thresholds).memory_usage_max;
    }
}

void Snapshots::add_certificates(Snapshot& snapshot, Answers const& nodes)
{
    constexpr auto k_handshake_time = std::chrono::seconds(2); // a firewall may drop what goes to other ports
    auto const listed = management::read_listeners(
        Asker(nodes, m_collecting, *m_transport, m_stop).ask({management::path::k_listeners}).front());
    auto const now = m_session.clock.now();
    auto const time = std::min<base::Duration>(k_handshake_time, (m_collecting.deadline - now) / 3);
    add_tls_listeners(snapshot, listed, m_session.settings(), now + time, m_stop);
}

Snapshot Snapshots::take(base::TimePoint deadline)
{
    base::TimePoint const start = m_session.clock.now();
    m_collecting.deadline = deadline;
    auto const taken = m_session.clock.wall();
    auto answers = collect(m_collecting, *m_transport, m_stop);
    recall_names(answers, m_names);
    auto const for_flow = m_memory_max || m_certificates ? std::optional(FlowAnswers(answers)) : std::nullopt;
    m_collecting.deadline += answers.added;
    auto snapshot = assemble(std::move(answers));
    snapshot.taken = taken;
    m_collecting.ask_supervisors(snapshot, m_supervisors, m_collecting.deadline, m_stop);
    if (m_certificates && !for_flow->has_hanging_node && !snapshot.tunnel_failure) {
        add_certificates(snapshot, for_flow->nodes);
    }
    if (m_flow) {
        snapshot.flow = m_flow->examine(snapshot, *for_flow, m_collecting, *m_transport, m_stop);
    }
    if (auto const nodes = m_memory_max ? short_of_resources(snapshot, *m_memory_max) : std::set<std::string>{};
        !nodes.empty() && !for_flow->has_hanging_node) {
        Asker asker(for_flow->nodes, m_collecting, *m_transport, m_stop);
        snapshot.usage =
            std::make_shared<usage::Facts>(usage::collect([&](auto const& paths) { return asker.ask(paths); }, nodes));
    }
    if (!m_vhosts.empty()) {
        narrow_status(snapshot, {.vhosts = m_vhosts, .login_vhost = m_session.settings().vhost});
    }
    snapshot.took = m_session.clock.now() - start;
    remember_names(m_names, snapshot);
    return snapshot;
}

Snapshot take_snapshot(session::Session& session, SnapshotOptions const& options)
{
    base::TimePoint const start = session.clock.now();
    auto const observe = options.flow ? options.flow->observe : base::milliseconds::zero();
    base::TimePoint const deadline =
        deadline_after_login(session, options.default_deadline + observe) - options.kept_back - k_last_words;
    Snapshots snapshots(session, options);
    if (observe > base::milliseconds::zero()) {
        take_first(session, snapshots, observe, deadline);
    }
    auto snapshot = snapshots.take(deadline);
    if (options.logs && !why_not_reached(snapshot)) {
        auto const now = session.clock.now();
        auto const share = std::max<base::Duration>(std::chrono::seconds(3), (deadline - now) / 3);
        add_recent_logs(snapshot, *options.logs, options.logs->is_required ? deadline : std::min(deadline, now + share),
                        session.stop);
    }
    snapshot.took = session.clock.now() - start;
    session.console.detail(fmt::format("checked {} nodes: received {} in {}", session.settings().nodes.size(),
                                       base::format_size(snapshot.received), base::format_duration(snapshot.took)));
    return snapshot;
}

} // namespace rmqha::health
