#include "audit/rules.hpp"

#include "audit/judging.hpp"

#include "base/error.hpp"
#include "base/spelling.hpp"
#include "health/permissions.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::audit {
namespace {

using management::Problem;

base::Advice remedy_for(Problem const& problem)
{
    if (problem.reason == k_statistics_off) {
        return "set management_agent.disable_metrics_collector = false in rabbitmq.conf, then restart the nodes one by "
               "one";
    }
    switch (problem.kind) {
    case Problem::Kind::permission:
        return problem.cause == Problem::Cause::not_administrator
                   ? "use an account that has the administrator tag"
                   : "use an account that has the monitoring tag and a permission in each vhost";
    case Problem::Kind::credentials:
        return "use an account that has the monitoring tag";
    case Problem::Kind::unreachable:
        return base::advice("{}; if it uses another port: --node HOST:5672,management=PORT",
                            base::command("rabbitmq-plugins enable rabbitmq_management"));
    case Problem::Kind::silent:
        return base::advice("check for a hung node, which delays the others: {}; or allow more time with --deadline",
                            base::command("rmqha monitor status"));
    default:
        return {};
    }
}

/// Whether the rule looked at anything of a vhost that somebody may be kept out of.
Findings hidden_of(Rule const& rule, Facts const& facts)
{
    if (auto const* const problem = problem_of(facts.hidden_vhosts)) {
        return {not_told(rule.code, "the vhosts hidden from this user", *problem)};
    }
    auto const& hidden = *value_of(facts.hidden_vhosts);
    if (hidden.empty()) {
        return {};
    }
    Seen vhosts;
    for (auto const& vhost : hidden) {
        vhosts.add(fmt::format("vhost \"{}\"", vhost));
    }
    return {vhosts.finding(rule.code, Severity::unknown, "not checked: the user has no permission there",
                           health::permission_remedy(facts.user))};
}

/// The first ones, and one for all the others.
void bound(Findings& findings)
{
    if (findings.size() <= k_most_findings) {
        return;
    }
    Seen others;
    Severity worst = Severity::ok;
    for (std::size_t i = k_most_findings; i < findings.size(); ++i) {
        others.add(findings[i].objects.empty() ? std::string() : findings[i].objects.front());
        worst = std::max(worst, findings[i].severity);
    }
    auto last = others.finding(findings.front().code, worst, fmt::format("{} more like this", others.count()), {});
    findings.resize(k_most_findings);
    findings.push_back(std::move(last));
}

} // namespace

Finding not_told(std::string code, std::string const& what, Problem const& problem)
{
    if (problem.kind == Problem::Kind::not_supported) {
        return skipped(std::move(code), fmt::format("this broker does not report {}", what));
    }
    return {
        std::move(code),    Severity::unknown, {"cluster"}, 1, fmt::format("{} not known: {}", what, problem.reason),
        remedy_for(problem)};
}

Finding skipped(std::string code, std::string evidence, base::Advice remedy)
{
    return {std::move(code), Severity::skipped, {"cluster"}, 1, std::move(evidence), std::move(remedy)};
}

std::string policy_label(management::Policy const& policy)
{
    bool const own = policy.kind == management::PolicyKind::policy;
    return fmt::format("{} \"{}\" in vhost \"{}\"", own ? "policy" : "operator policy", policy.name, policy.vhost);
}

std::string queue_label(management::PolicyQueue const& queue)
{
    return fmt::format("queue \"{}\" in vhost \"{}\"", queue.name, queue.vhost);
}

std::vector<std::string> vhost_option(std::string const& vhost)
{
    return vhost == "/" ? std::vector<std::string>{} : std::vector<std::string>{"--vhost", vhost};
}

base::Advice policy_command(management::Policy const& policy, std::string const& definition)
{
    auto options = vhost_option(policy.vhost);
    if (policy.kind == management::PolicyKind::operator_policy) {
        options.emplace(options.begin(), "--operator");
    }
    return definition.empty()
               ? base::command("rmqha policy delete {} {name}", options, policy.name)
               : base::command("rmqha policy set {} {name} {name} --priority {} --apply-to {} --definition {}", options,
                               policy.name, policy.pattern, policy.priority, policy.apply_to, definition);
}

std::vector<Rule> const& rules()
{
    static std::vector<Rule> const k_rules{
        {"AUDIT-SINGLE-NODE", "single node", single_node},
        {"AUDIT-NODES-EVEN", "an even number of nodes", nodes_even},
        {"AUDIT-PARTITION-IGNORE", "no partition handling", partition_ignored},
        {"AUDIT-VERSION-EOL", "version without community support", version_ended},
        {"AUDIT-MEMORY-LIMIT", "memory limit too high to protect the node", memory_limit},
        {"AUDIT-DISK-LIMIT", "free disk limit too low to protect the node", disk_limit},
        {"AUDIT-NODE-CORES", "node with a single CPU core", few_cores},
        {"AUDIT-CONTAINER-ORDER", "pods that wait for each other after a full restart", container_order},
        {"AUDIT-CONTAINER-HOST-NAME", "containers without a fixed host name", container_host_name},
        {"AUDIT-CONTAINER-VOLUME", "data that is deleted with its pod or container", container_volume},
        {"AUDIT-CONTAINER-MEMORY", "memory watermark above the container's limit", container_memory},
        {k_zone_unknown, "nodes whose zone is not known", zone_unknown},
        {"AUDIT-ZONE-CLUSTER", "zones whose loss stops the cluster", zone_cluster},
        {"AUDIT-ZONE-QUEUES", "replicated queues that depend on one zone", zone_queues},
        {"AUDIT-ZONE-UNREPLICATED", "unreplicated queues in a cluster with zones", zone_unreplicated},
        {k_zone_round_trip, "slow round trips between nodes", zone_round_trips},
        {"AUDIT-HA-ALL", "ha-mode all on three nodes or more", ha_mode_all, true},
        {"AUDIT-HA-SYNC", "mirrors that are not synchronised automatically", ha_sync, true},
        {"AUDIT-MIRRORING-REMOVED", "mirroring policies on a broker without mirroring", mirroring_removed, true},
        {"AUDIT-POLICY-KEYS", "policy keys that the matched queues ignore", policy_keys, true},
        {"AUDIT-POLICY-LINT", "likely mistakes in policies", policy_lint, true},
        {"AUDIT-QUORUM-MEMBERS", "quorum queues with one or two members", quorum_members, true},
        {"AUDIT-NOT-DURABLE", "mirrored queues that are not durable", not_durable, true},
        {"AUDIT-MIGRATION-UNFINISHED", "interrupted migrations to quorum queues", migration_unfinished, true},
        {"AUDIT-DELIVERY-LIMIT", "quorum queues with a low delivery limit, or none", delivery_limit, true},
        {"AUDIT-OVERFLOW", "quorum queues that drop confirmed messages", overflow, true},
        {"AUDIT-DEAD-LETTERS", "dead letters that are lost or stuck", dead_letters, true},
        {"AUDIT-LENGTH-LIMIT", "queues without a length limit", length_limit, true},
        {"AUDIT-POISON-DROPPED", "quorum queues that drop poison messages", poison_dropped, true},
        {"AUDIT-STREAM-SEGMENT", "streams with a size limit far below their segment size", stream_segment, true},
        {"AUDIT-TRANSIENT-MESSAGES", "durable queues with messages that are not persistent", transient_messages, true},
        {"AUDIT-TRANSIENT-EXCHANGE", "transient exchanges bound to durable queues", transient_exchange, true},
        {"AUDIT-LEADERS-ONE-NODE", "all leaders on one node", leaders_on_one_node, true},
        {"AUDIT-GUEST-USER", "default user \"guest\"", guest_user},
        {"AUDIT-DEFAULT-PASSWORD", "weak or default passwords", default_password},
        {"AUDIT-ADMIN-TAG", "applications with the administrator tag", administrator_tag},
        {"AUDIT-AMQP-PLAIN", "AMQP without TLS beyond loopback", amqp_plain},
        {"AUDIT-MANAGEMENT-PLAIN", "management API without TLS beyond loopback", management_plain},
        {"AUDIT-CONNECTIONS-ONE-NODE", "all clients on one node", connections_on_one_node},
        {"AUDIT-HEARTBEAT-OFF", "connections without heartbeats", heartbeat_off},
        {"AUDIT-PREFETCH", "consumers without a prefetch limit on long queues", prefetch_unlimited, true},
    };
    return k_rules;
}

std::vector<Rule> rules_without(std::vector<std::string> const& skipped_codes)
{
    std::vector<std::string> known;
    for (auto const& rule : rules()) {
        known.push_back(rule.code);
    }
    auto chosen = rules();
    for (auto const& code : skipped_codes) {
        if (std::find(known.begin(), known.end(), code) == known.end()) {
            auto const meant = base::did_you_mean(code, known);
            throw base::Error(base::ExitCode::usage, fmt::format("--skip: no such rule: \"{}\"", code),
                              meant.empty()
                                  ? base::advice("rmqha-monitor(1) lists the codes, as does `{}` under \"rules\".",
                                                 base::command("rmqha monitor audit --format json"))
                                  : meant.substr(1));
        }
        std::erase_if(chosen, [&code](Rule const& rule) { return rule.code == code; });
    }
    return chosen;
}

void name_first_objects(std::vector<Finding>& findings)
{
    for (auto& finding : findings) {
        finding.objects.resize(std::min(finding.objects.size(), k_most_named));
    }
}

std::vector<Finding> findings_of(Facts const& facts, std::vector<Rule> const& chosen,
                                 std::function<void(std::vector<Finding>&)> const& filter)
{
    std::vector<Finding> all;
    for (auto const& rule : chosen) {
        auto findings = rule.judge(facts);
        if (filter) {
            filter(findings);
        }
        bound(findings);
        bool const looked = std::none_of(findings.begin(), findings.end(), [](Finding const& finding) {
            return finding.severity == Severity::unknown || finding.severity == Severity::skipped;
        });
        if (rule.by_vhost && looked) {
            auto hidden = hidden_of(rule, facts);
            std::move(hidden.begin(), hidden.end(), std::back_inserter(findings));
        }
        std::move(findings.begin(), findings.end(), std::back_inserter(all));
    }
    name_first_objects(all);
    std::stable_sort(all.begin(), all.end(),
                     [](Finding const& a, Finding const& b) { return a.severity > b.severity; });
    health::make_typed(all, facts.snapshot.reach);
    return all;
}

Severity state_of(Rule const& rule, std::vector<Finding> const& findings)
{
    Severity worst = Severity::ok;
    for (auto const& finding : findings) {
        if (finding.code == rule.code) {
            worst = std::max(worst, finding.severity);
        }
    }
    return worst;
}

} // namespace rmqha::audit
