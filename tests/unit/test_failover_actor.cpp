#include "client/node_state.hpp"
#include "failover/actor.hpp"
#include "support/catch.hpp"
#include "support/fake_context.hpp"
#include "support/health_samples.hpp"
#include "support/scripted_server.hpp"
#include "support/temporary_folder.hpp"
#include "support/variable.hpp"

#include <fmt/format.h>

#include <mutex>
#include <utility>

using namespace rmqha;
using namespace std::chrono_literals;

namespace {

/// An HAProxy with one server, "nodes/a", which is as it was told last.
class FakeHaproxy {
public:
    explicit FakeHaproxy(int initial_weight = 1) : m_initial_weight(initial_weight) {}

    std::string place() const { return fmt::format("127.0.0.1:{}", m_server.port()); }
    /// "ready", "drain" or "maint", by another hand or after a restart.
    void become(std::string const& state)
    {
        std::scoped_lock const lock(m_mutex);
        m_state = state;
    }
    /// What it was told since the last call.
    std::vector<std::string> take()
    {
        std::scoped_lock const lock(m_mutex);
        return std::exchange(m_told, {});
    }

private:
    void serve(test::Peer& peer)
    {
        auto line = peer.read_until("\n");
        line.pop_back();
        std::scoped_lock const lock(m_mutex);
        if (line == "show servers state") {
            int const state = m_state == "maint" ? 1 : m_state == "drain" ? 8 : 0;
            peer.send(fmt::format("1\n# be_name srv_name srv_addr srv_port srv_admin_state srv_iweight\n"
                                  "nodes a 127.0.0.1 5671 {} {}\n",
                                  state, m_initial_weight));
            return;
        }
        m_told.push_back(line);
        if (std::string const order = "set server nodes/a state "; line.starts_with(order)) {
            m_state = line.substr(order.size());
        }
        peer.send("\n");
    }

    int const m_initial_weight;
    std::mutex m_mutex;
    std::string m_state = "ready";
    std::vector<std::string> m_told;
    test::ScriptedServer m_server{[this](test::Peer& peer) { serve(peer); }};
};

std::vector<config::Node> one_node()
{
    return {{.host = "127.0.0.1", .port = 5671, .name = {}}};
}

failover::Watched watched_node()
{
    failover::Watched watched;
    watched.address = config::label(one_node().front());
    return watched;
}

using Orders = std::vector<std::string>;

} // namespace

TEST_CASE("HAProxy is told again what it has forgotten, and not what an administrator has changed", "[failover]")
{
    test::TemporaryFolder const home;
    test::Variable const state("XDG_STATE_HOME", home.path().string());
    FakeHaproxy haproxy;
    test::FakeContext context(one_node());
    failover::ActOptions options;
    options.haproxy = {haproxy.place()};
    failover::Actor actor(context, options);
    auto const acts = actor.acts();
    std::chrono::system_clock::time_point const start{1'000s};
    auto const told = [&](failover::Stage stage, std::chrono::seconds since) {
        CHECK(acts.traffic(watched_node(), {stage, start + since}));
        return haproxy.take();
    };
    Orders const out{"set server nodes/a state maint", "shutdown sessions server nodes/a"};
    CHECK(told(failover::Stage::down, 0s) == out);
    CHECK(told(failover::Stage::down, 0s).empty());
    haproxy.become("ready"); // started anew
    CHECK(told(failover::Stage::down, 0s) == out);

    CHECK(told(failover::Stage::returning, 1s) == Orders{"set server nodes/a state drain"});
    haproxy.become("maint"); // by an administrator
    CHECK(told(failover::Stage::returning, 1s).empty());
    CHECK(told(failover::Stage::up, 2s) == Orders{"set server nodes/a state ready"});
    haproxy.become("maint");
    CHECK(told(failover::Stage::up, 2s).empty()); // as long as another HAProxy has not taken it
}

TEST_CASE("a score leaves every server some weight that has any", "[failover]")
{
    struct Case {
        int initial;
        int score;
        int told;
    };
    auto const [initial, score, weight] = GENERATE(Case{1, 99, 1}, Case{1, 0, 1}, Case{10, 85, 9}, Case{100, 80, 80},
                                                   Case{256, 100, 256}, Case{0, 50, 0});
    test::TemporaryFolder const home;
    test::Variable const state("XDG_STATE_HOME", home.path().string());
    FakeHaproxy haproxy(initial);
    test::FakeContext context(one_node());
    failover::ActOptions options;
    options.haproxy = {haproxy.place()};
    options.haproxy_weights = true;
    failover::Actor actor(context, options);
    auto watched = watched_node();
    watched.score = score;
    CHECK(actor.acts().weigh(watched));
    CHECK(haproxy.take() == Orders{fmt::format("set weight nodes/a {}", weight)});
}

TEST_CASE("what HAProxy refuses is told once for each node, however often it is tried", "[failover]")
{
    test::TemporaryFolder const home;
    test::Variable const state("XDG_STATE_HOME", home.path().string());
    test::ScriptedServer const haproxy([](test::Peer& peer) {
        bool const asked = peer.read_until("\n") == "show servers state\n";
        peer.send(asked ? "1\n# be_name srv_name srv_addr srv_port\nnodes a 127.0.0.1 5671\nnodes b 127.0.0.1 5672\n"
                        : "Permission denied\n");
    });
    test::FakeContext context(
        {{.host = "127.0.0.1", .port = 5671, .name = {}}, {.host = "127.0.0.1", .port = 5672, .name = {}}});
    failover::ActOptions options;
    options.haproxy = {fmt::format("127.0.0.1:{}", haproxy.port())};
    options.haproxy_weights = true;
    failover::Actor actor(context, options);
    auto const acts = actor.acts();
    for (int const score : {90, 80}) {
        for (auto const& node : context.settings().nodes) {
            failover::Watched watched;
            watched.address = config::label(node);
            watched.score = score;
            CHECK_FALSE(acts.traffic(watched, {failover::Stage::up, context.clock.wall()}));
            CHECK_FALSE(acts.weigh(watched));
        }
    }
    int told = 0;
    base::History(base::History::default_file()).read([&](auto const& /*line*/) { ++told; });
    CHECK(told == 4); // that it cannot move traffic, and that it cannot weigh
}

TEST_CASE("that all nodes refuse the user is told once while it lasts", "[failover]")
{
    test::TemporaryFolder const home;
    test::Variable const state("XDG_STATE_HOME", home.path().string());
    test::FakeContext context(one_node());
    failover::ActOptions const options{};
    failover::Actor actor(context, options);
    auto const told = [&] {
        int lines = 0;
        base::History(base::History::default_file()).read([&](auto const& /*line*/) { ++lines; });
        return lines;
    };
    auto const well = test::healthy_snapshot();
    auto refused = well;
    for (auto& node : refused.nodes) {
        node.amqp = node.management = {health::Asked::Outcome::denied, "login refused", {}};
    }
    auto one_answers = refused;
    one_answers.nodes[0] = well.nodes[0];
    actor.look_at_login(one_answers);
    CHECK(told() == 0);
    actor.look_at_login(refused);
    actor.look_at_login(refused);
    CHECK(told() == 1);
    actor.look_at_login(well);
    actor.look_at_login(refused);
    CHECK(told() == 2);
}

TEST_CASE("commands of the same state folder avoid a node while it is down, unless that is not wanted", "[failover]")
{
    test::TemporaryFolder const home;
    test::Variable const state("XDG_STATE_HOME", home.path().string());
    test::FakeContext context({{.host = "a", .port = 5672, .name = {}}, {.host = "b", .port = 5672, .name = {}}});
    auto const avoided = [&] {
        auto const known = client::NodeStateFile(client::NodeStateFile::path_for(context.settings().nodes)).read();
        return client::quarantined(known, "b:5672", context.clock.wall());
    };
    failover::Watched watched;
    watched.address = "b:5672";
    watched.standing = failover::Standing::down;
    failover::ActOptions options;
    options.no_quarantine = true;
    failover::Actor unwanted(context, options);
    unwanted.acts().quarantine(watched);
    CHECK_FALSE(avoided());

    options.no_quarantine = false;
    failover::Actor actor(context, options);
    auto const acts = actor.acts();
    acts.quarantine(watched);
    CHECK(avoided());
    failover::Actor next(context, options); // of the next --once
    next.take_over({watched});
    watched.standing = failover::Standing::up;
    next.acts().quarantine(watched);
    CHECK_FALSE(avoided());
}
