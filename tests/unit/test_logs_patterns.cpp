#include "logs/scanner.hpp"

#include "base/file.hpp"
#include "support/catch.hpp"
#include "support/log_samples.hpp"
#include "support/recorded.hpp"

#include <random>
#include <regex>
#include <set>

using namespace rmqha;
using logs::Kind;

namespace {

std::vector<logs::Event> events_in(std::string const& log)
{
    std::vector<logs::Event> found;
    logs::Scanner scanner([&found](logs::Entry const& entry) {
        for (auto& event : logs::events_of(entry)) {
            found.push_back(std::move(event));
        }
    });
    scanner.take(log);
    scanner.end();
    return found;
}

/// Lines of one message, as from 3.9 on.
std::string message(std::string const& level, std::string const& lines)
{
    std::string log;
    for (std::size_t at = 0; at <= lines.size();) { // the last one too, when it is empty
        auto const end = std::min(lines.find('\n', at), lines.size());
        log += test::log_line(1, level, lines.substr(at, end - at));
        at = end + 1;
    }
    return log;
}

struct Sample {
    char const* level;
    char const* text;
    Kind kind;
    char const* subject;
    char const* detail;
};

constexpr auto* k_queue = R"(queue "q 1" in vhost "/")";

std::vector<Sample> const k_samples{
    {"info", "node 'r1-5772@localhost' up", Kind::node_up, "r1-5772@localhost", ""},
    {"info", "node r1@rmqp1 up", Kind::node_up, "r1@rmqp1", ""},
    {"info", "node r1@rmqp1 down: net_tick_timeout", Kind::node_down, "r1@rmqp1", "net_tick_timeout"},
    {"info", "node 'rabbit@a.b' down: connection_closed", Kind::node_down, "rabbit@a.b", "connection_closed"},
    {"info", "rabbit on node 'r1-5772@localhost' up", Kind::rabbit_up, "r1-5772@localhost", ""},
    {"info", "rabbit on node r1@rmqp1 down", Kind::rabbit_down, "r1@rmqp1", ""},
    {"error", "** Node r1@rmqp1 not responding **\n** Removing (timedout) connection **", Kind::node_silent, "r1@rmqp1",
     ""},
    {"error", "Mnesia('a@h'): ** ERROR ** mnesia_event got {inconsistent_database, running_partitioned_network, 'b@h'}",
     Kind::partition, "b@h", ""},
    {"error", "Mnesia(a@h): ** ERROR ** mnesia_event got {inconsistent_database, starting_partitioned_network, b@h}",
     Kind::partition_at_start, "b@h", ""},
    {"error",
     "Partial partition detected:\n * We saw DOWN from b@h\n * We can still see c@h which can see b@h\n"
     "We will therefore intentionally disconnect from c@h",
     Kind::partial_partition, "b@h", "cannot be reached from here, but is still seen by c@h"},
    {"error", "Partial partition disconnect from c@h", Kind::partial_partition, "c@h", "asked to be disconnected"},
    {"warning", "Received a 'DOWN' message from b@h but still can communicate with it ", Kind::partial_partition, "b@h",
     "cannot be reached from another node, but is still seen here"},
    {"warning", "'global' at node a@h requested disconnect from node b@h in order to prevent overlapping partitions",
     Kind::link_cut, "b@h", ""},
    {"warning", "'global' at node 'a@h' disconnected node 'b@h' in order to prevent overlapping partitions",
     Kind::link_cut, "b@h", ""},
    {"warning", "Cluster minority/secondary status detected - awaiting recovery", Kind::minority_pause, "", ""},
    {"info", "Autoheal decision\n  * Partitions: [[c@h,a@h],[b@h]]\n  * Winner:     c@h\n  * Losers:     [b@h,d@h]",
     Kind::heal_decision, "", "restart b@h, d@h, winner c@h"},
    {"warning", "Autoheal: we were selected to restart; winner is c@h", Kind::heal_restart, "", "c@h"},
    {"info", "Autoheal finished according to winner c@h", Kind::heal_end, "", ""},
    {"info", "Autoheal: aborting - [b@h] down", Kind::heal_abort, "", "[b@h] down"},
    {"info", "Autoheal request denied: Local nodes down: [b@h]", Kind::heal_abort, "", "Local nodes down: [b@h]"},
    {"error", "** Connection attempt from node 'b@h' rejected. Invalid challenge reply. **\n", Kind::cookie_refused,
     "b@h", ""},
    {"error", "** Connection attempt from disallowed node 'b@h' ** ", Kind::cookie_refused, "b@h", ""},
    {"error", "** Connection attempt from node 'r4-7772-1682-24668@h' rejected. Invalid challenge reply. **",
     Kind::cookie_refused, "r4-7772@h", ""},
    {"error", "** Connection attempt from node 'r4-7772@h' rejected. Invalid challenge reply. **", Kind::cookie_refused,
     "r4-7772@h", ""},
    {"error", "** Connection attempt from node '1-2@h' rejected. Invalid challenge reply. **", Kind::cookie_refused,
     "1-2@h", ""},
    {"error", "** Connection attempt from node 'rabbitmqcli-102-rabbit@h' rejected. Invalid challenge reply. **",
     Kind::tool_refused, "h", ""},
    {"info", "Removing node 'a@h' from cluster", Kind::node_removed, "a@h", ""},
    {"info", "Will remove all queues from node b@h. The node is likely being removed from the cluster.",
     Kind::node_removed, "b@h", ""},
    {"info", "Resetting Rabbit", Kind::node_reset, "", ""},
    {"info", "Resetting Rabbit forcefully", Kind::node_reset, "", ""},
    {"info", "DB: resetting node (using Mnesia)", Kind::node_reset, "", ""},
    {"warning", "This node is being put into maintenance (drain) mode", Kind::node_drained, "", ""},
    {"info", "This node is being revived from maintenance (drain) mode", Kind::node_revived, "", ""},
    {"warning", "rabbit_sysmon_handler busy_dist_port <0.28671.16> [{name,rabbit}] {#Port<0.63457>,unknown}",
     Kind::link_busy, "", ""},
    {"info", " node           : rabbit@a", Kind::identity, "rabbit@a", ""},
    {"notice", "Logging: configured log handlers are now ACTIVE", Kind::boot, "", ""},
    {"info", "ra: starting system coordination", Kind::raft_start, "", ""},
    {"error",
     "closing AMQP connection <0.202307.0> (127.0.0.1:39514 -> 127.0.0.1:23001):\nfailed to negotiate connection "
     "parameters: negotiated frame_max = 4096 is lower than the minimum allowed value (8192)",
     Kind::negotiation_refused, "127.0.0.1", "frame_max = 4096 is lower than the minimum allowed value (8192)"},
    {"notice", "Application syslog exited with reason: stopped", Kind::boot, "", "early"},
    {"notice", "Logging: switching to configured handler(s); following messages may not be visible in this log output",
     Kind::boot, "", "early"},
    {"warning", "Overriding Erlang cookie using the value set in the environment", Kind::boot, "", "early"},
    {"debug", "Lager installed handler error_logger_lager_h into error_logger", Kind::boot, "", ""},
    {"info", " Starting RabbitMQ 3.10.8 on Erlang 25.2.3 [jit]", Kind::start, "", "3.10.8"},
    {"info", "Server startup complete; 4 plugins started.\n * rabbitmq_prometheus", Kind::ready, "", ""},
    {"info", "RabbitMQ is asked to stop...", Kind::stop_asked, "", ""},
    {"notice", "SIGTERM received - shutting down", Kind::stop_asked, "", " (SIGTERM)"},
    {"info", "Successfully stopped RabbitMQ and its dependencies", Kind::stopped, "", ""},
    {"error", "Exception during startup:\n\nthrow:{error,whatever}\n\n    rabbit:start/2, line 831", Kind::boot_failed,
     "", "throw:{error,whatever} rabbit:start/2, line 831"},
    {"notice", "Application rabbit exited with reason: {{badmatch,x},{rabbit,start,[normal,[]]}}", Kind::boot_failed,
     "", "{{badmatch,x},{rabbit,start,[normal,[]]}}"},
    {"error",
     "Feature flags: `stream_queue`: required feature flag not enabled! It must be enabled before upgrading RabbitMQ.",
     Kind::flag_missing, "stream_queue", ""},
    {"warning", "Failed to enable some plugins: \n    rabbitmq_top:\n        Missing dependencies: [amqp_client]",
     Kind::plugin_skipped, "rabbitmq_top", "Missing dependencies: [amqp_client]"},
    {"info",
     "Node database directory at /var/lib/a@h is empty. Assuming we need to join an existing cluster or initialise "
     "from "
     "scratch...",
     Kind::database_new, "", ""},
    {"info", "DB: virgin node -> run peer discovery", Kind::database_new, "", ""},
    {"error",
     " ** FATAL ** mnesia_tm crashed: {{\"Cannot read schema\",\n   \"/var/lib/schema.DAT\",\n   {error,\n    "
     "{not_a_dets_file,\n     \"/var/lib/schema.DAT\"}}},",
     Kind::database_corrupt, "", "not_a_dets_file (/var/lib/schema.DAT)"},
    {"error", "    reason: {unknown_wal_file_format,<<1,2>>,40}\n    #{dir =>\n   \"/var/lib/quorum\"}",
     Kind::database_corrupt, "", "unknown_wal_file_format (/var/lib/quorum)"},
    {"error", "    reason: wal_checksum_validation_failure", Kind::database_corrupt, "",
     "wal_checksum_validation_failure"},
    {"error", "{error,{schema_integrity_check_failed,[{table_missing,x}]}}", Kind::database_corrupt, "",
     "schema_integrity_check_failed"},
    {"error", "  {cannot_read_file,\"/var/lib/cluster_nodes.config\",{1,erl_parse,x}}", Kind::database_corrupt, "",
     "cannot_read_file (/var/lib/cluster_nodes.config)"},
    {"error", "  {cannot_read_file,\"/var/lib/cluster_nodes.config\",eacces}", Kind::boot_failed, "",
     "cannot_read_file (/var/lib/cluster_nodes.config), eacces"},
    {"error", "Error during startup: {error,no_such_thing}", Kind::boot_failed, "", "{error,no_such_thing}"},
    {"error", "Node 'a@h' thinks it's clustered with node 'b@h', but 'b@h' disagrees", Kind::cluster_disagrees, "b@h",
     ""},
    {"warning",
     "Error while waiting for Mnesia tables: {timeout_waiting_for_tables,\n    ['a@h',\n     'b@h'],\n [rabbit_queue]}",
     Kind::peers_awaited, "", ": a@h, b@h"},
    {"info", "Waiting for Khepri leader for 30000 ms, 8 retries left", Kind::peers_awaited, "",
     " (Khepri has no leader)"},
    {"error", "Timeout contacting cluster nodes: ['b@h'].\n\nBACKGROUND", Kind::peers_timeout, "", ": b@h"},
    {"error", "  exception exit: timeout_waiting_for_leader", Kind::peers_timeout, "", " (Khepri has no leader)"},
    {"error", "ERROR: could not bind to distribution port 25672, it is in use by another node: rabbit@h",
     Kind::port_taken, "25672", ""},
    {"error", "ERROR: could not bind to distribution port 25672 on host h. It could be in use by another process",
     Kind::port_taken, "25672", ""},
    {"error",
     "Failed to start Ranch listener {acceptor,{0,0,0,0,0,0,0,0},5672} in ranch_tcp:listen(#{}) for reason eaddrinuse "
     "(address already in use)",
     Kind::port_taken, "5672", ""},
    {"error", "  {listen_error,x,eaddrinuse},[{port,15672}]", Kind::port_taken, "15672", ""},
    {"error", "ERROR: node with name \"rabbit\" is already running on host \"h\"", Kind::name_taken, "rabbit", ""},
    {"error", "ERROR: epmd error for host h1: nxdomain (non-existing domain)", Kind::name_unknown, "h1",
     "nxdomain (non-existing domain)"},
    {"warning", "Queue q1 in vhost / dropped 3/1/0 persistent messages and 2 transient messages after unclean shutdown",
     Kind::messages_dropped, "queue q1 in vhost /", "3/1/0 persistent messages and 2 transient messages"},
    {"warning", "memory resource limit alarm set on node 'a@h'.\n\n***", Kind::memory_alarm, "a@h", ""},
    {"warning", "memory resource limit alarm cleared on node 'a@h'", Kind::memory_cleared, "a@h", ""},
    {"info", "vm_memory_high_watermark set. Memory used:148836352 allowed:2527651", Kind::memory_used, "",
     "141.9 MiB, allowed 2.4 MiB"},
    {"warning", "disk resource limit alarm set on node a@h.", Kind::disk_alarm, "a@h", ""},
    {"warning", "disk resource limit alarm cleared on node a@h", Kind::disk_cleared, "a@h", ""},
    {"info", "Free disk space is insufficient. Free bytes: 36388864. Limit: 50000000", Kind::disk_free, "",
     "34.7 MiB, limit 47.7 MiB"},
    {"error", "  {error,enospc}", Kind::disk_full, "", ""},
    {"warning", "file descriptor limit alarm set.\n\n***", Kind::files_alarm, "", ""},
    {"warning", "file descriptor limit alarm cleared", Kind::files_cleared, "", ""},
    {"error", "  {badmatch,{error,emfile}}", Kind::files_out, "", ""},
    {"error", "  {badmatch,{error,enfile}}", Kind::files_out, "", ""},
    {"notice", "queue 'q 1' in vhost '/': candidate -> leader in term: 2 machine version: 2", Kind::queue_elected,
     k_queue, ""},
    {"notice", "rabbit_stream_coordinator: candidate -> leader in term: 1 machine version: 2",
     Kind::coordinator_elected, "", ""},
    {"notice", "RabbitMQ metadata store: candidate -> leader in term: 1 machine version: 1", Kind::store_elected, "",
     ""},
    {"info", "Mirrored queue 'q 1' in vhost '/': Promoting mirror <r3@h.1795.10.0> to leader", Kind::mirror_promoted,
     k_queue, ""},
    {"info", "Mirrored queue 'q 1' in vhost '/': Promoting slave <r3@h.3.1795.0> to master", Kind::mirror_promoted,
     k_queue, ""},
    {"warning",
     "Mirrored queue 'q 1' in vhost '/': Stopping all nodes on master shutdown since no synchronised mirror (replica) "
     "is "
     "available",
     Kind::mirrors_stopped, k_queue, ""},
    {"error",
     "operation basic.get caused a channel exception not_found: home node 'a@h' of durable queue 'q 1' in vhost '/' is "
     "down or inaccessible",
     Kind::queue_unreachable, k_queue, ""},
    {"error",
     "operation queue.declare caused a channel exception not_found: queue 'q 1' in vhost '/' process is stopped by "
     "supervisor",
     Kind::queue_unreachable, k_queue, ""},
    {"error",
     " operation queue.declare caused a connection exception internal_error: \"Could not declare quorum queue 'q 1' in "
     "vhost '/' on node 'a@h' because the metadata store operation timed out\"",
     Kind::store_stuck, "", ""},
    {"warning",
     "Consumer amq.ctag-1 on channel 1 has timed out waiting for delivery acknowledgement. Timeout used: 1800000 ms. "
     "This timeout value can be configured",
     Kind::consumer_timeout, "a queue, by consumer amq.ctag-1", "30m"},
    {"warning",
     "Consumer 'c' on channel 1 and queue 'q 1' in vhost '/' has timed out waiting for a consumer acknowledgement of a "
     "delivery with\n                 message id of 1. Timeout used: 20000 ms. This timeout value",
     Kind::consumer_timeout, k_queue, "20.0s"},
    {"warning",
     "closing AMQP connection <0.899.0> (10.1.2.3:39798 -> 127.0.0.1:5772 - x (1.2.3.4:5 -> y), vhost: '/', user: "
     "'guest'):\nclient unexpectedly closed TCP connection",
     Kind::client_vanished, "10.1.2.3", ""},
    {"error",
     "closing AMQP connection <0.899.0> ([::1]:39798 -> [::1]:5772, duration: '1M, 4s'):\nmissed heartbeats from "
     "client, timeout: 60s",
     Kind::heartbeat_missed, "[::1]", ""},
    {"error", "closing AMQP connection <0.1.0> (10.1.2.3:45616 -> 127.0.0.1:5772):\n{writer,send_failed,timeout}",
     Kind::send_timeout, "10.1.2.3", ""},
    {"error", "closing AMQP connection <0.1.0> (10.1.2.3:45616 -> 127.0.0.1:5772):\n{handshake_timeout,handshake}",
     Kind::handshake_timeout, "10.1.2.3", ""},
    {"error",
     "Error on AMQP connection <0.1.0> (10.1.2.3:34066 -> 127.0.0.1:5772, state: starting):\nPLAIN login refused: user "
     "'guest' - invalid credentials",
     Kind::login_refused, "user \"guest\"", "PLAIN login refused: user 'guest' - invalid credentials"},
    {"error",
     "Channel error on connection <0.1.0> (10.0.0.5:4711 -> 10.0.0.1:5672, vhost: '/', user: 'shop'), channel 1:\n"
     "operation basic.consume caused a channel exception not_found: no queue 'q' in vhost '/'",
     Kind::client_refused, "", "basic.consume not_found: no queue 'q' in vhost '/'"},
    {"error", "MQTT connection failed: access refused for user 'till':user 'till' - invalid credentials",
     Kind::login_refused, "user \"till\"",
     "MQTT connection failed: access refused for user 'till':user 'till' - invalid credentials"},
    {"warning", "STOMP login failed for user 'till': authentication failed", Kind::login_refused, "user \"till\"",
     "STOMP login failed for user 'till': authentication failed"},
    {"warning", "user 'till' - invalid credentials", Kind::login_refused, "user \"till\"",
     "user 'till' - invalid credentials"},
    {"error",
     "closing AMQP connection <0.1.0> (10.0.0.5:4711 -> 10.0.0.1:5672, duration: '6s'):\n"
     "{handshake_error,waiting_sasl_init,\n  {'v1_0.error',{symbol,<<\"amqp:unauthorized-access\">>},\n"
     "    {utf8,<<\"PLAIN login refused: user 'till' - invalid credentials\">>},\n    undefined}}",
     Kind::login_refused, "user \"till\"", "PLAIN login refused: user 'till' - invalid credentials"},
    {"warning",
     "refusing link 'one': {'v1_0.error',\n  {symbol,\n   <<\"amqp:not-found\">>},\n  {utf8,\n"
     "   <<\"no queue 'q' in vhost '/'\">>},\n  undefined}",
     Kind::client_refused, "", "AMQP 1.0 not_found: no queue 'q' in vhost '/'"},
    {"error", "  - Conf file attempted to set unknown variable: a.b", Kind::setting_refused, "a.b", ""},
    {"error", "  - Error transforming datatype for: heartbeat", Kind::setting_refused, "heartbeat", ""},
    {"error", "  - Error transforming datatype for: max_channels_per_connection", Kind::setting_refused,
     "max_channels_per_connection (or channel_max)", ""},
    {"info", "Will not seed default virtual host and user: have definitions to load...", Kind::no_default_user, "", ""},
    {"error", "Cookie file /var/lib/rabbitmq/.erlang.cookie must be accessible by owner only", Kind::cookie_exposed,
     "/var/lib/rabbitmq/.erlang.cookie", ""},
    {"warning",
     "Recovering 1600 queues, available file handles: 927. Please increase max open file handles limit to at least "
     "1600!",
     Kind::files_short, "", "927 for 1600 queues"},
};

} // namespace

TEST_CASE("every message is recognised, with what it is about")
{
    for (auto const& sample : k_samples) {
        INFO(sample.text);
        auto const found = events_in(message(sample.level, sample.text));
        REQUIRE(found.size() == 1);
        CHECK(found[0].kind == sample.kind);
        CHECK(found[0].subject == sample.subject);
        CHECK(found[0].detail == sample.detail);
        CHECK(found[0].time == test::log_time(1));
    }
}

TEST_CASE("messages whose lines are joined are recognised, too")
{
    for (auto const& sample : k_samples) {
        // As log.file.formatter.single_line has it. Source: rabbit_logger_fmt_helpers.erl.
        auto const text = std::string("\n") + sample.text;
        auto const joined = std::regex_replace(text, std::regex(",?\r?\n\\s*"), ", ");
        INFO(joined);
        for (auto const& line : {joined, joined.substr(2)}) { // many messages begin with an empty line
            auto const found = events_in(message(sample.level, line));
            REQUIRE(found.size() == 1);
            CHECK(found[0].kind == sample.kind);
            CHECK(found[0].subject == sample.subject);
        }
    }
}

TEST_CASE("there is a sample of every kind that logs tell")
{
    std::set<Kind> kinds{Kind::died, Kind::renamed, Kind::downgraded, Kind::boot_unfinished, Kind::other_error}; // are concluded
    for (auto const* const text :                    // of systemd and the kernel
         {"rabbitmq-server.service: Main process exited, code=killed, status=9/KILL",
          "rabbitmq-server.service: A process of this unit has been killed by the OOM killer.",
          "Out of memory: Killed process 47 (beam.smp) total-vm:1kB"}) {
        for (auto const& event : events_in(message("info", text))) {
            kinds.insert(event.kind);
            CHECK(event.kind == Kind::killed);
        }
    }
    for (auto const& sample : k_samples) {
        kinds.insert(sample.kind);
    }
    for (std::size_t i = 0; i < static_cast<std::size_t>(Kind::count_); ++i) {
        INFO(traits_of(static_cast<Kind>(i)).code);
        CHECK(kinds.contains(static_cast<Kind>(i)));
    }
}

TEST_CASE("what is part of every day's log is no event")
{
    for (auto const* const text :
         {"accepting AMQP connection <0.1.0> (10.0.0.1:1 -> 10.0.0.2:5672)",
          "closing AMQP connection <0.1.0> (10.0.0.1:1 -> 10.0.0.2:5672, vhost: '/', user: 'guest')",
          "Waiting for Khepri leader for 30000 ms, 9 retries left",
          "Waiting for Mnesia tables for 30000 ms, 9 retries left",
          "Queue q1 in vhost / dropped 0/0/0 persistent messages and 7 transient messages after unclean shutdown",
          "memory resource limit alarm cleared across the cluster",
          "vm_memory_high_watermark clear. Memory used:149303296 allowed:10110604083",
          "Free disk space is sufficient. Free bytes: 76185157632. Limit: 50000000",
          "queue 'q' in vhost '/': leader -> terminating_leader in term: 1 machine version: 2",
          "queue 'q' in vhost '/': detected a new leader {'%2F_q','a@h'} in term 2",
          "Resetting node maintenance status",
          "Autoheal request sent to a@h",
          "Autoheal request received from b@h when healing; ignoring",
          "Starting RabbitMQ Streams",
          "node name is rabbit",
          "rabbit on node down",
          "rabbit on node a@h is not known",
          "Mnesia(x): inconsistent_database",
          "Memory high watermark set to 9642 MiB",
          "operation basic.publish caused a channel exception not_found: no exchange",
          "  reason: eaddrinuse",
          "Application rabbit exited with reason: stopped",
          "** Removing (timedout) connection **",
          "Node is ready to be shut down for maintenance or upgrade"}) {
        INFO(text);
        CHECK(events_in(message("info", text)).empty());
    }
    // What clients say about themselves is no error, whatever it is.
    CHECK(events_in(message("info", "connection <0.1.0> has a client-provided name: eaddrinuse emfile")).empty());
}

TEST_CASE("a failed boot is told with its reason, as one and as a line each")
{
    std::string const reason =
        "\nBOOT FAILED\n===========\nError during startup: {error,\n                       "
        "{inconsistent_cluster,\n    \"Node 'a@h' thinks it's clustered with node 'b@h', but 'b@h' "
        "disagrees\"}}\n";
    auto const as_one = events_in(message("error", reason));
    REQUIRE(as_one.size() == 2);
    CHECK(as_one[0].kind == Kind::boot_failed);
    CHECK(as_one[0].detail ==
          "Error during startup: {error, {inconsistent_cluster, \"Node 'a@h' thinks it's clustered with "
          "node 'b@h', but 'b@h' disagrees\"}}");
    CHECK(as_one[1].kind == Kind::cluster_disagrees);
    CHECK(as_one[1].subject == "b@h");

    std::string lines; // as 3.8 does
    double at = 1;
    for (auto const* const text : {"BOOT FAILED", "===========",
                                   "ERROR: could not bind to distribution port 25672, it is "
                                   "in use by another node: rabbit@h"}) {
        lines += test::log_line(at += 0.001, "error", text);
    }
    auto const apart = events_in(lines);
    REQUIRE(apart.size() == 2);
    CHECK(apart[0].kind == Kind::boot_failed);
    CHECK(apart[1].kind == Kind::port_taken);
}

TEST_CASE("words of errors are found wherever they stand, as a plain search finds them")
{
    std::vector<std::string> words;
    for (auto const& some : {logs::life_patterns(), logs::resource_patterns(), logs::queue_patterns()}) {
        for (auto const& pattern : some) {
            if (pattern.start.empty()) {
                words.emplace_back(pattern.within);
            }
        }
    }
    REQUIRE(words.size() == 16);
    std::mt19937 random(11); // NOLINT(cert-msc51-cpp): the same texts each time
    std::string const letters = "emfilnospcadru_tw'";
    std::size_t hits = 0;
    for (int i = 0; i < 20'000; ++i) {
        std::string text(random() % 80, ' ');
        for (auto& letter : text) {
            letter = letters[random() % letters.size()];
        }
        if (random() % 2 == 0) {
            auto const& word = words[random() % words.size()];
            auto const cut = random() % 4 == 0 ? word.size() - 1 : word.size();
            text.insert(random() % (text.size() + 1), word.substr(0, cut));
        }
        std::size_t earliest = std::string::npos;
        for (auto const& word : words) {
            earliest = std::min(earliest, text.find(word));
        }
        auto const* const found = logs::patterns().find_within(text);
        INFO(text);
        REQUIRE((found != nullptr) == (earliest != std::string::npos));
        if (found != nullptr) {
            CHECK(text.find(found->within) == earliest);
            ++hits;
        }
    }
    CHECK(hits > 5'000);
}

TEST_CASE("patterns are long enough to be searched for")
{
    std::size_t count = 0;
    for (auto const& some : {logs::cluster_patterns(), logs::life_patterns(), logs::resource_patterns(),
                             logs::queue_patterns(), logs::client_patterns()}) {
        for (auto const& pattern : some) {
            CHECK((pattern.start.size() >= 4 || pattern.start.empty()));
            CHECK((pattern.within.size() >= 6 || !pattern.start.empty()));
            count += pattern.start.empty() ? 1U : 0U;
        }
    }
    CHECK(count == 16); // all are known to the test above
}

TEST_CASE("recorded logs tell what was done to their nodes")
{
    for (auto const* const version : {"3.10", "4.0"}) {
        INFO(version);
        auto const text = base::read_file(test::recorded_log(std::string(version) + "/events.log"));
        REQUIRE(text);
        std::set<Kind> kinds;
        for (auto const& event : events_in(*text)) {
            kinds.insert(event.kind);
        }
        for (auto const kind : {Kind::memory_alarm, Kind::memory_cleared, Kind::memory_used, Kind::disk_alarm,
                                Kind::disk_cleared, Kind::disk_free, Kind::heartbeat_missed, Kind::client_vanished,
                                Kind::handshake_timeout, Kind::login_refused, Kind::node_removed, Kind::node_reset,
                                Kind::peers_awaited, Kind::boot_failed, Kind::cluster_disagrees, Kind::node_drained,
                                Kind::node_revived, Kind::tool_refused, Kind::queue_unreachable}) {
            INFO(traits_of(kind).code);
            CHECK(kinds.contains(kind));
        }
    }
}

TEST_CASE("a boot error names its plugin, however late that comes")
{
    auto const found =
        events_in(message("error", "Error during startup: {error," + std::string(200, 'x') + ",rabbitmq_top}"));
    REQUIRE(found.size() == 1);
    CHECK_THAT(found[0].detail, Catch::EndsWith("(plugin rabbitmq_top)"));
}
