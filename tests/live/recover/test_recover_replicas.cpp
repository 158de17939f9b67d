// What a recovery leaves behind, as a client that shares no code with rmqha finds it.
#include "base/file.hpp"
#include "recover/census.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/own_cluster.hpp"
#include "support/skip.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <filesystem>
#include <map>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using nlohmann::json;

namespace {

using Arguments = std::vector<std::string>;

/// PORT PASSWORD QUEUE COUNT: publishes with confirms. Without COUNT: prints how many messages it can read.
constexpr auto* k_pika_witness = R"py(
import sys, pika
port, password, queue = sys.argv[1:4]
login = pika.PlainCredentials("rmqha", password)
connection = pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", int(port), credentials=login))
channel = connection.channel()
channel.confirm_delivery()
def publish(body):
    channel.basic_publish("", queue, body, pika.BasicProperties(delivery_mode=2), mandatory=True)
if len(sys.argv) > 4:
    for _ in range(int(sys.argv[4])):
        publish(b"message")
else:
    import uuid
    end, count, stream = uuid.uuid4().bytes, 0, queue.startswith("stream")
    publish(end)
    channel.basic_qos(prefetch_count=1000)
    for method, _, body in channel.consume(queue, arguments={"x-stream-offset": "first"} if stream else None):
        count += body == b"message"
        if body != b"message":
            channel.basic_ack(method.delivery_tag)
        if body == end:
            break
    print(count)
connection.close()
)py";

std::string node_called(int number)
{
    return fmt::format("rabbit{}@localhost", number);
}

class ReplicatedCluster {
public:
    explicit ReplicatedCluster(int nodes) : m_own(test::server_under_test(), {"--nodes", std::to_string(nodes)}) {}

    test::OwnCluster const& own() const { return m_own; }
    std::filesystem::path data(int node) const { return m_own.cluster().folder / "data" / node_called(node); }

    /// Runs rmqha for this cluster, and returns its output.
    std::string rmqha(Arguments words, int status = 0) const
    {
        words.insert(words.begin(), {"--context", m_own.name()});
        auto const done = test::run_rmqha(words);
        CAPTURE(words, done.output, done.errors);
        REQUIRE(done.status == status);
        return done.output;
    }
    void local(std::string const& command, Arguments nodes) const
    {
        nodes.insert(nodes.begin(), {"cluster", command, "--name", m_own.name()});
        REQUIRE(test::run_rmqha(nodes).status == 0);
    }
    json recover(Arguments words, int status = 0) const
    {
        words.insert(words.begin(), {"failover", "recover", "--format", "json", "--no-rebalance"});
        return json::parse(rmqha(words, status));
    }
    std::string evaluate(int node, std::string const& expressions) const
    {
        return test::run_tool(m_own.name(), std::to_string(node), {"rabbitmqctl", "eval", expressions});
    }

    /// Declares it with its leader on `node`, and publishes ten messages. Its name begins with its type.
    void fill(std::string const& queue, int node, std::string const& argument = {}) const
    {
        evaluate(node, fmt::format(R"(rabbit_amqqueue:declare(rabbit_misc:r(<<"/">>, queue, <<"{}">>), true, false, )"
                                   R"([{{<<"x-queue-type">>, longstr, <<"{}">>}}{}], none, <<"test">>), ok.)",
                                   queue, queue.substr(0, queue.find('.')), argument));
        publish(queue, node, 10);
    }
    void publish(std::string const& queue, int node, int count) const
    {
        auto const done = witness(queue, node, {std::to_string(count)});
        CAPTURE(queue, done.errors);
        REQUIRE(done.status == 0);
    }
    /// Also shows that the queue confirms a new message. Repeated while a leader is elected.
    int messages(std::string const& queue, int node) const
    {
        base::Finished done;
        bool const read = test::wait_until(2min, [&] { return (done = witness(queue, node, {})).status == 0; });
        CAPTURE(queue, node, done.errors);
        REQUIRE(read);
        return std::stoi(done.output);
    }
    bool exists(std::string const& queue, int node) const
    {
        auto const done = witness(queue, node, {"1"});
        CAPTURE(queue, node, done.errors);
        REQUIRE((done.status == 0 || done.errors.contains("UnroutableError")));
        return done.status == 0;
    }

private:
    base::Finished witness(std::string const& queue, int node, Arguments const& more) const
    {
        auto const& cluster = m_own.cluster();
        auto password = base::read_file(cluster.folder / "password").value_or("");
        password.erase(password.find_last_not_of('\n') + 1);
        auto const port = cluster.nodes.at(static_cast<std::size_t>(node) - 1).ports.amqp;
        Arguments argv{"timeout", "60", "/usr/bin/python3", "-c", k_pika_witness, std::to_string(port),
                       password,  queue};
        argv.insert(argv.end(), more.begin(), more.end());
        base::Stop const never;
        return base::run({.argv = argv}, std::chrono::steady_clock::now() + 2min, never);
    }

    test::OwnCluster m_own;
};

bool is_older_than_3_12()
{
    auto const version = test::server_under_test().version;
    return version.starts_with("3.") && !version.starts_with("3.12.") && !version.starts_with("3.13.");
}

/// "start rabbit1", ...
Arguments steps_in(json const& report)
{
    Arguments steps;
    for (auto const& step : report.at("steps")) {
        steps.push_back(step.at("step").get<std::string>() + " " + step.at("node").get<std::string>().substr(0, 7));
    }
    return steps;
}

/// What a report says of each queue, by name.
std::map<std::string, json> losses_in(json const& report)
{
    std::map<std::string, json> losses;
    for (auto const& loss : report.at("losses")) {
        losses[loss.value("name", "")] = loss;
    }
    return losses;
}

} // namespace

TEST_CASE("a node that lost its disk is recovered so that another can fail", "[own][main]")
{
    if (test::server_under_test().version.starts_with("3.8.")) {
        test::skip("RabbitMQ 3.8 has no streams");
        return;
    }
    ReplicatedCluster const cluster(3);
    cluster.fill("quorum.a", 1);
    cluster.fill("stream.a", 1);
    cluster.fill("classic.kept", 2);
    cluster.fill("classic.lost", 3);
    cluster.local("kill", {"3"});
    cluster.own().wipe(node_called(3));
    auto const emptied = cluster.recover({"rabbit3", "--yes", "--accept", "lost-queues"}).at("emptied");
    CHECK(emptied == json::array({{{"vhost", "/"}, {"name", "classic.lost"}, {"node", node_called(3)}}}));
    CHECK(cluster.messages("classic.lost", 3) == 0);
    CHECK(cluster.messages("classic.kept", 3) == 10);
    CHECK(steps_in(cluster.recover({"--cluster"})).empty());
    cluster.local("kill", {"1"});
    CHECK(cluster.messages("quorum.a", 3) == 10);
    CHECK(cluster.messages("stream.a", 3) == 10);
}

TEST_CASE("streams get replicas from queue repair and cluster join, and lose them with cluster forget", "[own]")
{
    if (test::server_under_test().version.starts_with("3.8.")) {
        test::skip("RabbitMQ 3.8 has no streams");
        return;
    }
    ReplicatedCluster const cluster(3);
    auto const replicas = [&] {
        return std::stoi(cluster.evaluate(1,
                                          R"({ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, )"
                                          R"(<<"stream.a">>)), length(maps:get(nodes, amqqueue:get_type_state(Q))).)"));
    };
    cluster.fill("stream.a", 1, R"(, {<<"x-initial-cluster-size">>, long, 1})");
    Arguments const plan{"--context", cluster.own().name(), "queue", "repair", "--all", "--dry-run"};
    REQUIRE(test::wait_until(1min, [&] { return test::run_rmqha(plan).output.contains("would add"); }));
    cluster.rmqha({"queue", "repair", "--all", "--yes"});
    CHECK(replicas() == 3);
    CHECK(cluster.messages("stream.a", 2) == 10); // consumers need a replica on their own node

    cluster.own().isolate(node_called(3));
    Arguments const leave{"--context", cluster.own().name(), "cluster", "forget", "rabbit3", "--dry-run"};
    REQUIRE(test::wait_until(2min, [&] { return test::run_rmqha(leave).status == 0; }));
    auto const compares = Contains("Compared 1 queue before and after: no loss found.");
    CHECK_THAT(cluster.rmqha({"cluster", "forget", "rabbit3", "--yes"}), compares);
    CHECK(replicas() == 2);
    cluster.local("stop", {"3"});
    cluster.own().start_alone(node_called(3));
    CHECK_THAT(cluster.rmqha({"cluster", "join", "rabbit3", "--to", "rabbit1", "--yes"}), compares);
    CHECK(replicas() == 3);
    CHECK(cluster.messages("stream.a", 3) == 10);

    cluster.fill("quorum.only", 3, R"(, {<<"x-quorum-initial-group-size">>, long, 1})");
    cluster.fill("stream.only", 3, R"(, {<<"x-initial-cluster-size">>, long, 1})");
    CHECK_THAT(cluster.rmqha({"cluster", "forget", "rabbit3", "--force", "--yes"}), Contains("but 2 queues have lost"));
    CHECK_FALSE(cluster.exists("quorum.only", 1));
    CHECK_FALSE(cluster.exists("stream.only", 1));
}

TEST_CASE("a cluster goes on without two of its three nodes, and grows again", "[own]")
{
    if (is_older_than_3_12()) {
        test::skip("RabbitMQ can continue without a majority from 3.12 on");
        return;
    }
    ReplicatedCluster const cluster(3);
    Arguments const replicated{"quorum.led", "quorum.followed", "stream.led", "stream.followed"};
    for (auto const& queue : replicated) {
        cluster.fill(queue, queue.ends_with("led") ? 1 : 2);
    }
    std::map<std::string, std::string> const single{
        {"classic.only", ""},
        {"quorum.only", R"(, {<<"x-quorum-initial-group-size">>, long, 1})"},
        {"stream.only", R"(, {<<"x-initial-cluster-size">>, long, 1})"}};
    for (auto const& [queue, argument] : single) {
        cluster.fill(queue, 3, argument);
    }
    Arguments const give_up{"--lost", "rabbit2", "rabbit3", "--yes"};
    CHECK_THAT(cluster.recover(give_up, 1).at("problem").dump(), Contains("it is running, so it is not lost"));
    {
        INFO("the survivor is running");
        cluster.local("kill", {"2", "3"});
        auto const losses = losses_in(cluster.recover(give_up));
        for (auto const& queue : replicated) {
            CHECK(losses.at(queue).at("messages") == 10);
            CHECK(cluster.messages(queue, 1) == 10);
        }
        for (auto const& [queue, argument] : single) {
            CHECK(losses.at(queue).at("outcome") == "deleted");
            CHECK(cluster.messages(queue, 1) == 0);
        }
        auto const copies = std::ranges::count_if(
            std::filesystem::directory_iterator(cluster.data(1).parent_path()),
            [](auto const& entry) { return entry.path().filename().string().starts_with(node_called(1) + ".2"); });
        CHECK(copies == 1);
        CHECK(steps_in(cluster.recover(give_up)).empty());
    }
    {
        INFO("the hosts return with their old data, while the survivor is down");
        for (auto const& entry : std::filesystem::directory_iterator(cluster.data(1).parent_path())) {
            if (entry.path().filename().string().starts_with(node_called(2) + ".2")) {
                std::filesystem::rename(entry.path(), cluster.data(2));
            }
        }
        REQUIRE(std::filesystem::exists(cluster.data(2)));
        cluster.local("stop", {"1"});
        auto const steps = steps_in(cluster.recover({"--cluster", "--yes"}));
        CAPTURE(steps);
        CHECK(steps.at(0) == "start rabbit1");
        CHECK(steps.at(1) == "replace rabbit2");
    }
    {
        INFO("the survivor was stopped first, and lacks messages");
        cluster.local("stop", {"2"});
        for (auto const& queue : replicated) {
            CHECK(cluster.messages(queue, 3) == 10);
            cluster.publish(queue, 3, 5);
        }
        cluster.local("kill", {"1", "3"});
        auto const losses = losses_in(cluster.recover({"--lost", "rabbit1", "rabbit3", "--yes"}));
        for (auto const& queue : replicated) {
            CHECK(losses.at(queue).at("outcome") == "forced");
            auto const kept = losses.at(queue).at("messages").get<int>();
            CHECK((queue.starts_with("stream") ? kept > 10 : kept == 10)); // a stream still has the witness's end marks
            CHECK(cluster.messages(queue, 2) == 10);
        }
    }
}

TEST_CASE("an emptied node is no survivor, before or after clients have used it", "[own]")
{
    if (is_older_than_3_12()) {
        test::skip("RabbitMQ can continue without a majority from 3.12 on");
        return;
    }
    ReplicatedCluster const cluster(3);
    cluster.fill("quorum.old", 2);
    cluster.local("stop", {"2"}); // a node that is killed right after a declaration forgets its member of the queue
    cluster.local("kill", {"1", "3"});
    auto const stores = cluster.data(2) / "msg_stores"; // its time is the age of the node's data
    std::filesystem::last_write_time(stores, std::filesystem::last_write_time(stores) - 24h);
    cluster.own().wipe(node_called(1));
    std::filesystem::create_directory(cluster.data(1));
    auto const refusal = [&](Arguments const& words) {
        auto const report = cluster.recover(words, 1);
        CHECK(steps_in(report).empty());
        return report.at("problem").dump();
    };
    CHECK_THAT(refusal({"--lost", "rabbit3", "--yes"}), Contains("it has no data"));

    cluster.own().isolate(node_called(1));
    cluster.own().start_alone(node_called(1));
    cluster.fill("quorum.new", 1);
    CHECK_THAT(refusal({"--lost", "rabbit3", "--yes"}), Contains("it runs in a new cluster"));
    CHECK_THAT(refusal({"--cluster", "--lost", "rabbit3", "--yes"}),
               Contains("rmqha queue dump") && Contains("quorum.new") &&
                   Contains("--lost rabbit1@localhost rabbit3@localhost"));

    cluster.local("stop", {"1"});
    cluster.recover({"--lost", "rabbit1", "rabbit3", "--yes"});
    CHECK(cluster.messages("quorum.old", 2) == 10);
}

TEST_CASE("a survivor's replica is kept though the queue's record does not list it", "[own]")
{
    if (is_older_than_3_12()) {
        test::skip("RabbitMQ can continue without a majority from 3.12 on");
        return;
    }
    ReplicatedCluster const cluster(3);
    auto const stop_replica = [&](std::string const& queue, int node) {
        cluster.evaluate(node, fmt::format("ok = ra:stop_server(quorum_queues, {{'%2F_{}', node()}}).", queue));
    };
    Arguments const queues{"quorum.running", "quorum.stopped"};
    for (auto const& queue : queues) {
        cluster.fill(queue, 2);
        stop_replica(queue, 3);
        cluster.publish(queue, 2, 5); // so the survivor has them all
        stop_replica(queue, 2);       // a leader would repair the record
    }
    stop_replica("quorum.stopped", 1); // as after a restart of its node
    // What the leader of a queue of the same name does, if the other two nodes have come back empty.
    cluster.evaluate(1, R"erl([rabbit_amqqueue:update(amqqueue:get_name(Q), fun(Old) ->
        State = #{nodes := Nodes} = amqqueue:get_type_state(Old),
        Others = if is_map(Nodes) -> maps:remove(node(), Nodes); true -> Nodes -- [node()] end,
        amqqueue:set_type_state(Old, State#{nodes := Others}) end) || Q <- rabbit_amqqueue:list()], ok.)erl");
    cluster.local("kill", {"2", "3"});
    auto const losses = losses_in(cluster.recover({"--lost", "rabbit2", "rabbit3", "--yes"}));
    cluster.local("restart", {"1"});
    for (auto const& queue : queues) {
        REQUIRE(losses.at(queue).at("outcome") == "forced");
        CHECK(cluster.messages(queue, 1) == 15);
    }
}

TEST_CASE("a survivor that cannot say which replicas it has may have one", "[own][once]")
{
    if (is_older_than_3_12()) {
        test::skip("RabbitMQ can continue without a majority from 3.12 on");
        return;
    }
    ReplicatedCluster const cluster(3);
    cluster.fill("quorum.alone", 3, R"(, {<<"x-quorum-initial-group-size">>, long, 1})");
    auto const holders = [&] {
        auto const command = recover::census_command({node_called(1), node_called(2)}, recover::CensusDepth::positions);
        auto const census = recover::parse_census(test::run_tool(cluster.own().name(), "1", command));
        auto const* const queue = census.find(recover::ReplicaGroup::Kind::quorum);
        REQUIRE(queue != nullptr);
        Arguments nodes;
        std::ranges::transform(queue->members, std::back_inserter(nodes), &recover::Replica::node);
        return nodes;
    };
    CHECK(holders() == Arguments{node_called(3)});
    test::run_tool(cluster.own().name(), "2", {"rabbitmqctl", "stop_app"});
    CHECK(holders() == Arguments{node_called(3), node_called(2)});
}

TEST_CASE("of two survivors, the one with the more recent data is followed", "[own][once]")
{
    if (is_older_than_3_12()) {
        test::skip("RabbitMQ can continue without a majority from 3.12 on");
        return;
    }
    ReplicatedCluster const cluster(5);
    cluster.fill("quorum.a", 3, R"(, {<<"x-quorum-initial-group-size">>, long, 5})");
    cluster.fill("stream.a", 2, R"(, {<<"x-initial-cluster-size">>, long, 5})");
    cluster.local("stop", {"1"});
    cluster.fill("classic.late", 2);
    cluster.publish("quorum.a", 2, 5);
    cluster.publish("stream.a", 2, 5);
    cluster.local("kill", {"3", "4", "5"});
    auto const losses = losses_in(cluster.recover({"--lost", "rabbit3", "rabbit4", "rabbit5", "--yes"}));
    CHECK(losses.at("quorum.a").at("node") == node_called(2));
    CHECK(cluster.messages("quorum.a", 1) == 15);
    CHECK(cluster.messages("stream.a", 1) == 15);
    CHECK(cluster.messages("classic.late", 1) == 10);
}

TEST_CASE("a partition is ended though its sides see each other again", "[own]")
{
    ReplicatedCluster const cluster(3);
    if (!std::filesystem::exists(cluster.data(1) / "schema.DAT")) {
        test::skip("only Mnesia has partitions");
        return;
    }
    cluster.local("stop", {"2"});
    cluster.evaluate(1,
                     "erlang:disconnect_node(rabbit3@localhost), timer:sleep(3000), net_adm:ping(rabbit3@localhost).");
    REQUIRE(test::wait_until(1min, [&] { return cluster.evaluate(1, "rabbit_node_monitor:partitions().") != "[]\n"; }));
    cluster.fill("classic.one", 1);
    cluster.fill("classic.three", 3);
    CHECK_THAT(cluster.recover({"rabbit2", "--yes"}, 1).at("problem").dump(), Contains("partitioned"));
    INFO(cluster.recover({"--cluster", "--yes"}).at("steps").dump(1));
    cluster.rmqha({"monitor", "check", "partitions", "views"});
    for (int const node : {1, 2, 3}) {
        CHECK(cluster.exists("classic.one", node));
        // A queue writes its record when its node stops, and so may survive on the losing side. All must agree.
        CHECK(cluster.exists("classic.three", node) == cluster.exists("classic.three", 1));
    }
}

TEST_CASE("a queue that has no mirror gets those of its policy", "[own]")
{
    if (!test::server_under_test().version.starts_with("3.")) {
        test::skip("RabbitMQ 4 has no mirrors");
        return;
    }
    ReplicatedCluster const cluster(2);
    cluster.fill("classic.a", 1);
    // The queue is not told of this policy, and so lacks its mirror as it can after a power failure.
    cluster.evaluate(1, R"erl([Q] = rabbit_amqqueue:list(),
        Policy = [{name, <<"ha">>}, {definition, [{<<"ha-mode">>, <<"all">>}]}],
        mnesia:dirty_write(rabbit_queue, amqqueue:set_policy(Q, Policy)).)erl");
    CHECK(steps_in(cluster.recover({"--cluster"})).at(0) == "mirror rabbit1");
    cluster.local("kill", {"1"});
    CHECK(cluster.messages("classic.a", 2) == 10);
}
