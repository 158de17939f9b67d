#include "logs/event.hpp"

#include <fmt/format.h>

#include <array>

namespace rmqha::logs {
namespace {

struct Row {
    Kind kind;
    KindTraits traits;
    /// {0} is the subject, {1} the detail.
    std::string_view text;
};

using enum Severity;
using enum About;

constexpr std::array k_rows{
    Row{Kind::node_up, {"node-up", info, node}, "connection to {0} made"},
    Row{Kind::node_down, {"node-down", warning, node}, "connection to {0} lost: {1}"},
    Row{Kind::node_silent, {"node-silent", warning, node}, "no response from {0}: connection dropped"},
    Row{Kind::rabbit_up, {"rabbit-up", info, node}, "RabbitMQ on {0} is up"},
    Row{Kind::rabbit_down, {"rabbit-down", warning, node}, "RabbitMQ on {0} is down"},
    Row{Kind::partition, {"partition", critical, node}, "partitioned from {0}, found when it reconnected"},
    Row{Kind::partition_at_start,
        {"partition-at-start", critical, node},
        "partitioned from {0}, found when a node started"},
    Row{Kind::partial_partition, {"partial-partition", critical, node}, "partial partition: {0} {1}"},
    Row{Kind::link_cut, {"link-cut", warning, node}, "connection to {0} dropped to prevent overlapping partitions"},
    Row{Kind::minority_pause, {"minority-pause", critical, nothing}, "stops serving: it is in a minority"},
    Row{Kind::heal_decision, {"autoheal-decision", warning, nothing}, "autoheal decision: {1}"},
    Row{Kind::heal_restart, {"autoheal-restart", critical, nothing}, "restarts for autoheal; winner {1}"},
    Row{Kind::heal_end, {"autoheal-end", info, nothing}, "autoheal finished"},
    Row{Kind::heal_abort, {"autoheal-abort", warning, nothing}, "autoheal aborted: {1}"},
    Row{Kind::cookie_refused, {"cookie-refused", critical, node}, "refused {0}: different Erlang cookie"},
    Row{Kind::tool_refused, {"tool-refused", warning, object}, "refused a command-line tool: different Erlang cookie"},
    Row{Kind::node_removed, {"node-removed", info, node}, "{0} removed from the cluster"},
    Row{Kind::node_reset, {"node-reset", warning, nothing}, "reset: leaves the cluster and deletes its data"},
    Row{Kind::node_drained, {"node-drained", info, nothing}, "put into maintenance"},
    Row{Kind::node_revived, {"node-revived", info, nothing}, "back from maintenance"},
    Row{Kind::link_busy, {"link-busy", warning, nothing}, "connection to another node overloaded"},
    Row{Kind::identity, {"identity", info, nothing}, "node name is {0}"},
    Row{Kind::boot, {"boot", info, nothing}, "starts logging"},
    Row{Kind::raft_start, {"raft-start", info, nothing}, "starts Raft"},
    Row{Kind::start, {"start", info, nothing}, "starts RabbitMQ {1}"},
    Row{Kind::downgraded, {"downgraded", info, object}, "downgraded from RabbitMQ {0} to {1}"},
    Row{Kind::ready, {"ready", info, nothing}, "serves"},
    Row{Kind::stop_asked, {"stop-asked", info, nothing}, "asked to stop{1}"},
    Row{Kind::stopped, {"stopped", info, nothing}, "stopped"},
    Row{Kind::died, {"died", critical, nothing}, "died: its log ends without a shutdown"},
    Row{Kind::killed, {"killed", critical, nothing}, "process killed: {1}"},
    Row{Kind::boot_failed, {"boot-failed", critical, nothing}, "failed to boot: {1}"},
    Row{Kind::boot_unfinished, {"boot-unfinished", critical, nothing}, "has not finished its boot"},
    Row{Kind::cookie_exposed,
        {"cookie-exposed", critical, object},
        "cannot start: others may access its cookie file {0}"},
    Row{Kind::flag_missing,
        {"feature-flag-missing", critical, object},
        "cannot start: feature flag {0} was not enabled before the upgrade"},
    Row{Kind::plugin_skipped, {"plugin-skipped", warning, object}, "starts without the plugin {0}"},
    Row{Kind::setting_refused, {"setting-refused", critical, object}, "cannot start with the setting {0}"},
    Row{Kind::no_default_user, {"no-default-user", info, nothing}, "creates no default user"},
    Row{Kind::database_new, {"database-new", info, nothing}, "starts with an empty database"},
    Row{Kind::renamed, {"renamed", info, node}, "is now called {0}, was {1}"},
    Row{Kind::cluster_disagrees,
        {"cluster-disagrees", critical, node},
        "thinks it is clustered with {0}, which disagrees"},
    Row{Kind::peers_awaited, {"peers-awaited", warning, nothing}, "timed out waiting for metadata from other nodes{1}"},
    Row{Kind::peers_timeout, {"peers-timeout", critical, nothing}, "gave up waiting for other nodes{1}"},
    Row{Kind::port_taken, {"port-taken", critical, object}, "cannot listen on port {0}: in use"},
    Row{Kind::name_taken, {"name-taken", critical, object}, "a node named {0} already runs on this host"},
    Row{Kind::name_unknown, {"name-unknown", critical, object}, "host name {0}: {1}"},
    Row{Kind::database_corrupt, {"database-corrupt", critical, nothing}, "cannot read its data: {1}"},
    Row{Kind::messages_dropped,
        {"messages-dropped", critical, object},
        "messages of {0} lost in an unclean shutdown: {1}"},
    Row{Kind::memory_alarm, {"memory-alarm", critical, node}, "memory alarm on {0}: publishers are blocked"},
    Row{Kind::memory_cleared, {"memory-cleared", info, node}, "memory alarm on {0} cleared"},
    Row{Kind::memory_used, {"memory-used", info, nothing}, "memory used {1}"},
    Row{Kind::disk_alarm, {"disk-alarm", critical, node}, "disk alarm on {0}: publishers are blocked"},
    Row{Kind::disk_cleared, {"disk-cleared", info, node}, "disk alarm on {0} cleared"},
    Row{Kind::disk_free, {"disk-free", info, nothing}, "disk free {1}"},
    Row{Kind::disk_full, {"disk-full", critical, nothing}, "no space left on the disk"},
    Row{Kind::files_alarm, {"files-alarm", critical, nothing}, "file descriptor alarm: connections are not accepted"},
    Row{Kind::files_cleared, {"files-cleared", info, nothing}, "file descriptor alarm cleared"},
    Row{Kind::files_out, {"files-out", critical, nothing}, "no file descriptors left"},
    Row{Kind::files_short, {"files-short", critical, nothing}, "too few file descriptors: {1}"},
    Row{Kind::queue_elected, {"queue-elected", info, object}, "elected leader of {0}"},
    Row{Kind::coordinator_elected, {"coordinator-elected", info, nothing}, "elected leader of the stream coordinator"},
    Row{Kind::store_elected, {"store-elected", info, nothing}, "elected leader of the metadata store"},
    Row{Kind::store_stuck,
        {"metadata-store-stuck", critical, nothing},
        "metadata store timed out: no majority of its members reachable"},
    Row{Kind::mirror_promoted, {"mirror-promoted", warning, object}, "mirror promoted to leader of {0}"},
    Row{Kind::mirrors_stopped, {"mirrors-stopped", critical, object}, "stops {0}: no mirror is synchronised"},
    Row{Kind::queue_unreachable, {"queue-unreachable", warning, object}, "clients cannot reach {0}: its node is down"},
    Row{Kind::consumer_timeout,
        {"consumer-timeout", warning, object},
        "consumer timeout on {0}: a message was not acknowledged within {1}"},
    Row{Kind::client_vanished, {"client-vanished", info, object}, "client closed its TCP connection abruptly: {0}"},
    Row{Kind::heartbeat_missed, {"heartbeat-missed", warning, object}, "no heartbeats from client {0}"},
    Row{Kind::send_timeout, {"send-timeout", warning, object}, "client {0} dropped: it does not read from its socket"},
    Row{Kind::handshake_timeout,
        {"handshake-timeout", info, object},
        "client connected but did not log in in time: {0}"},
    Row{Kind::login_refused, {"login-refused", info, object}, "login refused: {0}"},
    Row{Kind::negotiation_refused, {"negotiation-refused", warning, object}, "client {0} refused: {1}"},
    Row{Kind::client_refused, {"client-refused", info, nothing}, "client refused: {1}"},
    Row{Kind::other_error, {"other-error", warning, nothing}, "{1}"},
};
static_assert(k_rows.size() == static_cast<std::size_t>(Kind::count_));
static_assert([] {
    for (std::size_t i = 0; i < k_rows.size(); ++i) {
        if (static_cast<std::size_t>(k_rows[i].kind) != i) {
            return false;
        }
    }
    return true;
}());

Row const& row_of(Kind kind)
{
    return k_rows.at(static_cast<std::size_t>(kind));
}

} // namespace

std::string_view to_string(Severity severity)
{
    constexpr std::array<std::string_view, 3> k_names{"info", "warning", "critical"};
    return k_names.at(static_cast<std::size_t>(severity));
}

KindTraits const& traits_of(Kind kind)
{
    return row_of(kind).traits;
}

std::string text_of(Kind kind, std::string const& subject, std::string const& detail)
{
    return fmt::format(fmt::runtime(row_of(kind).text), subject, detail);
}

} // namespace rmqha::logs
