#include "base/stop.hpp"
#include "bench/connections.hpp"
#include "support/amqp_frames.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/manual_clock.hpp"
#include "support/node_samples.hpp"

using namespace rmqha;
using namespace std::chrono_literals;
using test::Peer;
using test::ScriptedServer;
namespace wire = test::wire;

namespace {

/// A broker that answers a goodbye, and misses one.
void serve(Peer& peer)
{
    wire::accept_login(peer);
    wire::await(peer, "10.50");
    peer.send(wire::method(10, 51));
}

struct World {
    explicit World(std::vector<std::uint16_t> const& ports) : settings(test::settings_for(ports)) {}
    bench::Connections open(bench::Connections::Options const& options)
    {
        return {options, settings, client::make_dial(settings, {.user = "u", .password = "p"}, "test"), clock};
    }

    config::Settings settings;
    base::SystemClock clock;
};

/// Serves them until the result is as wanted, for a minute at most.
template <typename Wanted>
bench::ConnectionsResult tend_until(bench::Connections& connections, Wanted const& wanted)
{
    auto const deadline = std::chrono::steady_clock::now() + 1min;
    while (!wanted(connections.result()) && std::chrono::steady_clock::now() < deadline) {
        connections.tend(std::chrono::steady_clock::now() + 5ms);
    }
    return connections.result();
}

} // namespace

TEST_CASE("connections are held, opened again when lost, and closed in good order")
{
    ScriptedServer const server({[](Peer& peer) { wire::accept_login(peer); }, serve});
    World world({server.port()});
    auto connections = world.open({.count = 20, .parallel = 3});
    auto const result = tend_until(connections, [](auto const& now) { return now.open == 20 && !now.losses.empty(); });
    auto const label = "127.0.0.1:" + std::to_string(server.port());
    CHECK(connections.tried_all());
    CHECK(result.opened == 20);
    CHECK(result.open == 20);
    CHECK(result.missing == 0);
    CHECK(result.longest_missing > 0s);
    CHECK(result.first_times.count() == 21);
    CHECK(result.failures.empty());
    REQUIRE(result.losses.size() == 1);
    CHECK(result.losses.begin()->first.node == label);
    CHECK(result.nodes.at(label).open == 20);
    CHECK(result.nodes.at(label).opened == 21);
    CHECK(result.nodes.at(label).lost == 1);
    connections.close();
    CHECK(connections.result().open == 0);
    CHECK(server.connections() == 21);
    CHECK(server.problems().empty());
}

TEST_CASE("connections take turns to be closed and opened again")
{
    ScriptedServer const server(serve);
    World world({server.port()});
    auto connections = world.open({.count = 4, .parallel = 2, .churn = 500});
    CHECK(tend_until(connections, [](auto const& now) { return now.open == 4; }).closed == 0);
    connections.hold();
    auto const result = tend_until(connections, [](auto const& now) { return now.closed >= 12; });
    CHECK(result.closed >= 12);
    CHECK(result.losses.empty());
    CHECK(result.missing == 0);
    CHECK(result.opened == 4);
    CHECK(result.first_times.count() == 4);
    CHECK(result.later_times.count() >= 8);
    connections.close(); // some are being opened: what the server misses of these is no problem
    CHECK(connections.result().open == 0);
}

TEST_CASE("what no node takes is given up, with its reasons")
{
    ScriptedServer const server({serve, serve, [](Peer& peer) {
                                     peer.expect(std::string_view("AMQP\0\0\x09\x01", 8));
                                     peer.send(wire::start());
                                     wire::await(peer, "10.11");
                                     peer.send(
                                         wire::connection_close(530, "NOT_ALLOWED - connection limit (2) is reached"));
                                     wire::await(peer, "10.51");
                                 }});
    World world({server.port()});
    auto connections = world.open({.count = 5000, .parallel = 2});
    auto const result = tend_until(connections, [&](auto const& /*now*/) { return connections.tried_all(); });
    CHECK(result.opened == 2);
    CHECK(result.open == 2);
    REQUIRE(result.failures.size() == 1);
    CHECK_THAT(result.failures.begin()->first.reason, Catch::Contains("connection limit (2) is reached"));
    CHECK(server.connections() < 5000); // not all were tried
    connections.close();

    World lonely({test::refusing_port(), test::refusing_port()});
    auto none = lonely.open({.count = 100, .parallel = 4});
    CHECK_THAT(test::error_of([&] { none.tend(base::k_never); }).what(),
               Catch::StartsWith("cannot reach any of 2 nodes"));
}

TEST_CASE("connections are opened at a pace, and failures counted by node and reason")
{
    test::ManualClock clock;
    base::Stop const stop;
    auto const begin = clock.now();
    std::vector<base::Duration> dialled;
    bench::Openings openings(
        [&](config::Node const& node, base::TimePoint deadline, base::Stop const& /*stop*/) {
            CHECK(deadline - clock.now() == 3s);
            dialled.push_back(clock.now() - begin);
            client::Attempt attempt{.node = node};
            attempt.timings = {.dns = 5s, .tcp = 1ms, .tls = 2ms, .login = 4ms};
            if (node.host == "b") {
                attempt.failure = amqp::Failure(amqp::FailureKind::refused, "connection refused");
            }
            return attempt;
        },
        10, clock);
    for (std::string const host : {"a", "b", "a", "b"}) {
        openings.dial({.host = host, .port = 5672}, clock.now() + 3s, stop);
    }
    CHECK(dialled == std::vector<base::Duration>{0ms, 100ms, 200ms, 300ms});
    clock.advance(1min); // what was not done then is not made up for
    openings.begin_again();
    openings.dial({.host = "a", .port = 5672}, clock.now() + 3s, stop);
    openings.dial({.host = "a", .port = 5672}, clock.now() + 3s, stop);
    openings.dial({.host = "a", .port = 5672}, clock.now() + 3s, stop);
    CHECK(dialled.back() == 1min + 400ms);
    bench::ConnectionsResult result;
    openings.tell(result);
    CHECK(result.first_times.count() == 2);
    CHECK(result.first_times.max() == 7ms);
    CHECK(result.later_times.count() == 3);
    CHECK(result.failures == bench::Troubles{{{"b:5672", "connection refused"}, 2}});
}

TEST_CASE("what connections must be like can be asserted")
{
    bench::ConnectionsResult result{.wanted = 3, .opened = 2, .open = 2, .opening = 1s};
    auto const broken = [&](std::string const& text) {
        auto const all = bench::broken_assertions({bench::parse_assertion(text, bench::connections_vocabulary())},
                                                  [&](auto const& name) { return bench::figure_of(result, name); });
        return all.empty() ? "" : all.front();
    };
    CHECK(broken("p99<10ms") == "p99<10ms: not measured");
    result.first_times.record(20ms);
    result.longest_missing = 3s;
    result.losses = {{{"a", "reset"}, 4}, {{"b", "reset"}, 1}};
    for (auto const* const holding : {"open==2", "rate>1.9", "p90<21ms", "failed==0", "longest_missing<=3s"}) {
        CHECK(broken(holding) == "");
    }
    CHECK(broken("p99<10ms") == "p99<10ms: 20.0ms");
    CHECK(broken("lost<5") == "lost<5: 5");
    auto const error = test::error_of([&] { broken("confirm.p99<10ms"); });
    CHECK(error.code() == base::ExitCode::usage);
    CHECK_THAT(error.hint().text(), Catch::StartsWith("Use p50, p99, max, open, opened"));
}
