#include "amqp/connection.hpp"
#include "base/stop.hpp"
#include "health/collect.hpp"
#include "management/queue_checks.hpp"
#include "support/catch.hpp"
#include "support/fake_transport.hpp"
#include "support/health_samples.hpp"
#include "support/recorded.hpp"
#include "support/scripted_server.hpp"
#include "support/temporary_folder.hpp"
#include "support/tls_server.hpp"

#include <fmt/format.h>

#include <set>

using namespace rmqha;
using namespace rmqha::health;
using namespace std::chrono_literals;

namespace {

config::Node node_at(std::string const& host)
{
    config::Node node;
    node.host = host;
    node.port = 5672;
    node.management_port = 15672;
    node.prometheus_port = 15692;
    return node;
}

std::string api(std::string const& host, char const* path)
{
    return "http://" + host + ":15672" + path;
}

std::string metrics(std::string const& host, char const* path)
{
    return "http://" + host + ":15692" + path;
}

/// a, b and c as r1, r2 and r3 of the recorded cluster: all answer what does not depend on the node.
void answer_as_recorded(test::FakeTransport& transport)
{
    namespace path = management::path;
    transport.answer(path::k_whoami, 200, test::recorded("4.0/whoami.json"));
    transport.answer(path::k_nodes, 200, test::recorded("4.0/nodes.json"));
    transport.answer(path::k_alarms, 200, R"({"status":"ok"})");
    transport.answer(path::k_stopped_vhosts, 200, R"({"status":"ok"})");
    transport.answer("/api/health/checks/port-listener/5672", 200, R"({"status":"ok","port":5672})");
    transport.answer(path::k_quorum_critical, 200, R"({"status":"ok"})");
    transport.answer(path::k_policies, 200, "[]");
    transport.answer(path::k_queues, 200, test::recorded("4.0/queues.json"));
    transport.answer(path::k_figures_and_depths, 200, test::recorded("4.0/queue-depths.txt"));
}

/// To a monitoring user no queue is listed, and no node counts any.
void list_and_count_nothing(test::FakeTransport& transport)
{
    namespace path = management::path;
    answer_as_recorded(transport);
    transport.answer(path::k_whoami, 200, R"({"name":"ops","tags":["monitoring"]})");
    transport.answer(path::k_queues, 200, "[]");
    transport.answer(path::k_figures_and_depths, 404, "");
}

CollectOptions options()
{
    CollectOptions options;
    options.nodes = {node_at("a"), node_at("b"), node_at("c")};
    options.access.credentials = {.user = "ops", .password = "secret"};
    options.deadline = std::chrono::steady_clock::now() + 10s;
    options.log_in = [](config::Node const&, base::TimePoint) { return Login{test::answered_in(2ms), "4.0.5", {}}; };
    return options;
}

std::set<std::string> hidden_in(test::FakeTransport& transport)
{
    base::Stop const stop;
    return std::get<std::set<std::string>>(collect(options(), transport, stop).cluster.hidden_vhosts);
}

std::size_t times_asked(test::FakeTransport const& transport, std::string const& path)
{
    return static_cast<std::size_t>(
        std::count_if(transport.asked().begin(), transport.asked().end(), [&](http::Request const& request) {
            return request.url.size() >= path.size() &&
                   request.url.compare(request.url.size() - path.size(), path.size(), path) == 0;
        }));
}

} // namespace

TEST_CASE("four rounds of requests: each node, its checks, the cluster, and the stream coordinator")
{
    test::FakeTransport transport;
    answer_as_recorded(transport);
    for (auto const& [host, number] : {std::pair("a", 1), std::pair("b", 2), std::pair("c", 3)}) {
        transport.answer(api(host, management::path::k_overview), 200,
                         fmt::format(R"({{"node":"r{}-7772@localhost"}})", number));
    }
    base::Stop const stop;
    auto const answers = collect(options(), transport, stop);
    CHECK(transport.calls() == 4);
    CHECK(times_asked(transport, "/memory") == 3);
    REQUIRE(answers.nodes.size() == 3);
    for (NodeAnswers const& node : answers.nodes) {
        CHECK(node.login.version == "4.0.5");
        CHECK(value_of(node.whoami) != nullptr);
        CHECK(value_of(node.nodes) != nullptr);
        CHECK(value_of(node.alarms) != nullptr);
        CHECK(value_of(node.stopped_vhosts) != nullptr);
        CHECK(value_of(node.listening) != nullptr);
        CHECK(value_of(node.depths) != nullptr);
    }
    CHECK(answers.user == "ops");
    CHECK(answers.cluster.queues_asked == "a:5672");
    CHECK(value_of(*answers.cluster.queues)->size() == 4);
    CHECK_FALSE(answers.cluster.statistics); // metrics told the depths
    for (auto const* path :
         {management::path::k_queues, management::path::k_policies, management::path::k_feature_flags}) {
        CHECK(times_asked(transport, path) == 1);
    }
}

TEST_CASE("metrics that ask for a login get it, but never in clear where TLS is on")
{
    test::FakeTransport transport;
    answer_as_recorded(transport);
    transport.answer(management::path::k_figures_and_depths, 401, "");
    base::Stop const stop;
    auto asking = options();
    asking.access.tls.enabled = GENERATE(false, true);
    collect(asking, transport, stop);
    CHECK(std::ranges::any_of(transport.asked(), [](http::Request const& request) {
              return request.url.find(":15692/") != std::string::npos && request.credentials.user == "ops";
          }) != asking.access.tls.enabled);
}

TEST_CASE("where nothing of the whole cluster is asked, a login may take all of the time")
{
    test::FakeTransport transport;
    answer_as_recorded(transport);
    base::Stop const stop;
    auto asking = options();
    asking.queues = false;
    asking.cluster = false;
    asking.log_in = [&asking](config::Node const&, base::TimePoint until) {
        return Login{{until == asking.deadline ? Asked::Outcome::answered : Asked::Outcome::silent, {}, {}}, {}, {}};
    };
    auto const answers = collect(asking, transport, stop);
    CHECK(answers.nodes[0].login.asked.answered());
    CHECK(transport.calls() == 1);
    CHECK(problem_of(answers.cluster.policies) != nullptr);
}

TEST_CASE("what a monitoring user may not ask one node it does not ask the next; what one node lacks it does")
{
    test::FakeTransport transport;
    answer_as_recorded(transport);
    transport.answer(management::path::k_feature_flags, 401,
                     R"({"error":"not_authorised","reason":"Not administrator user"})");
    transport.answer("GET", api("a", management::path::k_policies), test::answered("", 500));
    base::Stop const stop;
    auto const answers = collect(options(), transport, stop);
    CHECK(problem_of(answers.cluster.flags)->kind == management::Problem::Kind::permission);
    CHECK(times_asked(transport, management::path::k_feature_flags) == 1);
    CHECK(value_of(answers.cluster.policies) != nullptr);
    CHECK(times_asked(transport, management::path::k_policies) == 2);
    CHECK(answers.cluster.queues_asked == "a:5672");
}

TEST_CASE("a monitoring user asks for the feature flags only where the broker would not log a denial")
{
    auto const times_on = [](std::string const& version, char const* tag) {
        test::FakeTransport transport;
        answer_as_recorded(transport);
        transport.answer(management::path::k_whoami, 200, fmt::format(R"({{"name":"ops","tags":["{}"]}})", tag));
        transport.answer(management::path::k_feature_flags, 200, "[]");
        auto asking = options();
        asking.log_in = [&](auto const&, auto) { return Login{test::answered_in(2ms), version, {}}; };
        base::Stop const stop;
        auto const answers = collect(asking, transport, stop);
        auto const times = times_asked(transport, management::path::k_feature_flags);
        auto const* const problem = problem_of(answers.cluster.flags);
        CHECK((problem != nullptr && problem->kind == management::Problem::Kind::permission) == (times == 0));
        return times;
    };
    CHECK(times_on("3.12.14", "monitoring") == 0);
    CHECK(times_on("3.12.14", "administrator") == 1);
    CHECK(times_on("3.13.0", "monitoring") == 1);
    CHECK(times_on("", "monitoring") == 1);
}

TEST_CASE("feature flags that an upgraded node has reported are kept, though the next node would deny them")
{
    test::FakeTransport transport;
    answer_as_recorded(transport);
    transport.answer(management::path::k_whoami, 200, R"({"name":"ops","tags":["monitoring"]})");
    transport.answer(management::path::k_feature_flags, 200, "[]");
    auto asking = options();
    asking.log_in = [](config::Node const& node, base::TimePoint) {
        return Login{test::answered_in(2ms), node.host == "a" ? "3.13.7" : "3.12.14", {}};
    };
    base::Stop const stop;
    auto const answers = collect(asking, transport, stop);
    CHECK(value_of(answers.cluster.flags) != nullptr);
}

TEST_CASE("all metrics are fetched for traffic, or of a node that tells what is needed in no other way")
{
    namespace path = management::path;
    test::FakeTransport transport;
    answer_as_recorded(transport);
    transport.answer(path::k_figures_and_depths, 200, R"(rabbitmq_identity_info{rabbitmq_node="r1"} 1)");
    transport.answer(path::k_metrics, 200, test::recorded("4.0/metrics.txt"));
    base::Stop const stop;
    auto asking = options();
    asking.traffic = false;
    auto const lean = collect(asking, transport, stop);
    CHECK(times_asked(transport, path::k_metrics) == 0);
    CHECK(value_of(lean.nodes[1].metrics)->node == "r1");

    transport.answer("GET", api("b", path::k_nodes), test::fault(http::FaultKind::timed_out, "no answer"));
    auto const kept_waiting = collect(asking, transport, stop);
    CHECK(times_asked(transport, path::k_metrics) == 1);
    CHECK(value_of(kept_waiting.nodes[0].metrics)->connected.empty());
    CHECK(value_of(kept_waiting.nodes[1].metrics)->connected.size() == 2);

    transport.answer("GET", metrics("c", path::k_figures_and_depths), test::answered("", 404)); // as RabbitMQ 3.8
    CHECK(value_of(collect(asking, transport, stop).nodes[2].metrics)->connected.size() == 2);

    asking.traffic = true;
    CHECK(value_of(collect(asking, transport, stop).nodes[0].metrics)->connections);
}

TEST_CASE("statistics are asked for only when a node's metrics do not tell depths")
{
    test::FakeTransport transport;
    answer_as_recorded(transport);
    transport.answer("GET", metrics("b", management::path::k_figures_and_depths),
                     test::fault(http::FaultKind::refused, "refused"));
    transport.answer(management::path::k_queue_statistics, 200, R"([{"name":"ha.c1","vhost":"/","messages":5}])");
    base::Stop const stop;
    auto const answers = collect(options(), transport, stop);
    REQUIRE(answers.cluster.statistics);
    CHECK(value_of(*answers.cluster.statistics)->front().messages == 5);
}

TEST_CASE("a node that does not answer, or takes no logins, is not asked for the queues first")
{
    test::FakeTransport transport;
    answer_as_recorded(transport);
    transport.answer("GET", api("a", management::path::k_whoami), test::fault(http::FaultKind::timed_out, "no answer"));
    auto asking = options();
    asking.log_in = [](config::Node const& node, base::TimePoint) {
        return Login{{node.host == "b" ? Asked::Outcome::refused : Asked::Outcome::answered, {}, {}}, {}, {}};
    };
    base::Stop const stop;
    CHECK(collect(asking, transport, stop).cluster.queues_asked == "c:5672");
}

TEST_CASE("when one node cannot tell the queues, the next is asked")
{
    test::FakeTransport transport;
    answer_as_recorded(transport);
    transport.answer("GET", api("a", management::path::k_queues), test::fault(http::FaultKind::lost, "closed"));
    base::Stop const stop;
    auto const answers = collect(options(), transport, stop);
    CHECK(answers.cluster.queues_asked == "b:5672");
    CHECK(value_of(*answers.cluster.queues) != nullptr);
}

TEST_CASE("nobody to ask for the queues is a problem with its reason; not asking is none")
{
    test::FakeTransport transport;
    for (auto const* host : {"a", "b", "c"}) {
        transport.answer("GET", api(host, management::path::k_whoami),
                         test::answered(R"({"error":"not_authorised","reason":"Not management user"})", 401));
    }
    base::Stop const stop;
    auto asking = options();
    auto const answers = collect(asking, transport, stop);
    REQUIRE(problem_of(*answers.cluster.queues) != nullptr);
    CHECK(problem_of(*answers.cluster.queues)->kind == management::Problem::Kind::permission);
    for (auto const* host : {"a", "b", "c"}) {
        transport.answer("GET", api(host, management::path::k_whoami),
                         test::fault(http::FaultKind::tls, "certificate has expired"));
    }
    CHECK(problem_of(*collect(asking, transport, stop).cluster.queues)->reason ==
          "no management API answered: certificate has expired");
    asking.queues = false;
    CHECK_FALSE(collect(asking, transport, stop).cluster.queues);
    CHECK(times_asked(transport, management::path::k_queues) == 0);
}

TEST_CASE("a login tells refused, silent and unreachable apart")
{
    base::Stop const stop;
    amqp::OpenOptions login;
    login.credentials = {.user = "guest", .password = "guest"};
    auto const log_in = amqp_login({.open = login}, stop);
    config::Node node = node_at("127.0.0.1");
    auto const within = [](auto time) { return std::chrono::steady_clock::now() + time; };

    node.port = test::refusing_port();
    CHECK(log_in(node, within(5s)).asked.outcome == Asked::Outcome::refused);

    test::ScriptedServer silent([](test::Peer& peer) { peer.stay_silent(); });
    node.port = silent.port();
    CHECK(log_in(node, within(1s)).asked.outcome == Asked::Outcome::silent);

    test::BlackHole const hole;
    node.port = hole.port();
    CHECK(log_in(node, within(50ms)).asked.outcome == Asked::Outcome::timed_out);

    test::ScriptedServer web([](test::Peer& peer) { peer.send("HTTP/1.1 400 Bad Request\r\n\r\n"); });
    node.port = web.port();
    CHECK(log_in(node, within(5s)).asked.outcome == Asked::Outcome::failed);

    node.host = std::string(64, 'x'); // too long for a name: no name server is asked
    CHECK(log_in(node, within(5s)).asked.outcome == Asked::Outcome::failed);
}

TEST_CASE("a login that fails because the node's certificate has expired tells that it has")
{
    test::TemporaryFolder const folder;
    test::Certificate const authority({.name = "authority"});
    authority.write(folder / "ca.pem");
    base::Stop const stop;
    LogInOptions options;
    options.tls = {.enabled = true, .cacert = (folder / "ca.pem").string()};
    auto const log_in_at = [&](int days_left, std::string const& alternative) {
        test::Certificate const certificate(
            {.name = "node", .alternative = alternative, .by = &authority, .days_left = days_left});
        test::ScriptedServer const server(test::echoes_over_tls(certificate));
        config::Node node = node_at("127.0.0.1");
        node.port = server.port();
        return amqp_login(options, stop)(node, std::chrono::steady_clock::now() + 10s);
    };
    auto const expired = log_in_at(-1, "IP:127.0.0.1");
    CHECK(expired.asked.outcome == Asked::Outcome::failed);
    CHECK(expired.certificate_days_left == -1);
    CHECK_FALSE(log_in_at(3, "IP:127.0.0.2").certificate_days_left);
}

TEST_CASE("queues led by a node that nobody configured have their depths from statistics")
{
    test::FakeTransport transport;
    answer_as_recorded(transport);
    transport.answer(management::path::k_queue_statistics, 200, R"([{"name":"ha.c1","vhost":"/","messages":5}])");
    base::Stop const stop;
    auto asking = options();
    asking.nodes = {node_at("a")};
    auto const answers = collect(asking, transport, stop);
    REQUIRE(answers.cluster.statistics);
    CHECK(value_of(*answers.cluster.statistics)->front().messages == 5);
}

TEST_CASE("vhosts that a list of queues leaves out for want of permissions are found by what nodes count")
{
    namespace path = management::path;
    test::FakeTransport transport;
    answer_as_recorded(transport);
    transport.answer(path::k_whoami, 200, R"({"name":"ops","tags":["monitoring"]})");
    transport.answer(path::k_figures_and_depths, 200, R"(rabbitmq_detailed_queue_messages{vhost="/",queue="ha.c1"} 0
rabbitmq_detailed_queue_messages{vhost="prod",queue="q"} 5000000
rabbitmq_detailed_queue_messages{vhost="emptied",queue="q"} 0
rabbitmq_detailed_queue_messages{vhost="deleted",queue="q"} 0
)");
    transport.answer("/api/policies/emptied", 200, "[]");
    transport.answer(path::k_vhosts, 200, R"([{"name":"/"},{"name":"prod"},{"name":"emptied"}])");
    SECTION("up to RabbitMQ 4.2.8 and 4.3.2")
    {
        transport.answer("/api/policies/prod", 401, R"({"error":"not_authorised","reason":"Access refused."})");
    }
    SECTION("later")
    {
        transport.answer("/api/policies/prod", 404, R"({"error":"not_found","reason":"Not Found"})");
    }
    CHECK(hidden_in(transport) == std::set<std::string>{"prod"});
    CHECK(times_asked(transport, "/api/policies/%2F") == 0); // its queues are listed

    transport.answer(path::k_whoami, 200, R"({"name":"ops","tags":["administrator"]})");
    CHECK(hidden_in(transport).empty());
    CHECK(times_asked(transport, "/api/policies/prod") == 1);
}

TEST_CASE("a vhost is not called hidden because nobody told in time, or because there are many")
{
    namespace path = management::path;
    test::FakeTransport transport;
    answer_as_recorded(transport);
    transport.answer(path::k_whoami, 200, R"({"name":"ops","tags":["monitoring"]})");
    std::string depths;
    for (int i = 1; i <= 450; ++i) {
        depths += fmt::format("rabbitmq_detailed_queue_messages{{vhost=\"v{}\",queue=\"q\"}} 0\n", i);
        transport.answer(fmt::format("/api/policies/v{}", i), 200, "[]");
    }
    transport.answer(path::k_figures_and_depths, 200, depths);
    CHECK(hidden_in(transport).empty());

    transport.fault("/api/policies/v7", http::FaultKind::timed_out, "no answer within 5.0s");
    base::Stop const stop;
    auto const hidden = collect(options(), transport, stop).cluster.hidden_vhosts;
    REQUIRE(problem_of(hidden) != nullptr);
    CHECK(problem_of(hidden)->reason == "no answer within 5.0s");

    transport.answer("/api/policies/v450", 401, R"({"error":"not_authorised","reason":"Access refused."})");
    CHECK(hidden_in(transport) == std::set<std::string>{"v450"});
}

TEST_CASE("a broker that does not tell depths tells by the number of queues that some are hidden")
{
    namespace path = management::path;
    test::FakeTransport transport;
    answer_as_recorded(transport);
    transport.answer(path::k_whoami, 200, R"({"name":"ops","tags":["monitoring"]})");
    transport.answer(path::k_figures_and_depths, 404, "");
    transport.answer(path::k_vhosts, 200, R"([{"name":"/"},{"name":"prod"}])");
    transport.answer("/api/policies/%2F", 200, "[]");
    transport.answer("/api/policies/prod", 401, R"({"error":"not_authorised","reason":"Access refused."})");
    for (auto const* const node : {"a", "b", "c"}) {
        transport.answer("GET", metrics(node, path::k_metrics),
                         test::answered(fmt::format("rabbitmq_identity_info{{rabbitmq_node=\"{0}\"}} 1\n"
                                                    "rabbitmq_queues {1}\n",
                                                    node, *node == 'a' ? 4 : 0)));
    }
    CHECK(hidden_in(transport).empty()); // as many as are listed
    transport.answer("GET", metrics("b", path::k_metrics),
                     test::answered("rabbitmq_identity_info{rabbitmq_node=\"b\"} 1\nrabbitmq_queues 1\n"));
    CHECK(hidden_in(transport) == std::set<std::string>{"prod"});
}

TEST_CASE("where a running node does not count its queues every vhost without a listed one is asked about")
{
    namespace path = management::path;
    test::FakeTransport transport;
    list_and_count_nothing(transport);
    transport.answer(path::k_vhosts, 200, R"([{"name":"/"},{"name":"prod"}])");
    transport.answer("/api/policies/%2F", 200, "[]");
    transport.answer("/api/policies/prod", 401, R"({"error":"not_authorised","reason":"Access refused."})");
    CHECK(hidden_in(transport) == std::set<std::string>{"prod"});
    CHECK(times_asked(transport, "/api/policies/%2F") == 1);

    transport.answer(path::k_queues, 200, R"([{"name":"q","vhost":"/"}])");
    CHECK(hidden_in(transport) == std::set<std::string>{"prod"});
    CHECK(times_asked(transport, "/api/policies/%2F") == 1); // no further time

    transport.answer(path::k_vhosts, 500, "");
    base::Stop const stop;
    CHECK(problem_of(collect(options(), transport, stop).cluster.hidden_vhosts) != nullptr);
}

TEST_CASE("while a node hangs and nobody counts queues, an empty list leaves open whether some are hidden")
{
    namespace path = management::path;
    test::FakeTransport transport;
    list_and_count_nothing(transport);
    transport.answer(path::k_nodes, 500, "");
    auto asking = options();
    asking.log_in = [](config::Node const& node, base::TimePoint) {
        return Login{{node.host == "b" ? Asked::Outcome::silent : Asked::Outcome::answered, {}, {}}, {}, {}};
    };
    base::Stop const stop;
    CHECK(problem_of(collect(asking, transport, stop).cluster.hidden_vhosts) != nullptr);
}

TEST_CASE("members of the streams that matter are asked for where the list lacks them, and no node is silent")
{
    test::FakeTransport transport;
    answer_as_recorded(transport);
    transport.answer(management::path::k_queues, 200,
                     R"([{"vhost":"/","name":"s1","type":"stream","node":"r1@a"},)"
                     R"({"vhost":"/","name":"s2","type":"stream","node":"r1@a"},)"
                     R"({"vhost":"/","name":"s3","type":"stream","node":"r1@a","members":["r1@a"]},)"
                     R"({"vhost":"/","name":"c","type":"classic","node":"r1@a"}])");
    transport.answer("/api/queues/%2F/s1", 200,
                     R"({"vhost":"/","name":"s1","type":"stream","members":["r1@a","r2@b"],"online":["r1@a"]})");
    auto asking = options();
    base::Stop const stop;
    auto const members = [&] {
        auto const answers = collect(asking, transport, stop);
        return value_of(*answers.cluster.queues)->front().members;
    };
    CHECK(members().empty()); // nobody wanted to know
    asking.stream_members = [](management::Queue const& queue) { return queue.name != "s2"; };
    CHECK(members() == std::vector<std::string>{"r1@a", "r2@b"});
    CHECK(times_asked(transport, "/api/queues/%2F/s1") == 1);
    for (auto const* const other : {"/api/queues/%2F/s2", "/api/queues/%2F/s3", "/api/queues/%2F/c"}) {
        CHECK(times_asked(transport, other) == 0);
    }
    asking.log_in = [](config::Node const& node, base::TimePoint) {
        return Login{{node.host == "b" ? Asked::Outcome::silent : Asked::Outcome::answered, {}, {}}, {}, {}};
    };
    CHECK(members().empty());
}

TEST_CASE("each queue that nodes count adds to the time there is for listing them")
{
    test::FakeTransport transport;
    answer_as_recorded(transport);
    auto asked = options();
    asked.per_queue = 1s;
    base::Stop const stop;
    auto const answers = collect(asked, transport, stop);
    CHECK(answers.added >= 3s);
    CHECK(transport.deadline() == asked.deadline + answers.added);
}

TEST_CASE("a leak does not look healthy when it has outgrown what can be listed")
{
    auto const findings_with = [](int connections, ClientLimits const& limits) {
        test::FakeTransport transport;
        answer_as_recorded(transport);
        transport.answer(management::path::k_client_totals, 200,
                         fmt::format(R"({{"object_totals": {{"connections": {}, "channels": 30000}}, )"
                                     R"("churn_rates": {{}}, "message_stats": {{}}}})",
                                     connections));
        transport.answer(management::path::k_connection_use, 200, R"([{"name": "c", "user": "u", "channels": 2000}])");
        auto wanted = options();
        wanted.clients = limits;
        base::Stop const stop;
        auto findings = findings_of(assemble(collect(wanted, transport, stop)), {.clients = limits});
        CHECK(times_asked(transport, management::path::k_channel_use) == 0);
        return findings;
    };
    auto const severity_of = [](std::vector<Finding> const& findings, char const* code) {
        return test::only(findings, code) != nullptr ? test::only(findings, code)->severity : Severity::ok;
    };
    CHECK(severity_of(findings_with(15, {}), "CLIENT-CHANNELS") == Severity::warning);
    CHECK(severity_of(findings_with(25'000, {}), "CLIENT-CONNECTIONS") == Severity::unknown);
    CHECK(severity_of(findings_with(25'000, {.connections = 30'000}), "CLIENT-CONNECTIONS") == Severity::skipped);
}
