#include "logs/cause.hpp"

#include "support/catch.hpp"
#include "support/log_samples.hpp"

using namespace rmqha;
using logs::Certainty;
using test::codes_of;
using test::Logs;
using Codes = std::vector<std::string>;

namespace {

/// The only cause of these logs.
logs::Cause cause_of(Logs const& logs)
{
    auto const diagnosis = logs.diagnose();
    CAPTURE(codes_of(diagnosis));
    REQUIRE(diagnosis.causes.size() == 1);
    CHECK(diagnosis.incident());
    return diagnosis.causes.front();
}

std::string error_code(char const* text, char const* level = "error")
{
    return cause_of(Logs().add("a@h", 1, text, level)).code;
}

/// `times` messages a second apart, each from another client host out of `hosts`.
Logs clients(std::string const& reason, int times, int hosts)
{
    Logs logs;
    for (int i = 0; i < times; ++i) {
        auto const head =
            "closing AMQP connection <0.1.0> (10.0.0." + std::to_string(i % hosts) + ":1 -> 10.1.0.1:5672):";
        logs.raw("a@h", test::log_line(i, "error", head) + test::log_line(i, "error", reason));
    }
    return logs;
}

} // namespace

TEST_CASE("nothing out of the ordinary has no cause")
{
    Logs logs;
    logs.add("a@h", 1, "Logging: configured log handlers are now ACTIVE", "notice")
        .add("a@h", 2, " Starting RabbitMQ 4.0.5 on Erlang 27.3")
        .add("a@h", 3, "rabbit on node b@h up")
        .add("a@h", 4, "Server startup complete; 4 plugins started.")
        .add("a@h", 5, "queue 'q' in vhost '/': candidate -> leader in term: 1 machine version: 5", "notice");
    auto const diagnosis = logs.diagnose();
    CHECK(codes_of(diagnosis).empty());
    CHECK_FALSE(diagnosis.incident());
    CHECK(diagnosis.timeline.size() == 3); // a new queue's first election is none
}

TEST_CASE("what a node says of itself is a cause")
{
    CHECK(error_code("{error,enospc}") == "DISK-FULL");
    CHECK(error_code("reason: {listen_error,{acceptor,{127,0,0,1},5672},eaddrinuse}") == "PORT-TAKEN");
    CHECK(error_code("{error,{not_a_dets_file,\"/x/schema.DAT\"}}") == "DATABASE-CORRUPT");
    CHECK(error_code("ERROR: node with name \"rabbit\" is already running on host \"h\"") == "NODE-NAME-TAKEN");
    CHECK(error_code("ERROR: epmd error for host h1: nxdomain (non-existing domain)") == "HOST-NAME");
    CHECK(error_code("Node 'a@h' thinks it's clustered with node 'b@h', but 'b@h' disagrees") == "CLUSTER-DISAGREES");
    CHECK(error_code("Timeout contacting cluster nodes: ['b@h'].") == "PEERS-MISSING");
    CHECK(error_code("Error during startup: {error,no_such_thing}") == "BOOT-FAILED");
    CHECK(error_code("{badmatch,{error,emfile}}") == "FILE-DESCRIPTORS");
    CHECK(error_code("file descriptor limit alarm set.", "warning") == "FILE-DESCRIPTORS");
    CHECK(error_code("rabbit_sysmon_handler busy_dist_port <0.1.0>", "warning") == "LINK-SATURATED");
    CHECK(error_code(
              "Queue q in vhost / dropped 1/0/0 persistent messages and 0 transient messages after unclean shutdown",
              "warning") == "MESSAGES-LOST");
    CHECK(error_code(
              "Mirrored queue 'q' in vhost '/': Stopping all nodes on master shutdown since no synchronised mirror "
              "(replica) is available",
              "warning") == "MIRRORS-UNSYNCHRONISED");
    CHECK(error_code("Mirrored queue 'q' in vhost '/': Promoting mirror <a.1.2.3> to leader", "info") ==
          "MIRROR-PROMOTED");
    CHECK(
        error_code("operation basic.get caused a channel exception not_found: home node 'b@h' of durable queue 'q' in "
                   "vhost '/' is down or inaccessible") == "QUEUE-NOT-REPLICATED");
    CHECK(
        error_code("** Connection attempt from node 'rabbitmqcli-1-rabbit@h' rejected. Invalid challenge reply. **") ==
        "TOOL-COOKIE");
}

TEST_CASE("a port that is taken is told with its number and whether the node got on")
{
    Logs logs;
    logs.add("a@h", 1, "Failed to start Ranch listener {acceptor,{0,0,0,0},5672} for reason eaddrinuse", "error");
    CHECK_THAT(cause_of(logs).summary, Catch::Contains("a@h cannot listen on port 5672"));
    logs.add("a@h", 100, "Server startup complete; 4 plugins started.");
    CHECK_THAT(cause_of(logs).evidence.back(), Catch::EndsWith("12:01:40Z a@h: serves"));
}

TEST_CASE("a boot that failed for a known reason has that cause alone")
{
    Logs logs;
    logs.add("a@h", 1, "BOOT FAILED", "error").add("a@h", 1.1, "{{acceptor,{127,0,0,1},5672},eaddrinuse}", "error");
    CHECK(cause_of(logs).code == "PORT-TAKEN");
    logs.add("a@h", 500, "Error during startup: {error,something_else}", "error");
    CHECK(codes_of(logs.diagnose()) == Codes{"PORT-TAKEN", "BOOT-FAILED"});
    logs.add("b@h", 1, "BOOT FAILED", "error"); // the other's reason is not its own
    CHECK(codes_of(logs.diagnose()) == Codes{"PORT-TAKEN", "BOOT-FAILED", "BOOT-FAILED"});
}

TEST_CASE("a boot error keeps its innermost reason, however deep that is")
{
    auto const summary_of = [](std::string const& reason) {
        std::string term = "Error during startup: {error,";
        for (int depth = 0; depth < 9; ++depth) {
            term += "\n    {shutdown,{failed_to_start_child,some_sup,";
        }
        Logs logs;
        return cause_of(logs.add("a@h", 1, term + reason + ",\n[{m,f,2,[{file,\"m.erl\"}]},{error,other}]}}", "error")).summary;
    };
    CHECK(summary_of("{file_error,\n\"/data/names.dets\",\neacces}") == "a@h failed to boot: permission denied (eacces): /data/names.dets");
    CHECK(summary_of("{error,bad_luck}").ends_with("... {error,bad_luck}"));
}

TEST_CASE("a wrong cookie is told of the node that has it")
{
    Logs logs;
    for (auto const* const node : {"a@h", "c@h"}) {
        logs.add(node, 1, "** Connection attempt from node 'b@h' rejected. Invalid challenge reply. **", "error");
    }
    auto const cause = cause_of(logs);
    CHECK(cause.code == "COOKIE-MISMATCH");
    CHECK(cause.nodes == Codes{"a@h", "c@h", "b@h"});
    CHECK(cause.summary == "b@h has a different Erlang cookie from a@h, c@h, which refused it 2 times");
    // It refuses them, too.
    logs.add("b@h", 1, "** Connection attempt from node 'a@h' rejected. Invalid challenge reply. **", "error");
    CHECK(cause_of(logs).nodes == Codes{"a@h", "c@h", "b@h"});
}

TEST_CASE("a node that refuses two others has the wrong cookie itself")
{
    Logs logs;
    logs.add("b@h", 1, "** Connection attempt from node 'a@h' rejected. Invalid challenge reply. **", "error");
    CHECK(cause_of(logs).certainty == logs::Certainty::probable); // either may
    logs.add("b@h", 2, "** Connection attempt from node 'c@h' rejected. Invalid challenge reply. **", "error");
    CHECK(cause_of(logs).summary == "b@h has a different Erlang cookie from a@h, c@h");
    CHECK(cause_of(logs).certainty == logs::Certainty::certain);
}

TEST_CASE("waiting for peers is probable until the node gives up, and over when it serves")
{
    Logs logs;
    logs.add("a@h", 1, "Error while waiting for Mnesia tables: {timeout_waiting_for_tables,['b@h'],[t]}", "warning");
    CHECK(cause_of(logs).certainty == Certainty::probable);
    CHECK_THAT(cause_of(logs).remedy.text(),
               Catch::Contains("force_boot on a@h") &&
                   Catch::Contains("with Khepri, rabbitmqctl force_standalone_khepri_boot"));
    logs.add("a@h", 60, "Server startup complete; 4 plugins started.");
    CHECK_THAT(cause_of(logs).remedy.text(), Catch::StartsWith("no action: it is running again"));
    logs.add("a@h", 90, "Timeout contacting cluster nodes: ['b@h'].", "error");
    CHECK(cause_of(logs).certainty == Certainty::certain);
}

TEST_CASE("a removed node that comes back is told with its removal")
{
    Logs logs;
    logs.add("b@h", 1, "Removing node 'a@h' from cluster")
        .add("a@h", 60, "Node 'a@h' thinks it's clustered with node 'b@h', but 'b@h' disagrees", "error");
    auto const cause = cause_of(logs);
    CHECK(cause.nodes == Codes{"a@h"});
    CHECK_THAT(cause.remedy.text(),
               Catch::StartsWith("if b@h was reset, keep a@h") && Catch::Contains("rmqha failover recover a@h"));
    CHECK_THAT(cause.evidence.back(), Catch::Contains("a@h removed from the cluster"));
}

TEST_CASE("nodes that lost each other were parted by the network")
{
    Logs logs;
    logs.add("a@h", 100, "node b@h down: net_tick_timeout")
        .add("b@h", 101, "node a@h down: net_tick_timeout")
        .add("c@h", 102, "node b@h down: net_tick_timeout")
        .add("b@h", 103, "node c@h down: net_tick_timeout");
    auto const cause = cause_of(logs);
    CHECK(cause.code == "NETWORK-PARTITION");
    CHECK(cause.certainty == Certainty::probable);
    CHECK_THAT(cause.summary, Catch::EndsWith("a@h, c@h | b@h"));
    CHECK_THAT(cause.remedy.text(), Catch::StartsWith("check what disconnected the nodes"));

    logs.add("b@h", 150,
             "Mnesia(b@h): ** ERROR ** mnesia_event got {inconsistent_database, running_partitioned_network, a@h}",
             "error");
    CHECK_THAT(cause_of(logs).remedy.text(),
               Catch::Contains("restart the nodes of the side whose changes you can afford to lose, for example: "
                               "rmqha failover recover b@h"));
    logs.add("b@h", 151, "Autoheal: we were selected to restart; winner is a@h", "warning");
    CHECK_THAT(cause_of(logs).remedy.text(), Catch::StartsWith("check what disconnected the nodes"));
}

TEST_CASE("a partition that one log alone tells of is a cause as well")
{
    auto const cause = cause_of(Logs().add(
        "a@h", 1, "Mnesia(a@h): ** ERROR ** mnesia_event got {inconsistent_database, running_partitioned_network, b@h}",
        "error"));
    CHECK(cause.code == "NETWORK-PARTITION");
    CHECK(cause.nodes == Codes{"a@h", "b@h"});
}

TEST_CASE("a partition that is found at a start has nothing to do with the network")
{
    Logs logs;
    logs.add("a@h", 1,
             "Mnesia(a@h): ** ERROR ** mnesia_event got {inconsistent_database, starting_partitioned_network, b@h}",
             "error");
    CHECK(cause_of(logs).code == "STARTED-APART");
    logs.add("a@h", 2,
             "Mnesia(a@h): ** ERROR ** mnesia_event got {inconsistent_database, running_partitioned_network, b@h}",
             "error");
    CHECK(cause_of(logs).code == "NETWORK-PARTITION");
}

TEST_CASE("a partition that no group of nodes explains was partial")
{
    Logs logs;
    logs.add("a@h", 100, "node b@h down: net_tick_timeout")
        .add("b@h", 101, "node a@h down: net_tick_timeout")
        .add("c@h", 102, "node d@h down: net_tick_timeout")
        .add("d@h", 103, "node c@h down: net_tick_timeout");
    CHECK(cause_of(logs).code == "PARTIAL-PARTITION");
}

TEST_CASE("a node that stood still parts nothing but itself")
{
    Logs logs;
    logs.add("a@h", 100, "node b@h down: net_tick_timeout")
        .add("c@h", 100, "node b@h down: net_tick_timeout")
        .add("b@h", 130, "node a@h down: connection_closed")
        .add("b@h", 130, "node c@h down: connection_closed")
        .add("b@h", 131,
             "Mnesia(b@h): ** ERROR ** mnesia_event got {inconsistent_database, running_partitioned_network, a@h}",
             "error");
    auto const cause = cause_of(logs);
    CHECK(cause.code == "NODE-HUNG");
    CHECK(cause.nodes == Codes{"b@h"});
    CHECK_THAT(cause.summary, Catch::StartsWith("b@h froze for at least 30.0s"));
    CHECK_THAT(cause.evidence.back(), Catch::Contains("partitioned from a@h"));
}

TEST_CASE("a node that died is told with its deaths, and with memory if that was short")
{
    Logs logs;
    logs.add("b@h", 10, "Server startup complete; 4 plugins started.")
        .add("a@h", 100, "node b@h down: connection_closed")
        .add("b@h", 200, "Logging: configured log handlers are now ACTIVE", "notice");
    auto const cause = cause_of(logs);
    CHECK(cause.code == "NODE-DIED");
    CHECK(cause.certainty == Certainty::certain);
    CHECK(cause.evidence.front() == "2026-01-31 12:00:10Z b@h: last message; logging resumed 3m10s later");
    CHECK_THAT(cause.remedy.text(), !Catch::Contains("memory alarm"));
    logs.add("a@h", 101, "memory resource limit alarm set on node b@h.", "warning");
    CHECK_THAT(logs.diagnose().causes.front().remedy.text(), Catch::Contains("it had a memory alarm"));
}

TEST_CASE("a node whose log ends when it was lost died or hangs; one without a log is merely lost")
{
    Logs logs;
    logs.add("a@h", 100, "node b@h down: connection_closed").add("a@h", 900, "node c@h up");
    auto const alone = cause_of(logs);
    CHECK(alone.code == "NODE-LOST");
    CHECK(alone.certainty == Certainty::possible);
    CHECK_THAT(alone.summary, Catch::Contains("its process ended, or the connection was cut"));
    CHECK_THAT(alone.remedy.text(), Catch::Contains("with the log of b@h as well"));
    CHECK(cause_of(Logs(logs).raw("b@h", "no log of RabbitMQ\n")).remedy == alone.remedy);
    logs.add("b@h", 99, "node a@h up");
    CHECK(cause_of(logs).code == "NODE-SILENT");
    CHECK_THAT(cause_of(Logs().add("a@h", 1, "node b@h down: net_tick_timeout")).summary,
               Catch::Contains("it stopped responding"));
    CHECK_THAT(cause_of(Logs().add("a@h", 1, "rabbit on node b@h down")).summary, Catch::Contains("stop_app"));
}

TEST_CASE("a node that was stopped in order is told as that")
{
    Logs logs;
    logs.add("b@h", 99, "RabbitMQ is asked to stop...").add("a@h", 100, "node b@h down: connection_closed");
    CHECK(cause_of(logs).code == "NODE-STOPPED");
}

TEST_CASE("a new pod has not died, even if a stream's replica logs before its boot")
{
    Logs logs;
    logs.add("a@h", 100, "node b@h down: connection_closed").add("a@h", 900, "node b@h up");
    logs.add("b@h", 110, "events_1 [osiris_replica:handle_continue/2] osiris replica starting in epoch 2")
        .add("b@h", 116, "Logging: configured log handlers are now ACTIVE", "notice")
        .add("b@h", 118, " Starting RabbitMQ 4.3.6 on Erlang 27.3 [jit]")
        .add("b@h", 121, "Server startup complete; 5 plugins started.");
    CHECK(codes_of(logs.diagnose()) == Codes{"NODE-LOST"});
    CHECK(codes_of(logs.in_containers().diagnose()) == Codes{"CONTAINER-REPLACED"});
}

TEST_CASE("a node that pauses because others are gone is told besides what became of them")
{
    Logs logs;
    logs.add("a@h", 100, "node b@h down: connection_closed")
        .add("a@h", 100, "node c@h down: connection_closed")
        .add("a@h", 100.1, "Cluster minority/secondary status detected - awaiting recovery", "warning");
    CHECK(codes_of(logs.diagnose()) == Codes{"NODE-LOST", "NODE-LOST", "MINORITY-PAUSED"});
    // Cut off by the network it paused because of that.
    logs.add("b@h", 101, "node a@h down: net_tick_timeout").add("c@h", 101, "node a@h down: net_tick_timeout");
    CHECK(codes_of(logs.diagnose()) == Codes{"NETWORK-PARTITION"});
}

TEST_CASE("alarms are told from set to cleared")
{
    Logs logs;
    logs.add("a@h", 1, "vm_memory_high_watermark set. Memory used:148836352 allowed:2527651")
        .add("a@h", 1.1, "memory resource limit alarm set on node a@h.", "warning")
        .add("b@h", 1.2, "memory resource limit alarm set on node a@h.", "warning");
    auto const cause = cause_of(logs);
    CHECK(cause.code == "MEMORY-ALARM");
    CHECK(cause.nodes == Codes{"a@h"});
    CHECK_THAT(cause.summary, Catch::EndsWith("and still were when the logs end"));
    CHECK_THAT(cause.evidence.back(), Catch::EndsWith("memory used 141.9 MiB, allowed 2.4 MiB"));
    logs.add("a@h", 61.1, "memory resource limit alarm cleared on node a@h", "warning");
    CHECK_THAT(cause_of(logs).summary, Catch::EndsWith("until 2026-01-31 12:01:01Z (1m after the first alarm)"));
    CHECK(cause_of(Logs().add("a@h", 1, "disk resource limit alarm set on node a@h.", "warning")).code == "DISK-ALARM");
}

TEST_CASE("elections count when nothing else explains them")
{
    Logs logs;
    for (int i = 0; i < 10; ++i) {
        logs.add("a@h", 1000 + i, "queue 'q' in vhost '/': candidate -> leader in term: 2 machine version: 5",
                 "notice");
    }
    CHECK(cause_of(logs).code == "ELECTIONS");
    logs.add("a@h", 1011, "node b@h down: connection_closed");
    CHECK(cause_of(logs).code == "NODE-LOST");
}

TEST_CASE("missed heartbeats of many hosts at once are a storm, of one a client's own")
{
    auto const* const missed = "missed heartbeats from client, timeout: 60s";
    auto const storm = cause_of(clients(missed, 10, 3));
    CHECK(storm.code == "HEARTBEAT-STORM");
    CHECK_THAT(storm.summary, Catch::StartsWith("heartbeats of 3 client hosts stopped at the same time, 10 times"));
    CHECK(cause_of(clients(missed, 9, 3)).code == "HEARTBEATS-MISSED");
    CHECK(cause_of(clients(missed, 10, 2)).code == "HEARTBEATS-MISSED");
    CHECK_THAT(cause_of(clients(missed, 1, 1)).summary, Catch::StartsWith("1 client host sent nothing"));
    // With a node lost, that explains it.
    CHECK(cause_of(clients(missed, 10, 3).add("a@h", 20, "node b@h down: connection_closed")).code == "NODE-LOST");
}

TEST_CASE("clients that vanish, do not log in or may not are a cause from ten on")
{
    for (auto const& [reason, code] :
         {std::pair("client unexpectedly closed TCP connection", "CLIENTS-VANISH"),
          std::pair("{handshake_timeout,handshake}", "HANDSHAKES-UNFINISHED"),
          std::pair("PLAIN login refused: user 'x' - invalid credentials", "LOGINS-REFUSED")}) {
        INFO(reason);
        CHECK(cause_of(clients(reason, 10, 3)).code == code);
        CHECK(codes_of(clients(reason, 9, 3).diagnose()).empty());
        CHECK_FALSE(clients(reason, 9, 3).diagnose().incident());
    }
}

TEST_CASE("what is nearer the root comes first")
{
    Logs logs;
    logs.add("a@h", 1, "Mirrored queue 'q' in vhost '/': Promoting mirror <a.1.2.3> to leader")
        .add("a@h", 2, "memory resource limit alarm set on node a@h.", "warning")
        .add("a@h", 3, "node b@h down: connection_closed")
        .add("c@h", 4, "{error,enospc}", "error");
    CHECK(codes_of(logs.diagnose()) == Codes{"DISK-FULL", "NODE-LOST", "MEMORY-ALARM", "MIRROR-PROMOTED"});
}

TEST_CASE("a node that an upgrade keeps from starting is told what it lacks")
{
    Logs logs;
    for (auto const* const flag : {"stream_queue", "mqtt_v5"}) {
        logs.add("a@h", 1,
                 "Feature flags: `" + std::string(flag) +
                     "`: required feature flag not enabled! It must be enabled "
                     "before upgrading RabbitMQ.",
                 "error");
    }
    logs.add("a@h", 2, "BOOT FAILED", "error")
        .add("a@h", 2, "Error during startup: {error,failed_to_initialize_feature_flags_registry}", "error");
    auto const cause = cause_of(logs);
    CHECK(cause.code == "FEATURE-FLAG-MISSING");
    CHECK_THAT(cause.summary, Catch::EndsWith("mqtt_v5, stream_queue"));
    CHECK_THAT(cause.remedy.text(), Catch::Contains("rmqha cluster enable-flags"));
}

TEST_CASE("a plugin that a node starts without is named, with the reason")
{
    Logs logs;
    logs.add("a@h", 1,
             "Failed to enable some plugins: \n    rabbitmq_top:\n        Missing dependencies: [amqp_client]",
             "warning");
    auto const cause = cause_of(logs);
    CHECK(cause.code == "PLUGIN-SKIPPED");
    CHECK_THAT(cause.summary, Catch::EndsWith("started without rabbitmq_top: Missing dependencies: [amqp_client]"));
}

TEST_CASE("a container that comes back under another host name has lost sight of its data")
{
    Logs logs;
    auto const boot = [&](double second, std::string const& name, bool anew) {
        logs.add("mq", second, "Logging: configured log handlers are now ACTIVE", "notice")
            .add("mq", second + 1, " Starting RabbitMQ 3.13.7 on Erlang 26")
            .add("mq", second + 1, " node           : " + name);
        if (anew) {
            logs.add("mq", second + 2, "Node database directory at /data is empty. Assuming we need to join");
        }
        logs.add("mq", second + 9, "RabbitMQ is asked to stop...");
    };
    boot(1, "rabbit@one", true);
    CHECK(logs.diagnose().causes.empty());
    boot(20, "rabbit@two", false);
    CHECK(logs.diagnose().causes.empty()); // somebody kept the folder
    boot(300, "rabbit@three", true);
    auto const cause = cause_of(logs);
    CHECK(cause.code == "NODE-RENAMED");
    CHECK(cause.nodes == std::vector<std::string>{"rabbit@three"});
    CHECK_THAT(cause.remedy.text(), Catch::Contains("its old name, two,"));
}

TEST_CASE("consumers that hold messages for too long are told of by queue")
{
    Logs logs;
    logs.add("a@h", 1, " Starting RabbitMQ 3.13.7 on Erlang 26");
    for (int i = 0; i < 3; ++i) {
        logs.add("a@h", 200 + i,
                 "Consumer 'c' on channel 1 and queue 'slow' in vhost '/' has timed out waiting for a consumer "
                 "acknowledgement of a delivery with delivery tag = 1. Timeout used: 1800000 ms.",
                 "warning");
    }
    auto const cause = cause_of(logs);
    CHECK(cause.code == "CONSUMER-TIMEOUT");
    CHECK_THAT(cause.summary,
               Catch::StartsWith("consumers of 1 queue did not acknowledge messages within 30m, 3 times"));
    CHECK_THAT(cause.remedy.text(), Catch::Contains("consumer-timeout in a policy"));
}

TEST_CASE("remedies are those of the release that runs")
{
    auto const forced = [](char const* release) {
        return cause_of(Logs()
                            .add("a@h", 1, std::string(" Starting RabbitMQ ") + release + " on Erlang 27")
                            .add("a@h", 90, "Timeout contacting cluster nodes: [b@h].", "error"))
            .remedy.text();
    };
    CHECK_THAT(forced("3.13.7"), Catch::EndsWith("rabbitmqctl force_boot on a@h"));
    CHECK_THAT(forced("4.0.5"), Catch::Contains("force_boot") && Catch::Contains("force_standalone_khepri_boot"));
    CHECK_THAT(forced("4.3.6"), !Catch::Contains("force_boot on") && Catch::Contains("force_standalone_khepri_boot"));
}

TEST_CASE("a node that waits for a cluster it was removed from is told so")
{
    auto const cause = cause_of(Logs()
                                    .add("a@h", 1, " Starting RabbitMQ 4.3.6 on Erlang 27")
                                    .add("a@h", 10, "Will remove all queues from node b@h. The node is likely being")
                                    .add("b@h", 20, "Logging: configured log handlers are now ACTIVE", "notice")
                                    .add("a@h", 200, "accepting AMQP connection"));
    CHECK(cause.code == "CLUSTER-DISAGREES");
    CHECK_THAT(cause.remedy.text(), Catch::Contains("rmqha failover recover b@h"));
}

TEST_CASE("a node that disagrees with its old peer is not told to join itself")
{
    auto const cause =
        cause_of(Logs().add("b@h", 1, "Node 'a@h' thinks it's clustered with node 'b@h', but 'b@h' disagrees", "error"));
    CHECK(cause.summary == "b@h has started without its data, while its cluster still counts it");
}

TEST_CASE("a metadata store without a majority is no riddle")
{
    CHECK(error_code("Could not declare queue 'q' in vhost '/' because the metadata store operation timed out") ==
          "METADATA-NO-MAJORITY");
}

TEST_CASE("a refusal for a reason that no rule knows is shown with its user, but one probe for a queue is none")
{
    auto const refused = [](std::string const& reason) {
        return Logs().raw("a@h", test::log_line(1, "error", "Channel error on connection <0.1.0> (10.0.0.5:4711 -> 10.0.0.1:5672, vhost: '/', user: 'shop'), channel 1:") +
                                     test::log_line(1, "error", "operation queue.declare caused a channel exception " + reason));
    };
    auto const cause = cause_of(refused("not_allowed: never seen before"));
    CHECK(cause.code == "CLIENTS-REFUSED");
    CHECK_THAT(cause.evidence.at(0), Catch::Contains("never seen before") && Catch::Contains("user \"shop\" on 10.0.0.5"));
    CHECK_THAT(cause_of(refused("access to vhost '/' refused for user 'shop': vhost '/' is down")).summary,
               Catch::Contains("a vhost is down"));
    CHECK_FALSE(refused("not_found: no queue 'q' in vhost '/'").diagnose().incident());
}

TEST_CASE("errors that no rule knows are grouped by their text")
{
    auto const diagnosis =
        Logs().add("a@h", 1, "widget 17 is jammed", "error").add("a@h", 2, "widget 18 is jammed", "error").diagnose();
    REQUIRE(diagnosis.errors.size() == 1);
    CHECK(diagnosis.errors.front().times == 2);
}

TEST_CASE("a cookie file that others may read is named with its remedy")
{
    auto const cause = cause_of(
        Logs().add("a@h", 1, "Cookie file /var/lib/rabbitmq/.erlang.cookie must be accessible by owner only", "error"));
    CHECK(cause.code == "COOKIE-PERMISSIONS");
    CHECK_THAT(cause.remedy.text(), Catch::StartsWith("chmod 400 /var/lib/rabbitmq/.erlang.cookie"));
}

TEST_CASE("the first start of a node that logs with Lager is no death")
{
    auto const* const installed = "Lager installed handler error_logger_lager_h into error_logger";
    for (auto const* const first : {installed, "Log file opened with Lager"}) {
        Logs logs;
        logs.add("a@h", 1, first).add("a@h", 2, "Log file opened with Lager").add("a@h", 3, "WAL: recovering []");
        logs.add("a@h", 4, " Starting RabbitMQ 3.8.2 on Erlang 22.2.7").add("a@h", 5, "Server startup complete");
        CHECK(logs.diagnose().causes.empty());
        logs.add("a@h", 100, "Log file opened with Lager").add("a@h", 104, " Starting RabbitMQ 3.8.2 on Erlang 22.2.7");
        CHECK(logs.add("a@h", 105, "Server startup complete").diagnose().causes.at(0).code == "NODE-DIED");
    }
}

TEST_CASE("feature flags that are listed before the first boot are no sign of a death")
{
    Logs logs;
    auto const boot = [&](int at) {
        logs.add("a@h", at, "Feature flags: list of feature flags found:");
        logs.add("a@h", at + 1, "Feature flags:   [ ] quorum_queue");
        logs.add("a@h", at + 3, "Application syslog exited with reason: stopped", "notice");
        logs.add("a@h", at + 4, "Logging: configured log handlers are now ACTIVE", "notice");
        logs.add("a@h", at + 5, " Starting RabbitMQ 3.10.8 on Erlang 25.2.3");
        return logs.add("a@h", at + 6, "Server startup complete").diagnose().causes;
    };
    CHECK(boot(1).empty());
    CHECK(boot(100).at(0).code == "NODE-DIED");
}

TEST_CASE("a failed boot names the setting that stopped it")
{
    auto const cause = cause_of(Logs()
                                    .add("a@h", 1, "  - Conf file attempted to set unknown variable: a.b", "error")
                                    .add("a@h", 1.1, "  - c.file invalid, file does not exist", "error")
                                    .add("a@h", 2, "Error during startup: {error,failed_to_prepare}", "error"));
    CHECK(cause.code == "BOOT-FAILED");
    CHECK(cause.summary == "a@h does not start with the setting a.b, c.file");
}

TEST_CASE("refused logins are put down to imported definitions after a first start, but not after a restart")
{
    for (bool const restarts : {false, true}) {
        Logs logs;
        if (restarts) {
            logs.add("a@h", 1, "Successfully stopped RabbitMQ and its dependencies");
        }
        logs.add("a@h", 2, " Starting RabbitMQ 4.2.5 on Erlang 27");
        logs.add("a@h", 3, "Will not seed default virtual host and user: have definitions to load...");
        for (int second = 10; second < 20; ++second) {
            logs.add("a@h", second, "PLAIN login refused: user 'admin' - invalid credentials", "error");
        }
        CHECK((logs.diagnose().causes.back().remedy.text().find("definitions") == std::string::npos) == restarts);
    }
}
