#include "base/fd.hpp"
#include "base/process.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/running_rmqha.hpp"
#include "support/skip.hpp"
#include "support/temporary_folder.hpp"

#include <fcntl.h>
#include <nlohmann/json.hpp>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <deque>
#include <fstream>
#include <memory>
#include <sstream>
#include <thread>

using namespace rmqha;
using namespace std::chrono_literals;
using nlohmann::json;

namespace {

std::string content(std::filesystem::path const& path)
{
    std::ifstream file(path);
    return (std::ostringstream() << file.rdbuf()).str();
}

/// A `bench run` under way.
class Run {
public:
    Run(test::LiveCluster const& cluster, std::vector<std::string> options)
    {
        options.insert(options.begin(), {"--context", cluster.name(), "bench", "run", "--format", "json", "--drain",
                                         "4m", "--csv", m_folder / "seconds"});
        m_rmqha.emplace(options, m_folder.path());
    }

    /// Until so many seconds have been measured.
    void await_seconds(long count)
    {
        REQUIRE(test::wait_until(3min, [&] {
            auto const lines = content(m_folder / "seconds");
            return std::ranges::count(lines, '\n') > count || m_rmqha->status();
        }));
    }
    json result(int wanted_status = 0)
    {
        auto const status = m_rmqha->wait(5min);
        INFO(m_rmqha->errors());
        REQUIRE(status == wanted_status);
        return json::parse(content(m_folder / "out"));
    }

    void stop() { m_rmqha->signal(SIGINT); }

private:
    test::TemporaryFolder m_folder;
    std::optional<test::RunningRmqha> m_rmqha;
};

/// A group of agents, whose queue goes with it.
class Group {
public:
    explicit Group(test::LiveCluster& cluster) : m_queue(cluster, std::string(k_prefix) + "group") {}

    std::string const& queue() const { return m_queue.name(); }
    std::string name() const { return queue().substr(k_prefix.size()); }

private:
    static constexpr std::string_view k_prefix = "rmqha.bench.agents.";
    test::TemporaryQueue const m_queue;
};

/// Agents of a group of their own. The second one's steady clock is a day ahead, where the kernel lets us.
class Agents {
public:
    Agents(test::LiveCluster& cluster, std::size_t count) : m_group(cluster)
    {
        std::vector<std::string> const ahead{"unshare", "--time", "--monotonic", "86400"};
        auto probe = ahead;
        probe.emplace_back("true");
        base::Stop const never;
        bool const possible = base::run({.argv = probe}, std::chrono::steady_clock::now() + 1min, never).status == 0;
        for (std::size_t i = 0; i < count; ++i) {
            m_agents.push_back(std::make_unique<test::RunningRmqha>(
                std::vector<std::string>{"--context", cluster.name(), "bench", "agent", "--group", m_group.name()},
                m_folders.emplace_back().path(), i == 1 && possible ? ahead : std::vector<std::string>{}));
        }
    }
    /// What a run needs to have them all.
    std::vector<std::string> shared(std::vector<std::string> options) const
    {
        options.insert(options.end(),
                       {"--agents", std::to_string(m_agents.size()), "--group", m_group.name(), "--wait", "5m"});
        return options;
    }
    test::RunningRmqha& at(std::size_t index) { return *m_agents.at(index); }

private:
    Group const m_group;
    std::deque<test::TemporaryFolder> m_folders;
    std::vector<std::unique_ptr<test::RunningRmqha>> m_agents;
};

void check_nothing_unexplained(json const& result)
{
    auto const& overall = result.at("overall");
    auto const& account = result.at("account");
    CAPTURE(overall.dump(), account.dump());
    CHECK(overall.at("published") == overall.at("confirmed").get<int>() + overall.at("nacked").get<int>() +
                                         overall.at("returned").get<int>() + account.at("in_doubt").get<int>());
    CHECK(account.at("lost") == 0);
    CHECK((account.at("duplicated") == 0 || result.at("reconnects") > 0));
    auto const distinct = overall.at("consumed").get<int>() - account.at("duplicated").get<int>();
    CHECK(distinct >= overall.at("confirmed").get<int>() - account.at("left").get<int>());
    CHECK((distinct <= overall.at("published").get<int>() || overall.at("published") == 0));
    CHECK(account.at("unreachable") == 0);
}

/// Has the brokers keep their counters of channels that have closed: every two minutes they sweep them away, also what
/// the management API has not read yet, and it then tells too little for ever.
class KeptCounters {
public:
    explicit KeptCounters(test::LiveCluster& cluster) : m_cluster(cluster) { sweeper("suspend"); }
    KeptCounters(KeptCounters const&) = delete;
    KeptCounters& operator=(KeptCounters const&) = delete;
    ~KeptCounters() { sweeper("resume"); }

private:
    void sweeper(std::string const& act)
    {
        m_cluster.tool(1, {"rabbitmqctl", "eval",
                           "[ok = rpc:call(N, sys, " + act +
                               ", [rabbit_core_metrics_gc, infinity]) || N <- [node() | nodes()]]."});
    }

    test::LiveCluster& m_cluster;
};

/// Messages in queues of runs and agents: nobody will fetch them any more, which monitoring tells of.
std::uint64_t letters_left(test::LiveCluster& cluster)
{
    auto const queues = json::parse(cluster.manage(1, "GET", "/api/queues?columns=name,messages").body, nullptr, false);
    if (!queues.is_array()) {
        return 1; // no answer in time: look again
    }
    std::uint64_t left = 0;
    for (auto const& queue : queues) {
        bool const theirs = queue.at("name").get<std::string>().starts_with("rmqha.bench.");
        left += theirs ? queue.value("messages", std::uint64_t{1}) : 0; // not counted yet: look again
    }
    return left;
}

void check_broker_agrees(test::LiveCluster& cluster, test::TemporaryQueue const& queue, json const& overall)
{
    json told;
    bool const same = test::wait_until(1min, [&] { // statistics come every few seconds
        auto const answer =
            json::parse(cluster.manage(1, "GET", "/api/queues/%2F/" + queue.name()).body, nullptr, false);
        told = answer.is_object() ? answer.value("message_stats", json::object()) : json::object();
        return told.value("publish", 0) == overall.at("published") && told.value("ack", 0) == overall.at("consumed");
    });
    INFO(told.dump() << overall.dump());
    CHECK(same);
    CHECK(told.value("deliver", 0) == overall.at("consumed"));
}

} // namespace

TEST_CASE("a run counts what the broker counts, on every type of queue", "[live][main]")
{
    test::LiveCluster cluster;
    for (std::string const type : {"classic", "quorum", "stream"}) {
        if (type == "stream" && cluster.version().starts_with("3.8.")) {
            continue; // it has none
        }
        CAPTURE(type);
        auto const result =
            Run(cluster, {"-t", type, "-x", "3", "--consumers", "2", "--queues", "2", "--count", "3000"}).result();
        check_nothing_unexplained(result);
        CHECK(result.at("totals").at("confirmed") == 3000);
        CHECK(result.at("account").at("left") == 0);
        CHECK(result.at("overall").at("consumed") == 3000);
    }

    test::TemporaryQueue const queue(cluster, "bench");
    REQUIRE(
        test::run_rmqha({"--context", cluster.name(), "queue", "declare", queue.name(), "--type", "classic"}).status ==
        0);
    KeptCounters const kept(cluster);
    auto const result =
        Run(cluster, {"--queue", queue.name(), "-x", "2", "--rate", "500", "-d", "2s", "--warm-up", "200ms"}).result();
    check_nothing_unexplained(result);
    check_broker_agrees(cluster, queue, result.at("overall"));

    // Consumers that have fallen behind leave messages, about which the next run would ask.
    REQUIRE(test::run_rmqha({"--context", cluster.name(), "queue", "purge", queue.name(), "--yes"}).status == 0);
    auto const left = Run(cluster, {"--queue", queue.name(), "--consumers", "0", "--count", "1000"}).result();
    CHECK(left.at("account").at("left") == 1000);
    check_nothing_unexplained(left);
}

TEST_CASE("no load is put on a queue that is not there", "[live]")
{
    test::LiveCluster const cluster;
    auto const run = test::run_rmqha({"--context", cluster.name(), "bench", "run", "--consumers", "0", "--count", "10",
                                      "--queue", "rmqha-test-missing"});
    CHECK(run.status == 65);
    CHECK_THAT(run.errors, Catch::Contains("queue \"rmqha-test-missing\": NOT_FOUND"));
}

TEST_CASE("a node that stands still shows in the latency of a schedule, and not in that of a closed loop",
          "[cluster][once]")
{
    test::LiveCluster cluster;
    auto const node = "127.0.0.1:" + std::to_string(cluster.node(1).port);
    test::TemporaryQueue const queue(cluster, "bench");
    std::vector<std::string> const common{"--node", node, "--queue", queue.name(), "-d", "10s"};
    REQUIRE(test::run_rmqha(
                {"--context", cluster.name(), "--node", node, "queue", "declare", queue.name(), "--type", "classic"})
                .status == 0);
    auto const disturbed = [&](std::vector<std::string> options) {
        options.insert(options.end(), common.begin(), common.end());
        Run run(cluster, options);
        run.await_seconds(2);
        cluster.pause(1);
        std::this_thread::sleep_for(2s); // what is measured
        cluster.resume(1);
        auto const result = run.result();
        check_nothing_unexplained(result);
        CHECK(result.at("longest_publish_gap_ms") > 1500);
        return result;
    };
    auto const scheduled = disturbed({"--rate", "200"});
    CHECK(scheduled.at("longest_consume_gap_ms") > 1500);
    CHECK(scheduled.at("consume_latency").at("max_ms") > 1500);
    CHECK(scheduled.at("consume_latency").at("p99_ms") > 1000);
    // Only one message is on its way then, if it is not with the consumer already: it can hardly show.
    auto const closed = disturbed({"--window", "1"});
    CHECK(closed.at("consume_latency").at("p99_ms") < scheduled.at("consume_latency").at("p99_ms").get<double>() / 2);
}

TEST_CASE("a run through the death of a node ends with every message accounted for", "[cluster][main]")
{
    test::LiveCluster cluster;
    Run run(cluster, {"-x", "3", "--consumers", "3", "--rate", "300", "-d", "15s"});
    run.await_seconds(2);
    cluster.kill(1);
    auto const result = run.result();
    check_nothing_unexplained(result);
    CHECK(result.at("reconnects") >= 1);
    CHECK(result.at("account").at("left") == 0);
    CHECK(result.at("intervals").size() == 15);
}

TEST_CASE("agents share a load as one, wait for the next, and are missed when they die", "[live][once]")
{
    test::LiveCluster cluster;
    KeptCounters const kept(cluster);
    Agents agents(cluster, 2);
    test::TemporaryQueue const queue(cluster, "bench");
    REQUIRE(test::run_rmqha({"--context", cluster.name(), "queue", "declare", queue.name()}).status == 0);

    // One of them reads what both publish.
    auto const result =
        Run(cluster, agents.shared({"-x", "4", "--consumers", "2", "--queue", queue.name(), "--count", "6000"}))
            .result();
    check_nothing_unexplained(result);
    check_broker_agrees(cluster, queue, result.at("overall"));
    CHECK(result.at("overall").at("consumed") == 6000);
    CHECK(result.at("account").at("reordered") == 0);
    CHECK(result.at("consume_latency").at("count") == 6000);
    CHECK(result.at("consume_latency").at("p50_ms") > 0);
    CHECK(result.at("consume_latency").at("max_ms") < 600'000); // the clocks are a day apart
    CHECK(result.at("clock_error_ms") > 0);

    Run stopped(cluster, agents.shared({"-x", "2", "--consumers", "2", "--queues", "2", "-d", "1h"}));
    stopped.await_seconds(1);
    stopped.stop();
    auto const part = stopped.result(130);
    check_nothing_unexplained(part);
    CHECK(part.at("stopped_by") == "it was interrupted");

    Run robbed(cluster, agents.shared({"-x", "2", "--consumers", "2", "--queues", "2", "-d", "1h"}));
    robbed.await_seconds(1);
    agents.at(1).signal(SIGKILL);
    auto const rest = robbed.result(3);
    CHECK(rest.at("stopped_by") == "an agent was lost");
    CHECK(rest.at("lost_agents").size() == 1);
    CHECK(rest.at("account").at("lost") == 0);
    CHECK(rest.at("totals").at("confirmed") > 0);
    CHECK(test::wait_until(1min, [&] { return letters_left(cluster) == 0; }));
}

TEST_CASE("a run says how many agents came, and refuses one of another release", "[live][once]")
{
    test::LiveCluster cluster;
    auto const rmqha = [&](std::vector<std::string> arguments) {
        arguments.insert(arguments.begin(), {"--context", cluster.name()});
        return test::run_rmqha(arguments);
    };
    Group const group(cluster);
    auto const lonely = rmqha({"bench", "run", "--agents", "2", "-x", "2", "--group", group.name(), "--wait", "100ms"});
    CHECK(lonely.status == 75);
    CHECK_THAT(lonely.errors, Catch::Contains("only 0 of 2 agents connected within 100ms"));
    CHECK(test::wait_until(1min, [&] { return letters_left(cluster) == 0; }));

    test::TemporaryFolder const folder;
    test::RunningRmqha run(
        {"--context", cluster.name(), "bench", "run", "--agents", "1", "--group", group.name(), "--wait", "5m"},
        folder.path());
    std::string address;
    REQUIRE(test::wait_until(2min, [&] { // takes the invitation in place of an agent
        auto const invitation = rmqha({"consume", group.queue(), "--count", "1", "--format", "{reply_to}"});
        address = invitation.output.substr(0, invitation.output.find('\n'));
        return invitation.status == 0;
    }));
    std::string const other = "{\"version\": \"9.9.9\", \"name\": \"web9 (pid 1)\"}";
    CHECK(rmqha({"publish", "--routing-key", address, "--type", "here", "--message-id", "1", "--correlation-id", "0",
                 "--reply-to", "nobody", other})
              .status == 0);
    CHECK(run.wait(2min) == 76);
    CHECK_THAT(run.errors(), Catch::Contains("agent web9 (pid 1) uses rmqha 9.9.9, this is"));
}

TEST_CASE("agents go on with their load, and with each other, through the death of a node", "[cluster][once]")
{
    test::LiveCluster cluster;
    if (cluster.version().starts_with("3.8.")) {
        test::skip("on RabbitMQ 3.8 agents use a classic queue");
        return;
    }
    Agents agents(cluster, 2);
    Run run(cluster, agents.shared({"-x", "2", "--consumers", "2", "--queues", "2", "--rate", "200", "-d", "15s"}));
    run.await_seconds(2);
    cluster.kill(1);
    auto const result = run.result();
    check_nothing_unexplained(result);
    CHECK(result.at("lost_agents").empty());
    CHECK(result.at("account").at("left") == 0);
}

TEST_CASE("a run whose lines cannot be written any more has its result all the same", "[live][once]")
{
    test::LiveCluster const cluster;
    test::TemporaryFolder const folder;
    auto const pipe = (folder / "seconds").string();
    REQUIRE(::mkfifo(pipe.c_str(), 0600) == 0);
    base::Fd reader(::open(pipe.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
    test::RunningRmqha run(
        {"--context", cluster.name(), "bench", "run", "--format", "json", "--rate", "100", "-d", "2s", "--csv", pipe},
        folder.path());
    char first = 0;
    REQUIRE(test::wait_until(1min, [&] { return ::read(reader.get(), &first, 1) == 1; }));
    reader.reset(); // before the first second is over
    CHECK(run.wait(5min) == 69);
    INFO(run.errors());
    CHECK_THAT(run.errors(), Catch::Contains("writing failed; the run continues"));
    CHECK(json::parse(content(folder / "out"), nullptr, false).is_object());
}
