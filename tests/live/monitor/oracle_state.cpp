#include "oracle_state.hpp"

#include "local/manifest.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <exception>
#include <filesystem>
#include <utility>

namespace rmqha::test {
namespace {

std::string node_name(int number)
{
    return fmt::format("rabbit{}@localhost", number);
}

} // namespace

OracleState::OracleState(LiveCluster& cluster, unsigned seed, std::function<void()> const& install)
    : m_cluster(cluster), m_random(seed), m_vhost(cluster)
{
    m_coordinator.exists = at_least(3, 9);
    declare_queues();
    make_watcher();
    if (install) {
        upgrade(install);
    }
    if (chance(25) && !m_mixed && at_least(3, 12) && !at_least(4, 3)) { // on 4.3, see empty_node()
        wipe_and_recover();
    }
    std::array damages{&OracleState::kill_members,      &OracleState::kill_members,       &OracleState::kill_node,
                       &OracleState::pause_node,        &OracleState::drain_node,         &OracleState::raise_alarm,
                       &OracleState::cut_off_node,      &OracleState::empty_node,         &OracleState::stop_statistics,
                       &OracleState::stop_plugin,       &OracleState::stop_statistics,    &OracleState::kill_members,
                       &OracleState::stop_coordinators, &OracleState::split_and_reconnect};
    std::ranges::shuffle(damages, m_random);
    int left = std::uniform_int_distribution(0, 3)(m_random);
    for (auto const damage : damages) {
        if (left == 0) {
            break;
        }
        if ((this->*damage)()) {
            --left;
            m_intact = false;
        }
    }
}

OracleState::~OracleState()
{
    try {
        for (int const node : m_paused) { // the others may have given it up: a partition lasts longer than a start
            m_cluster.kill(node);
        }
        for (; !m_undo.empty(); m_undo.pop_back()) {
            if (!m_killed.contains(m_undo.back().node)) { // else its restart undoes it
                m_undo.back().act();
            }
        }
        m_cluster.restore();
        m_cluster.remove("/api/users/" + m_watcher);
    } catch (std::exception const& error) { // the next test begins with making the cluster whole
        fmt::print(stderr, "the cluster was left as it was: {}\n", error.what());
    }
}

OracleState::Coordinator::~Coordinator()
{
    for (int node = 1; exists && node <= 3; ++node) {
        try {
            cluster.tool(node, {"rabbitmqctl", "eval",
                                "ra:force_delete_server(coordination, {rabbit_stream_coordinator, node()})."});
        } catch (std::exception const& error) {
            fmt::print(stderr, "the stream coordinator was left as it was: {}\n", error.what());
        }
    }
}

std::string OracleState::story() const
{
    return fmt::format("{}", fmt::join(m_story, "\n"));
}

void OracleState::kill(int node)
{
    m_cluster.kill(node);
    m_out.insert(node);
    m_killed.insert(node);
    tell(fmt::format("node {} killed", node));
}

bool OracleState::at_least(int major, int minor) const
{
    auto const& version = m_cluster.version();
    auto const dot = version.find('.');
    return std::pair(std::stoi(version.substr(0, dot)), std::stoi(version.substr(dot + 1))) >= std::pair(major, minor);
}

int OracleState::any_node()
{
    return std::uniform_int_distribution(1, 3)(m_random);
}

int OracleState::any_serving_node()
{
    for (;;) {
        if (int const node = any_node(); !m_out.contains(node)) {
            return node;
        }
    }
}

bool OracleState::chance(int percent)
{
    return std::uniform_int_distribution(1, 100)(m_random) <= percent;
}

void OracleState::tell(std::string const& what)
{
    m_story.push_back(what);
}

void OracleState::evaluate(int node, std::string const& expression, std::string const& undo)
{
    m_cluster.tool(node, {"rabbitmqctl", "eval", expression});
    if (!undo.empty()) {
        m_undo.push_back({node, [this, node, undo] { m_cluster.tool(node, {"rabbitmqctl", "eval", undo}); }});
    }
}

void OracleState::declare(std::string const& name, std::string const& type, std::string const& arguments, int node)
{
    auto const made = m_cluster.manage(
        node, "PUT", "/api/queues/" + vhost() + "/" + name,
        fmt::format(R"({{"durable": true, "arguments": {{"x-queue-type": "{}"{}}}}})", type, arguments));
    if (made.status != 201) {
        throw std::runtime_error("cannot declare " + name + ": " + made.body);
    }
    m_queues.push_back({name, type, type != "classic" && arguments.empty()});
    tell(fmt::format("{}: {} queue declared at node {}{}", name, type, node, arguments));
}

void OracleState::declare_queues()
{
    declare("classic", "classic", "", any_node());
    declare("quorum", "quorum", "", any_node());
    int const size = std::uniform_int_distribution(1, 2)(m_random);
    declare("small", "quorum", fmt::format(R"(, "x-quorum-initial-group-size": {})", size), any_node());
    if (size == 2 && at_least(3, 13) && chance(60)) {
        add_non_voter("small");
    }
    if (at_least(3, 9)) {
        declare("stream", "stream", chance(30) ? R"(, "x-initial-cluster-size": 1)" : "", any_node());
    }
}

void OracleState::add_non_voter(std::string const& queue)
{
    for (int number = 1; number <= 3; ++number) { // where it has a member already, nothing changes
        evaluate(1, fmt::format(R"(rabbit_quorum_queue:add_member(<<"{}">>, <<"{}">>, '{}', non_voter, 5000).)",
                                vhost(), queue, node_name(number)));
    }
    tell(queue + ": a member without a vote added");
}

void OracleState::make_watcher()
{
    m_cluster.manage(1, "PUT", "/api/users/" + m_watcher, R"({"password": "secret", "tags": "monitoring"})");
    bool const sees = chance(60);
    for (std::string const& where : {std::string("%2F"), vhost()}) {
        if (sees || where == "%2F") {
            m_cluster.manage(1, "PUT", "/api/permissions/" + where + "/" + m_watcher,
                             R"({"configure": "^$", "write": "^$", "read": "^$"})");
        }
    }
    tell(sees ? "the watcher may see the vhost" : "the watcher may not see the vhost");
}

void OracleState::upgrade(std::function<void()> const& install)
{
    m_cluster.tool(1, {"rabbitmqctl", "enable_feature_flag", "all"});
    install();
    int const upgraded = chance(70) ? 3 : std::uniform_int_distribution(1, 2)(m_random);
    for (int node = 1; node <= upgraded; ++node) {
        m_cluster.restart(node);
    }
    m_mixed = upgraded < 3;
    tell(fmt::format("{} of 3 nodes upgraded to {}", upgraded, m_cluster.version()));
    if (!m_mixed && chance(50)) {
        m_cluster.tool(1, {"rabbitmqctl", "enable_feature_flag", "all"});
        tell("all feature flags enabled");
    }
}

void OracleState::wipe_and_recover()
{
    int const node = any_node();
    m_cluster.kill(node);
    auto const data = local::require_manifest(m_cluster.name()).folder / "data";
    std::filesystem::remove_all(data / node_name(node));
    std::filesystem::remove(data / (node_name(node) + "-feature_flags"));
    auto const done = run_rmqha({"--context", m_cluster.name(), "failover", "recover", node_name(node), "--yes"});
    m_intact = done.status == 0;
    m_cluster.restore();
    drop_deleted_queues(node % 3 + 1);
    tell(fmt::format("node {} wiped; failover recover ended with {}", node, done.status));
}

/// Unreplicated queues that were on an emptied node are no more: nobody need tell of them.
void OracleState::drop_deleted_queues(int witness)
{
    std::erase_if(m_queues, [&](OracleQueue const& queue) {
        return m_cluster.manage(witness, "GET", "/api/queues/" + vhost() + "/" + queue.name).status == 404;
    });
}

bool OracleState::stop_coordinators()
{
    if (!at_least(3, 12)) {
        return false; // no command can know of it
    }
    static constexpr auto* k_act = "ra:{}(coordination, {{rabbit_stream_coordinator, node()}}).";
    for (int count = std::uniform_int_distribution(1, 2)(m_random); count > 0; --count) {
        int const node = any_serving_node();
        evaluate(node, fmt::format(k_act, "stop_server"), fmt::format(k_act, "restart_server"));
        tell(fmt::format("the stream coordinator stopped on node {}", node));
    }
    return true;
}

bool OracleState::split_and_reconnect()
{
    if (!m_out.empty()) {
        return false;
    }
    int const node = any_node();
    auto const isolated = std::make_shared<Isolated>(m_cluster, node);
    isolated->reconnect();
    m_split = true;
    m_undo.push_back({0, [isolated] { isolated->heal(); }});
    tell(fmt::format("node {} cut off from the others, and reconnected", node));
    return true;
}

bool OracleState::kill_members()
{
    std::string const queue = chance(50) ? "quorum" : "small";
    std::array nodes{1, 2, 3};
    std::ranges::shuffle(nodes, m_random);
    auto const count = std::uniform_int_distribution<std::size_t>(1, nodes.size())(m_random);
    std::string const member = fmt::format("{{'{}_{}', node()}}", vhost(), queue);
    for (std::size_t i = 0; i < count; ++i) {
        if (!m_out.contains(nodes.at(i))) {
            evaluate(nodes.at(i), at_least(3, 9) ? fmt::format("ra:stop_server(quorum_queues, {}).", member)
                                                 : fmt::format("ra:stop_server({}).", member));
            tell(fmt::format("{}: its member on node {} stopped, if it has one there", queue, nodes.at(i)));
        }
    }
    return true; // they go with their vhost
}

bool OracleState::kill_node()
{
    kill(any_serving_node());
    return true;
}

bool OracleState::pause_node()
{
    int const node = any_serving_node();
    m_cluster.pause(node);
    m_out.insert(node);
    m_paused.insert(node);
    tell(fmt::format("node {} paused", node));
    return true;
}

bool OracleState::drain_node()
{
    int const node = any_serving_node();
    evaluate(node, "rabbit_maintenance:drain().", "rabbit_maintenance:revive().");
    m_out.insert(node);
    ++m_drained;
    tell(fmt::format("node {} put into maintenance mode", node));
    return true;
}

bool OracleState::raise_alarm()
{
    int const node = any_serving_node();
    evaluate(node, "vm_memory_monitor:set_vm_memory_high_watermark(0.0001).",
             "vm_memory_monitor:set_vm_memory_high_watermark(0.6).");
    m_blocked = true;
    tell(fmt::format("memory alarm on node {}", node));
    return true;
}

bool OracleState::cut_off_node()
{
    if (!m_out.empty() || m_split) {
        return false; // one at a time
    }
    int const node = any_node();
    auto const isolated = std::make_shared<Isolated>(m_cluster, node);
    m_out.insert(node);
    m_undo.push_back({0, [this, isolated] {
                          if (at_least(4, 3)) { // there the sides agree again by themselves
                              isolated->reconnect();
                              isolated->leave();
                          }
                          isolated->heal();
                      }});
    tell(fmt::format("node {} cut off from the others", node));
    return true;
}

bool OracleState::empty_node()
{
    // It has to join the others again. That takes minutes on a busy machine, five at the least on RabbitMQ 4.3.
    if (!m_out.empty() || m_split || m_mixed || at_least(4, 3) || !chance(20)) {
        return false;
    }
    int const node = any_node();
    using Words = std::vector<std::string>;
    for (Words const& words :
         {Words{"stop_app"}, {"reset"}, {"join_cluster", node_name(node % 3 + 1)}, {"start_app"}}) {
        Words command{"rabbitmqctl"};
        command.insert(command.end(), words.begin(), words.end());
        m_cluster.tool(node, command);
    }
    drop_deleted_queues(node % 3 + 1);
    tell(fmt::format("node {} emptied, and joined again", node));
    return true;
}

bool OracleState::stop_statistics()
{
    static constexpr auto* k_set = "application:set_env(rabbitmq_management_agent, disable_metrics_collector, {}).";
    for (int node = 1; node <= 3; ++node) {
        if (!m_out.contains(node)) {
            evaluate(node, fmt::format(k_set, true), fmt::format(k_set, false));
        }
    }
    tell("the management API's statistics turned off");
    return true;
}

bool OracleState::stop_plugin()
{
    std::string const plugin = chance(50) ? "rabbitmq_prometheus" : "rabbitmq_management";
    int const node = any_serving_node();
    evaluate(node, fmt::format("application:stop({}).", plugin), fmt::format("application:start({}).", plugin));
    tell(fmt::format("{} stopped on node {}", plugin, node));
    return true;
}

} // namespace rmqha::test
