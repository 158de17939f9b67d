#include "codes/table.hpp"

#include <algorithm>
#include <array>

namespace rmqha::codes {
namespace {

Source source_of(Fact fact)
{
    using enum Fact;
    if (fact == test_message) {
        return Source::test_message;
    }
    if (fact == readiness || fact == hard_memory_limit) {
        return fact == readiness ? Source::readiness : Source::memory_limits;
    }
    if (fact == certificates || fact == authorities) {
        return Source::certificates;
    }
    return fact < queue_list      ? Source::nodes
           : fact < client_totals ? Source::queues
           : fact < flow          ? Source::clients
           : fact < logs          ? Source::flow
                                  : Source::logs;
}

} // namespace

bool Row::depends_on(Fact fact) const
{
    return std::ranges::contains(needs, fact);
}

std::span<Row const> rows()
{
    using enum Fact;
    // code, topics, points, in short, needs, stage
    static std::vector<Row> const k_rows{
        {"NODE-DOWN", {"nodes"}, 0, "down"},
        {"NODE-SILENT", {"nodes"}, 0, "silent"},
        {"NODE-UNREACHABLE", {"nodes"}, 10, "no login", {login}},
        {"NODE-NOT-READY", {"nodes"}, 10, "not ready", {readiness}},
        {"NODE-MAINTENANCE", {"nodes"}, 5, "in maintenance", {maintenance}},
        {"NODE-RESTARTED", {"nodes"}, 0, "restarted"},
        {"METADATA-NO-MAJORITY", {"nodes"}, 20, "no majority", {metadata_store}},
        {"PARTITION", {"partitions"}, 30, "partitioned", {partitions}},
        {"VIEWS-DISAGREE", {"views"}, 20, "views disagree", {views}},
        {"MEMORY-HIGH", {"memory"}, 5, "memory high", {own_report, node_metrics, hard_memory_limit}},
        {"DISK-LOW", {"disk"}, 5, "disk low", {own_report, node_metrics, disk_space}},
        {"FDS-HIGH", {"descriptors"}, 5, "descriptors high", {own_report, node_metrics}},
        {"SOCKETS-HIGH", {"descriptors"}, 5, "sockets high", {own_report, node_metrics, sockets}},
        {"ALARM-MEMORY", {"alarms", "memory"}, 30, "memory alarm", {alarms}, Stage::publishers},
        {"ALARM-DISK", {"alarms", "disk"}, 30, "disk alarm", {alarms}, Stage::publishers},
        {"LISTENER-MISSING", {"listeners"}, 15, "no listener", {listeners}},
        {"VHOST-DOWN", {"vhosts"}, 20, "vhost down", {own_report, vhosts}},
        {"CERTIFICATE-EXPIRES", {"certificates"}, 5, "certificate expires", {own_report, certificates}},
        {"CERTIFICATE-REJECTED", {"certificates"}, 15, "certificate rejected", {certificates, authorities}},
        {"QUEUE-DOWN", {"queues"}, 20, "down", {queue_list, members}, Stage::queue},
        {"QUEUE-CRITICAL", {"queues"}, 5, "no spare replica", {queue_list, members, stream_members}},
        {"QUEUE-UNDER-REPLICATED", {"replicas"}, 3, "too few replicas", {queue_list, members, policies}},
        {"MIRROR-UNSYNCED", {"replicas"}, 5, "unsynced", {queue_list}},
        {"REPLICA-LAGGING", {"replicas"}, 3, "replica behind", {queue_list, members, raft_logs}},
        {"STREAM-ONE-REPLICA", {"replicas"}, 5, "only one replica", {queue_list, stream_members, stream_replicas}},
        {"STREAM-COORDINATOR-MISSING", {"replicas"}, 5, "no coordinator", {queue_list, members}},
        {"QUEUE-BACKLOG", {"backlog"}, 3, "backlog", {queue_list, lengths, waits}},
        {"QUEUE-DEAD-LETTERS",
         {"backlog"},
         5,
         "dead letters",
         {queue_list, lengths, dead_letters, waits},
         Stage::limits},
        {"QUEUE-NO-CONSUMER", {"consumers"}, 2, "no consumer", {queue_list, lengths, waits}, Stage::consumers},
        {"QUEUE-LEAK", {"consumers"}, 3, "leaked queues", {queue_list, lengths}},
        {"CONSUMER-STUCK",
         {"flow"},
         5,
         "stuck consumer",
         {queue_list, lengths, flow, statistics, queue_details, progress, acknowledgements},
         Stage::consumers},
        {"CONSUMER-PREFETCH",
         {"flow"},
         3,
         "one consumer holds all",
         {queue_list, lengths, flow, statistics, queue_details},
         Stage::consumers},
        {"CONSUMER-FAILING",
         {"flow"},
         5,
         "never acknowledged",
         {queue_list, lengths, flow, statistics, queue_details, balances},
         Stage::consumers},
        {"QUEUE-FULL", {"flow"}, 5, "full", {queue_list, lengths, flow, queue_details}, Stage::limits},
        {"QUEUE-POISON",
         {"flow"},
         5,
         "poison message",
         {queue_list, lengths, flow, statistics, queue_details},
         Stage::consumers},
        {"MESSAGE-OLD", {"flow"}, 2, "old message", {queue_list, lengths, flow, statistics, queue_details, timestamps}},
        {"MESSAGES-UNROUTABLE", {"flow"}, 3, "unroutable", {flow, statistics, publishers}},
        {"MESSAGES-DROPPED", {"flow"}, 5, "drops messages", {queue_list, flow, drops, balances}, Stage::limits},
        {"STREAM-LAG", {"flow"}, 3, "consumer behind", {queue_list, flow, stream_consumers}, Stage::consumers},
        {"QUEUE-FILLS-DISK", {"flow"}, 5, "fills the disk", {queue_list, flow, statistics, queue_details, disk_use}},
        {"LINK-DOWN", {"links"}, 10, "link down", {flow, links}, Stage::links},
        {"LINK-STALLED", {"links"}, 10, "link stalled", {flow, statistics, queue_details, progress}, Stage::links},
        {"LOGINS-FAILING", {"logins", "logs"}, 2, "logins fail", {flow, logins}},
        {"LIMIT-REACHED", {"limits"}, 5, "limit reached", {flow, limits, user_limits}},
        {"LEADERS-SKEWED", {"leaders"}, 2, "too many leaders", {queue_list}},
        {"CLIENT-CONNECTIONS", {"clients"}, 3, "many connections", {client_totals, client_list}},
        {"CLIENT-CHANNELS", {"clients"}, 3, "many channels", {client_totals, client_list}},
        {"CLIENT-CHURN", {"clients"}, 3, "connection churn", {client_totals}},
        {"CLIENT-REDELIVERIES", {"clients"}, 3, "redeliveries", {client_totals}},
        {"CLIENT-UNROUTABLE", {"clients"}, 2, "unroutable", {client_totals}},
        {"VERSIONS-MIXED", {"versions"}, 3, "mixed versions"},
        {"FEATURE-FLAGS-OFF", {"versions"}, 2, "flags disabled", {feature_flags}},
        {"END-TO-END", {"end-to-end"}, 15, "test message failed", {test_message}},
        {"CLIENTS-REFUSED", {"logs"}, 3, "clients refused", {logs}},
        {"SCORE-LOW", {"score"}, 0, "score low"},
    };
    return k_rows;
}

std::span<Topic const> topics()
{
    static constexpr auto k_topics =
        std::to_array<Topic>({{"nodes"},        {"partitions"},       {"views"},      {"alarms"},    {"listeners"},
                              {"certificates"}, {"vhosts"},           {"queues"},     {"replicas"},  {"memory"},
                              {"disk"},         {"descriptors"},      {"backlog"},    {"consumers"}, {"flow"},
                              {"links"},        {"logins"},           {"limits"},     {"leaders"},   {"clients"},
                              {"versions"},     {"end-to-end", true}, {"logs", true}, {"score"}});
    return k_topics;
}

Row const* find(std::string_view code)
{
    auto const all = rows();
    auto const found = std::ranges::find(all, code, &Row::code);
    return found == all.end() ? nullptr : &*found;
}

std::vector<std::string> needing(Fact fact)
{
    std::vector<std::string> codes;
    for (auto const& row : rows()) {
        if (row.depends_on(fact)) {
            codes.emplace_back(row.code);
        }
    }
    return codes;
}

bool depends_on(std::string_view code, Fact fact)
{
    auto const* const row = find(code);
    return row != nullptr && row->depends_on(fact);
}

std::set<Source> sources_of(std::set<std::string> const& codes)
{
    std::set sources{Source::nodes};
    for (auto const& row : rows()) {
        if (codes.contains(std::string(row.code))) {
            std::ranges::transform(row.needs, std::inserter(sources, sources.end()), source_of);
        }
    }
    if (codes.contains("SCORE-LOW")) {
        sources.insert({Source::readiness, Source::memory_limits, Source::certificates, Source::clients, Source::flow});
    }
    if (sources.contains(Source::flow)) {
        sources.insert(Source::queues);
    }
    return sources;
}

std::string_view unchecked_without(Fact fact)
{
    switch (fact) {
    case Fact::client_totals:
    case Fact::client_list:
        return "clients";
    case Fact::flow:
    case Fact::statistics:
        return "message flow";
    case Fact::queue_details:
    case Fact::balances:
        return "flow of some queues";
    case Fact::progress:
    case Fact::acknowledgements:
        return "stuck consumers";
    case Fact::timestamps:
        return "message age";
    case Fact::publishers:
        return "unroutable messages";
    case Fact::drops:
        return "dropped messages";
    case Fact::stream_consumers:
        return "stream consumers";
    case Fact::links:
        return "links";
    case Fact::logins:
        return "failed logins";
    case Fact::limits:
        return "limits";
    case Fact::user_limits:
        return "limits of users";
    case Fact::hard_memory_limit:
        return "hard memory limits";
    case Fact::readiness:
        return "readiness";
    case Fact::logs:
        return "logs";
    default:
        return {};
    }
}

bool can_last(std::string_view code)
{
    static constexpr auto k_codes = std::to_array<std::string_view>(
        {"DISK-LOW", "CERTIFICATE-EXPIRES", "QUEUE-CRITICAL", "QUEUE-UNDER-REPLICATED", "MIRROR-UNSYNCED",
         "STREAM-ONE-REPLICA", "STREAM-COORDINATOR-MISSING", "QUEUE-LEAK", "MESSAGE-OLD", "LEADERS-SKEWED",
         "CLIENT-CONNECTIONS", "CLIENT-CHANNELS", "VERSIONS-MIXED", "FEATURE-FLAGS-OFF"});
    return std::ranges::count(k_codes, code) > 0;
}

int points_of(std::string_view code)
{
    auto const* const row = find(code);
    return row == nullptr ? 0 : row->points;
}

std::string_view to_string(Stage stage)
{
    static constexpr std::array<std::string_view, 6> k_names{"publishers", "bindings",  "queue",
                                                             "limits",     "consumers", "links"};
    return k_names.at(static_cast<std::size_t>(stage));
}

} // namespace rmqha::codes
