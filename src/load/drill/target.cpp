#include "drill/target.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "base/random.hpp"
#include "health/named_node.hpp"
#include "health/supervisors.hpp"
#include "health/unreached.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::drill {

using base::Error;
using base::ExitCode;
using namespace std::chrono_literals;

namespace {

constexpr auto k_look_time = 5s; // for all nodes to answer
constexpr auto k_pause = 200ms;
constexpr auto k_whole = 3min;  // after the user's own commands
constexpr auto k_ready = 5min;  // for a probe that begins late
constexpr auto k_settled = 30s; // before anything is broken: a busy node may miss a look, or several

/// Empty when the node serves and sees all of the cluster; else what is missing.
std::string missing(health::Snapshot const& snapshot, std::string const& name, std::vector<std::string> const& all)
{
    auto const node = std::ranges::find(snapshot.nodes, name, &health::Node::label);
    if (node != snapshot.nodes.end() && node->state == health::NodeState::draining) {
        return "in maintenance mode";
    }
    if (node == snapshot.nodes.end() || node->state != health::NodeState::running) {
        return node == snapshot.nodes.end() || node->why.empty() ? "not running" : node->why;
    }
    for (auto const& other : all) {
        if (node->view && !node->view->running.contains(other)) {
            return "does not see " + other;
        }
    }
    return node->view || node->address.empty() ? "" : "does not report which nodes it sees";
}

/// The same of several nodes, with the name of the one it is about.
std::string missing(health::Snapshot const& snapshot, std::vector<std::string> const& names,
                    std::vector<std::string> const& all)
{
    for (auto const& name : names) {
        if (auto const what = missing(snapshot, name, all); !what.empty()) {
            return fmt::format("{}: {}", name, what);
        }
    }
    return "";
}

/// Empty unless a pod or container is yet to become ready, or that is not known.
std::string unready(health::Snapshot const& snapshot)
{
    for (auto const& node : snapshot.nodes) {
        if (health::is_awaited(node, snapshot)) {
            return fmt::format("{}: {}", node.label(), node.readiness->reason);
        }
    }
    auto const* const gap = health::readiness_gap(snapshot);
    return gap == nullptr ? "" : gap->reason;
}

/// Repeats `look` until it finds nothing missing, or for so long; returns what it found last.
template <typename Look>
std::string missing_after(base::milliseconds patience, base::Clock& clock, base::Stop const& stop, Look const& look)
{
    for (auto const deadline = clock.now() + patience;;) {
        auto const problem = look();
        if (problem.empty() || clock.now() >= deadline) {
            return problem;
        }
        clock.sleep_until(clock.now() + k_pause, stop);
    }
}

bool is_role(std::string const& on)
{
    return on == "leader" || on == "follower" || on == "random";
}

/// Another fault, after whose repair the cluster becomes as good for others as it was.
class RestoringFault final : public Fault {
public:
    RestoringFault(std::unique_ptr<Fault> fault, std::function<void()> restore)
        : m_fault(std::move(fault)), m_restore(std::move(restore))
    {
    }

    void begin() override { m_fault->begin(); }
    void mend() override
    {
        m_fault->mend();
        m_restore();
    }

private:
    std::unique_ptr<Fault> m_fault;
    std::function<void()> m_restore;
};

} // namespace

Target::Target(session::Session& session, TargetOptions const& options, std::unique_ptr<runner::Runner> runner)
    : m_session(session),
      m_options(options),
      m_runner(std::move(runner)),
      m_snapshots(session, {.queues = false, .stop = &m_never, .supervisors = health::Supervisors::of_containers}),
      m_cluster(m_snapshots.take(session.clock.now() + k_look_time)),
      m_bystanders(session, options.bystanders)
{
    fail_unless_reached(m_cluster);
    if (auto const drained = std::ranges::find(m_cluster.nodes, health::NodeState::draining, &health::Node::state);
        drained != m_cluster.nodes.end()) { // no wait ends that
        throw Error(ExitCode::unavailable,
                    fmt::format("the cluster is already degraded; not injecting another fault: {}: in maintenance mode",
                                drained->label()),
                    "Bring it back first: " + base::command("rmqha cluster revive {}", drained->label()));
    }
    require_whole(session.stop);
}

void Target::require_whole(base::Stop const& stop)
{
    auto const problem = missing_after(k_settled, m_session.clock, stop, [this] {
        m_cluster = m_snapshots.take(m_session.clock.now() + k_look_time);
        m_nodes.clear(); // one that did not tell its name before may do so now
        std::ranges::transform(m_cluster.nodes, std::back_inserter(m_nodes), &health::Node::label);
        auto const what = missing(m_cluster, m_nodes, m_nodes);
        return what.empty() ? unready(m_cluster) : what;
    });
    if (!problem.empty()) {
        throw Error(ExitCode::unavailable, "the cluster is already degraded; not injecting another fault: " + problem,
                    "Repair it first. Check it with: " + base::command("rmqha failover detect"));
    }
}

std::string Target::meant() const
{
    auto const any = fmt::format("({})", fmt::join(m_nodes, " or "));
    return m_options.on == "leader"     ? "the leader of the test queue " + any
           : m_options.on == "follower" ? "a follower of the test queue " + any
           : m_options.on == "random"   ? "a random node " + any
           : m_options.exec.empty()     ? health::named_node(m_cluster, m_options.on).label()
                                        : m_options.on;
}

std::vector<std::string> Target::harmless_nodes(FaultKind kind)
{
    std::vector<NodeGroup> candidates;
    if (is_role(m_options.on)) {
        std::ranges::transform(m_nodes, std::back_inserter(candidates), [](auto const& node) { return NodeGroup{node}; });
    } else {
        candidates.push_back({meant()});
    }
    std::vector<std::string> nodes;
    for (auto const& group : m_bystanders.harmless(kind, candidates)) {
        nodes.push_back(group.front());
    }
    return nodes;
}

std::optional<std::size_t> Target::leader_for(std::vector<std::string> const& harmless) const
{
    if (harmless.size() == m_nodes.size() || (m_options.on != "leader" && m_options.on != "follower")) {
        return std::nullopt;
    }
    for (std::size_t i = 0; i < m_cluster.nodes.size(); ++i) {
        bool const is_harmless = std::ranges::count(harmless, m_cluster.nodes[i].label()) > 0;
        if (!m_cluster.nodes[i].address.empty() && is_harmless == (m_options.on == "leader")) {
            return i;
        }
    }
    return std::nullopt;
}

std::string Target::choose(std::string const& leader, std::vector<std::string> const& harmless)
{
    if (m_options.on == "leader") {
        return leader;
    }
    if (m_options.on != "follower") {
        return harmless.at(std::uniform_int_distribution<std::size_t>(0, harmless.size() - 1)(m_random));
    }
    for (auto const& nodes : {harmless, m_nodes}) { // a policy may have put the leader on the only harmless one
        if (auto const follower = std::ranges::find_if(nodes, [&](auto const& name) { return name != leader; });
            follower != nodes.end()) {
            return *follower;
        }
    }
    throw Error(ExitCode::usage, "--on follower: the cluster has only one node", "Omit --on.");
}

std::unique_ptr<Fault> Target::fault(FaultKind kind, NodeGroup const& nodes)
{
    auto fault = kind == FaultKind::command
                     ? make_own_fault({.begin = m_options.exec,
                                       .mend = m_options.exec_mend,
                                       .node = nodes.front(),
                                       .more_nodes = {nodes.begin() + 1, nodes.end()}},
                                      m_session.clock, m_session.stop, [this] { await(m_nodes, k_whole); })
                     : make_group_fault(kind, nodes,
                                        {.runner = *m_runner,
                                         .nodes = m_nodes,
                                         .await = [this](auto const& some, auto patience) { await(some, patience); },
                                         .clock = m_session.clock,
                                         .stop = m_session.stop,
                                         .before_restart = [this] { m_bystanders.admit_restart(); },
                                         .warn = [this](auto const& text) { m_session.console.warn(text); }});
    return std::make_unique<RestoringFault>(std::move(fault), [this] {
        m_bystanders.restore();
        await_readiness();
    });
}

void Target::await_readiness()
{
    if (std::ranges::none_of(m_cluster.nodes, [](auto const& node) { return node.readiness.has_value(); })) {
        return;
    }
    auto const problem = missing_after(k_ready, m_session.clock, m_never, [&] {
        return m_session.stop.requested() ? "" : unready(m_snapshots.take(m_session.clock.now() + k_look_time));
    });
    if (!problem.empty()) {
        throw Error(ExitCode::unavailable, "the cluster did not recover in time: " + problem,
                    "Check it with: " + base::command("rmqha failover detect"));
    }
}

void Target::await(std::vector<std::string> const& nodes, base::milliseconds patience)
{
    auto const problem = missing_after(patience, m_session.clock, m_never, [&] {
        return missing(m_snapshots.take(m_session.clock.now() + k_look_time), nodes, m_nodes);
    });
    if (!problem.empty()) {
        throw Error(ExitCode::unavailable, "the cluster did not recover in time: " + problem,
                    "Check it with: " + base::command("rmqha failover detect"));
    }
}

Memory::Memory() : m_path(base::state_home() / "drill" / (base::random_name() + ".json")) {}

Memory::~Memory()
{
    std::error_code ignored;
    std::filesystem::remove(m_path, ignored);
    std::filesystem::remove(m_path.string() + ".lock", ignored);
}

Connect make_connect(session::Session& session, Memory const& memory)
{
    auto settings = session.settings();
    settings.strategy = config::Strategy::in_order;
    settings.connection_attempts = 0;
    return [settings, credentials = session.credentials(), &session, &memory](std::size_t node, base::Stop& stop,
                                                                              client::Observer observer) {
        auto preferring = settings;
        auto& nodes = preferring.nodes;
        std::ranges::rotate(nodes, nodes.begin() + static_cast<std::ptrdiff_t>(node % nodes.size()));
        return client::Connector(preferring, {.dial = client::make_dial(preferring, credentials, "failover drill"),
                                               .state_file = memory.path(),
                                               .clock = session.clock,
                                               .stop = stop,
                                               .observer = std::move(observer)});
    };
}

} // namespace rmqha::drill
