#include "support/brokers.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "base/process.hpp"
#include "client/node_state.hpp"
#include "failover/memory.hpp"
#include "local/boot.hpp"
#include "local/manifest.hpp"
#include "local/plan.hpp"
#include "local/ports.hpp"
#include "local/server.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <random>
#include <sstream>
#include <stdexcept>
#include <thread>
#include <utility>

namespace rmqha::test {

using namespace std::chrono_literals;

namespace {

constexpr base::milliseconds k_boot_time = 10min;

/// Every process of the live tests looks for clusters where the fixture made them, whatever the caller's settings.
void use_live_state()
{
    ::setenv("XDG_STATE_HOME", RMQHA_LIVE_STATE, 1);
    ::setenv("XDG_CONFIG_HOME", RMQHA_LIVE_STATE "/config", 1);
}

std::string cluster_under_test()
{
    use_live_state();
    auto const name = base::environment("RMQHA_TEST_CLUSTER");
    if (!name) {
        throw std::runtime_error("RMQHA_TEST_CLUSTER does not name a cluster: run the live tests through ctest");
    }
    return *name;
}

/// What rabbitmqctl would have the node evaluate, for what the tests ask most; empty for all else.
std::string expression_of(std::vector<std::string> const& argv)
{
    if (argv.size() != 3 || argv[0] != "rabbitmqctl") {
        return "";
    }
    if (argv[1] == "set_vm_memory_high_watermark") {
        return fmt::format("vm_memory_monitor:set_vm_memory_high_watermark({}).", argv[2]);
    }
    if (argv[1] == "set_disk_free_limit") {
        return fmt::format("rabbit_disk_monitor:set_disk_free_limit(\"{}\").", argv[2]);
    }
    return argv[1] == "eval" ? argv[2] : "";
}

/// As `rabbitmqctl eval`, in a hundredth of its time.
base::Finished evaluate(local::LocalCluster const& cluster, local::LocalNode const& node,
                        std::string const& expression, base::TimePoint deadline, base::Stop const& stop)
{
    auto const cookie = base::read_file(cluster.folder / local::cookie_file_of(node)).value();
    // A system need not have an Erlang: the server has its own.
    auto const& root = cluster.server.chroot;
    std::vector<std::string> argv{"env", "PATH=" + local::search_path(cluster.server) + ":/usr/sbin"};
    if (!root.empty() && std::filesystem::exists(root + "/usr/bin/erl_call")) {
        argv.insert(argv.end(), {"chroot", root});
    }
    // By a name of its own: a node that has yet to notice the end of the last call refuses another of the same name.
    argv.insert(argv.end(), {"erl_call", "-c", cookie, "-h", unique_name("call"), "-sname", node.name, "-e"});
    auto result = base::run({.argv = std::move(argv),
                             .environment = {fmt::format("ERL_EPMD_PORT={}", local::epmd_port(cluster.base_port))},
                             .input = expression + "\n"},
                            deadline, stop);
    result.status = result.output.starts_with("{ok,") ? 0 : 1;
    return result;
}

} // namespace

bool wait_until(base::milliseconds patience, std::function<bool()> const& holds)
{
    using Clock = std::chrono::steady_clock;
    for (auto const deadline = Clock::now() + patience;;) {
        auto const begun = Clock::now();
        if (holds()) {
            return true;
        }
        auto const ended = Clock::now();
        if (ended >= deadline) {
            return false;
        }
        // A look that costs brokers much is taken less often: it would slow down what is waited for.
        std::this_thread::sleep_for(std::clamp<Clock::duration>(2 * (ended - begun), 20ms, 1s));
    }
}

std::string unique_name(std::string const& prefix)
{
    std::random_device source;
    return fmt::format("{}-{:08x}", prefix, source());
}

std::string rmqha_binary()
{
    return RMQHA_BINARY;
}

base::Finished run_rmqha(std::vector<std::string> const& arguments, std::vector<std::string> const& environment)
{
    use_live_state();
    base::Command command;
    command.argv = {rmqha_binary()};
    command.argv.insert(command.argv.end(), arguments.begin(), arguments.end());
    command.environment = environment;
    base::Stop const never;
    return base::run(command, std::chrono::steady_clock::now() + 15min, never);
}

local::Server server_under_test()
{
    return local::require_manifest(cluster_under_test()).server;
}

local::Server server_of(std::string const& version)
{
    base::Stop const never;
    auto const told = base::run({.argv = {RMQHA_BROKERS, version}}, std::chrono::steady_clock::now() + 15min, never);
    std::istringstream words(told.output); // --server PATH --chroot FOLDER
    local::ServerChoice choice;
    for (std::string option, value; words >> option >> value;) {
        (option == "--chroot" ? choice.chroot : choice.path) = value;
    }
    return local::find_server(choice);
}

LiveCluster::LiveCluster() : LiveCluster(cluster_under_test()) {}

LiveCluster::LiveCluster(std::string const& name)
    : m_transport(http::make_curl_transport()), m_cluster(local::require_manifest(name))
{
    auto password = base::read_file(m_cluster.folder / local::k_password_file).value_or("");
    password.erase(password.find_last_not_of('\n') + 1);
    m_credentials = {local::k_user, password, false};
    for (auto const& node : m_cluster.nodes) {
        m_nodes.push_back({.host = "127.0.0.1",
                           .port = node.ports.amqp,
                           .management_port = node.ports.management,
                           .prometheus_port = node.ports.prometheus,
                           .name = node.name});
    }
    // What earlier tests have learnt of its nodes is none of this one's business, nor what one that was killed has
    // left.
    std::error_code ignored;
    std::filesystem::remove(client::NodeStateFile::path_for(m_nodes), ignored);
    std::filesystem::remove(failover::Memory::path_for(m_nodes), ignored);
    act([&](auto const& world) { m_disturbed = !local::status_of(m_cluster, world).whole(); });
    restore();
}

LiveCluster::~LiveCluster()
{
    try {
        restore();
    } catch (std::exception const& problem) {
        // The next test will find it broken, and say so; this one may be unwinding already.
        std::fprintf(stderr, "cluster %s is not whole again: %s\n", name().c_str(), problem.what());
    }
}

template <typename Act>
void LiveCluster::act(Act const& action)
{
    m_disturbed = true;
    m_cluster = local::require_manifest(m_cluster.name); // a process id may have changed since
    local::World const world{.clock = m_clock,
                                 .stop = m_stop,
                                 .transport = *m_transport,
                                 .warn = [](auto const& text) { std::fprintf(stderr, "%s\n", text.c_str()); }};
    action(world);
}

std::string LiveCluster::management_url(int number) const
{
    return fmt::format("http://127.0.0.1:{}", node(number).management_port);
}

void LiveCluster::kill(int number)
{
    act([&](auto const& world) {
        local::kill_node(m_cluster, m_cluster.nodes.at(static_cast<std::size_t>(number) - 1), world);
    });
}

void LiveCluster::pause(int number)
{
    act([&](auto const& world) {
        local::pause_node(m_cluster, m_cluster.nodes.at(static_cast<std::size_t>(number) - 1), world);
    });
}

void LiveCluster::resume(int number)
{
    act([&](auto const&) {
        local::resume_node(m_cluster, m_cluster.nodes.at(static_cast<std::size_t>(number) - 1));
    });
}

void LiveCluster::restart(int number)
{
    act([&](auto const& world) {
        local::restart_nodes(m_cluster, {&m_cluster.nodes.at(static_cast<std::size_t>(number) - 1)},
                                 {.patience = k_boot_time}, world);
    });
}

void LiveCluster::restore()
{
    if (!m_disturbed) {
        return;
    }
    act([&](auto const& world) {
        auto const restart_where = [&](auto const& broken) {
            auto const status = local::status_of(m_cluster, world);
            std::vector<local::LocalNode*> nodes;
            for (std::size_t i = 0; i < status.nodes.size(); ++i) {
                if (broken(status.nodes[i])) {
                    nodes.push_back(&m_cluster.nodes[i]);
                }
            }
            if (!nodes.empty()) {
                local::restart_nodes(m_cluster, nodes, {.patience = k_boot_time}, world);
            }
        };
        auto const gone = [](auto const& node) {
            return node.state == local::NodeState::dead || node.state == local::NodeState::stopped;
        };
        for (auto const& node : local::status_of(m_cluster, world).nodes) {
            if (node.state == local::NodeState::paused) {
                local::resume_node(m_cluster, node.node);
            }
        }
        restart_where(gone);
        try {
            local::await_nodes(m_cluster, m_cluster.nodes, world.clock.now() + 3min, world);
        } catch (base::Error const&) { // the last resort: RabbitMQ stopped within a node, nodes that gave each other up
            restart_where([](auto const& node) { return !node.serves; });
            restart_where([&](auto const& node) { return node.node.number > 1; });
            local::await_nodes(m_cluster, m_cluster.nodes, world.clock.now() + 3min, world);
        }
    });
    m_disturbed = false;
}

http::Response LiveCluster::manage(int number, std::string const& method, std::string const& path,
                                   std::string const& body)
{
    http::Request request;
    request.method = method;
    request.url = management_url(number) + path;
    request.body = body;
    request.credentials = m_credentials;
    auto const results = m_transport->perform({request}, m_clock.now() + 1min, m_stop);
    auto const* const response = std::get_if<http::Response>(&results.front());
    return response != nullptr ? *response : http::Response{};
}

void LiveCluster::remove(std::string const& path)
{
    auto const gone = [&] {
        auto const status = manage(1, "DELETE", path).status;
        return status == 204 || status == 404;
    };
    if (!wait_until(3min, gone)) {
        throw std::runtime_error(path + " cannot be deleted");
    }
}

bool LiveCluster::uses_khepri()
{
    auto const flags = nlohmann::json::parse(manage(1, "GET", "/api/feature-flags").body);
    return std::ranges::any_of(
        flags, [](auto const& flag) { return flag.at("name") == "khepri_db" && flag.at("state") == "enabled"; });
}

std::string LiveCluster::tool(int number, std::vector<std::string> const& argv)
{
    m_disturbed = true; // for all we know
    auto const& one = m_cluster.nodes.at(static_cast<std::size_t>(number) - 1);
    auto const deadline = m_clock.now() + 5min;
    auto const expression = expression_of(argv);
    auto const finished = expression.empty()
                              ? base::run(local::command_of_tool(m_cluster, one, argv), deadline, m_stop)
                              : evaluate(m_cluster, one, expression, deadline, m_stop);
    if (finished.status != 0) {
        throw std::runtime_error(
            fmt::format("{} failed ({}): {}{}", argv.at(0), finished.status, finished.output, finished.errors));
    }
    return finished.output;
}

Isolated::Isolated(LiveCluster& cluster, int number) : m_cluster(cluster), m_number(number)
{
    // All at once, or nearly: peers that still see the node while others do not act on that.
    m_cluster.tool(number, {"rabbitmqctl", "eval",
                            "[erlang:set_cookie(N, wrong) || N <- nodes()], "
                            "[erlang:disconnect_node(N) || N <- nodes()]."});
}

Isolated::~Isolated()
{
    try {
        heal();
    } catch (std::exception const& error) {
        std::fprintf(stderr, "cannot heal the cluster: %s\n", error.what());
    }
}

void Isolated::reconnect()
{
    std::vector<std::string> peers;
    for (int number = 1; number <= static_cast<int>(m_cluster.nodes().size()); ++number) {
        if (number != m_number) {
            peers.push_back("'" + m_cluster.node(number).name + "'");
        }
    }
    m_cluster.tool(m_number, {"rabbitmqctl", "eval",
                              fmt::format("Peers = [{}], [erlang:set_cookie(N, erlang:get_cookie()) || N <- Peers], "
                                          "[net_kernel:connect_node(N) || N <- Peers].",
                                          fmt::join(peers, ", "))});
}

void Isolated::heal()
{
    if (std::exchange(m_healed, true)) {
        return;
    }
    reconnect();
    // A partition stays until the nodes of one side have started afresh; RabbitMQ up to 4.2 makes a partial one, as is
    // seen for a moment here, a full one: all nodes but one take part in it.
    m_cluster.restart(m_number);
    for (int number = m_number == 1 ? 3 : 2; number <= static_cast<int>(m_cluster.nodes().size()); ++number) {
        if (number != m_number) {
            m_cluster.restart(number);
        }
    }
}

TemporaryVhost::TemporaryVhost(LiveCluster& cluster) : m_cluster(cluster), m_name(unique_name("test"))
{
    auto const put = [&](std::string const& what, std::string const& body) {
        int status = 0; // none from a node that is too busy to answer in time
        auto const made = [&] {
            status = m_cluster.manage(1, "PUT", what, body).status;
            return status == 201 || status == 204;
        };
        if (!wait_until(3min, made)) {
            throw std::runtime_error(fmt::format("cannot make {}: status {}", what, status));
        }
    };
    auto const path = "/api/vhosts/" + m_name;
    put(path, "{}");
    put(fmt::format("/api/permissions/{}/{}", m_name, local::k_user),
        R"({"configure":".*","write":".*","read":".*"})");
    // It is usable on a node once that node says so itself.
    auto const stopped = [&] {
        std::vector<std::string> names;
        for (int number = 1; number <= static_cast<int>(m_cluster.nodes().size()); ++number) {
            auto const& name = m_cluster.node(number).name;
            if (m_cluster.manage(number, "GET", path).body.find(fmt::format("\"{}\":\"running\"", name)) ==
                std::string::npos) {
                names.push_back(name);
            }
        }
        return names;
    };
    auto const everywhere = [&] { return stopped().empty(); };
    if (!wait_until(30s, everywhere)) { // a node of 3.8 that was about to serve may have missed it
        for (auto const& name : stopped()) {
            m_cluster.manage(1, "POST", path + "/start/" + name, "{}");
        }
    }
    if (!wait_until(3min, everywhere)) {
        throw std::runtime_error(fmt::format("vhost {} does not run on every node", m_name));
    }
}

TemporaryVhost::~TemporaryVhost()
{
    try {
        m_cluster.restore(); // a node that is down could not forget it
        m_cluster.remove("/api/vhosts/" + m_name);
    } catch (std::exception const& problem) {
        std::fprintf(stderr, "vhost %s is left: %s\n", m_name.c_str(), problem.what());
    }
}

TemporaryQueue::TemporaryQueue(LiveCluster& cluster, std::string const& prefix)
    : m_cluster(cluster), m_name(unique_name(prefix))
{
}

TemporaryQueue::~TemporaryQueue()
{
    try {
        m_cluster.restore();
        m_cluster.remove("/api/queues/%2F/" + m_name);
    } catch (std::exception const& problem) {
        std::fprintf(stderr, "queue %s is left: %s\n", m_name.c_str(), problem.what());
    }
}

} // namespace rmqha::test
