#include "audit/judging.hpp"
#include "base/advice.hpp"
#include "base/units.hpp"
#include "release/support_ends.hpp"

#include <fmt/format.h>

#include <map>

namespace rmqha::audit {
namespace {

/// Above it, what is left is too little for the system and for what the broker allocates before it notices. Source:
/// RabbitMQ's production checklist, which recommends 0.4 to 0.7.
constexpr double k_watermark_max = 0.7;
/// The default, which serves for development. Source: RabbitMQ's production checklist, which asks for as much as the
/// memory's high watermark at least.
constexpr std::uint64_t k_disk_default = 50'000'000;

base::Advice environment_remedy()
{
    return base::advice("{} | {}", base::command("rabbitmqctl environment --formatter json"),
                        base::command("rmqha monitor audit --environment -"));
}

} // namespace

Findings single_node(Facts const& facts)
{
    if (auto const* const problem = problem_of(facts.members)) {
        return {not_told("AUDIT-SINGLE-NODE", "the number of nodes", *problem)};
    }
    if (*value_of(facts.members) != 1) {
        return {};
    }
    return {{"AUDIT-SINGLE-NODE",
             Severity::warning,
             {"cluster"},
             1,
             "single node: any failure is a full outage",
             "add two nodes: " + base::command("rmqha cluster join NODE --to NODE")}};
}

Findings nodes_even(Facts const& facts)
{
    if (auto const* const problem = problem_of(facts.members)) {
        return {not_told("AUDIT-NODES-EVEN", "the number of nodes", *problem)};
    }
    auto const members = *value_of(facts.members);
    if (members == 0 || members % 2 != 0) {
        return {};
    }
    auto const may_fail = members - (members / 2 + 1);
    return {{"AUDIT-NODES-EVEN",
             Severity::warning,
             {"cluster"},
             1,
             fmt::format("{} nodes survive {}, the same as {}, and an even split leaves no majority", members,
                         may_fail == 0 ? "no failure" : base::counted(may_fail, "failure"), members - 1),
             base::advice("add a node ({}) or remove one ({})", base::command("rmqha cluster join NODE --to NODE"),
                          base::command("rmqha cluster forget NODE"))}};
}

Findings partition_ignored(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-PARTITION-IGNORE";
    auto const* const members = value_of(facts.members);
    if (members != nullptr && *members == 1) {
        return {}; // nothing to be parted
    }
    if (auto const* const khepri = value_of(facts.snapshot.khepri); khepri != nullptr && *khepri) {
        return {}; // whoever has the majority goes on
    }
    Seen ignoring;
    bool told = !facts.partition_handling.empty();
    for (auto const& [node, handling] : facts.partition_handling) {
        if (handling == "ignore") {
            ignoring.add(node);
        }
    }
    for (auto const& environment : facts.environments) {
        told = told || environment.partition_handling;
        if (environment.partition_handling == "ignore") {
            ignoring.add(environment.origin);
        }
    }
    if (!told) {
        return {skipped(k_code, "not reported over HTTP; read it with rabbitmqctl on a node", environment_remedy())};
    }
    if (ignoring.empty()) {
        return {};
    }
    base::Advice remedy = "set cluster_partition_handling = pause_minority in each node's rabbitmq.conf, then restart "
                          "the nodes one by one";
    if (members != nullptr && *members == 2) { // one is no majority
        remedy =
            base::advice("add a third node first ({}), as each of two nodes would pause when the other fails; then ",
                         base::command("rmqha cluster join NODE --to NODE")) +
            remedy;
    }
    return {ignoring.finding(k_code, Severity::critical,
                             "cluster_partition_handling is ignore: both sides of a partition keep working, and "
                             "healing it loses the changes of one side",
                             remedy)};
}

Findings memory_limit(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-MEMORY-LIMIT";
    if (facts.environments.empty()) {
        return {skipped(
            k_code, "HTTP reports the limit, but not the machine's memory; read the setting with rabbitmqctl on a node",
            environment_remedy())};
    }
    Seen high;
    double highest = 0;
    for (auto const& environment : facts.environments) {
        if (environment.memory_watermark.value_or(0) > k_watermark_max) {
            high.add(environment.origin);
            highest = std::max(highest, *environment.memory_watermark);
        }
    }
    if (high.empty()) {
        return {};
    }
    return {high.finding(k_code, Severity::warning,
                         fmt::format("vm_memory_high_watermark is {:g} of the machine's memory (at most {:g}): the "
                                     "system may kill the node before it blocks publishers",
                                     highest, k_watermark_max),
                         // Else the alarm goes off, and the whole cluster holds publishers back.
                         "set vm_memory_high_watermark.relative = 0.6 in rabbitmq.conf; without a restart, if the node "
                         "uses less than that: " +
                             base::command("rabbitmqctl set_vm_memory_high_watermark 0.6"))};
}

Findings disk_limit(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-DISK-LIMIT";
    Seen low;
    Seen unknown;
    std::uint64_t least = k_disk_default;
    for (auto const& node : facts.snapshot.nodes) {
        if (!node.disk_limit) {
            unknown.add(node.label());
        } else if (*node.disk_limit <= k_disk_default) {
            low.add(node.label());
            least = std::min(least, *node.disk_limit);
        }
    }
    Findings findings;
    if (!low.empty()) {
        findings.push_back(
            low.finding(k_code, Severity::warning,
                        fmt::format("disk_free_limit is {}: the disk may fill up before publishers are blocked",
                                    base::format_size(least)),
                        // Else the alarm goes off, and the whole cluster holds publishers back.
                        "if free disk space exceeds the machine's memory, set disk_free_limit.relative = 1.0 in "
                        "rabbitmq.conf; without a restart: " +
                            base::command("rabbitmqctl set_disk_free_limit mem_relative 1.0")));
    }
    if (!unknown.empty()) {
        findings.push_back(unknown.finding(k_code, Severity::unknown, "disk metrics not known",
                                           "see why: " + base::command("rmqha monitor status --explain")));
    }
    return findings;
}

Findings version_ended(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-VERSION-EOL";
    std::map<std::string, Seen> versions;
    Seen unknown;
    for (auto const& node : facts.snapshot.nodes) {
        node.version.empty() ? unknown.add(node.label()) : versions[node.version].add(node.label());
    }
    Findings findings;
    for (auto const& [version, nodes] : versions) {
        auto const support = release::support_of(version);
        if (!support.ends) {
            findings.push_back(nodes.finding(k_code, Severity::unknown,
                                             fmt::format("RabbitMQ {}: end of support not known to this version of "
                                                         "rmqha; only the newest series has community support",
                                                         version),
                                             "check https://www.rabbitmq.com/release-information"));
        } else if (facts.now >= *support.ends + std::chrono::days(1)) {
            findings.push_back(nodes.finding(
                k_code, Severity::warning,
                fmt::format("RabbitMQ {}: community support for {} ended on {}", version, support.series,
                            base::format_time(*support.ends).substr(0, std::string_view("2026-01-31").size())),
                "upgrade, one series at a time: https://www.rabbitmq.com/docs/upgrade"));
        }
    }
    if (!unknown.empty()) {
        findings.push_back(unknown.finding(k_code, Severity::unknown, "its version is not known",
                                           "see why: " + base::command("rmqha monitor status --explain")));
    }
    return findings;
}

Findings few_cores(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-NODE-CORES";
    if (auto const* const problem = problem_of(facts.machines)) {
        return {not_told(k_code, "the CPU cores of nodes", *problem)};
    }
    Seen seen;
    Seen unknown;
    for (auto const& machine : *value_of(facts.machines)) {
        if (!machine.cores) {
            unknown.add(machine.node);
        } else if (*machine.cores == 1) {
            seen.add(machine.node);
        }
    }
    Findings findings;
    if (!seen.empty()) {
        findings.push_back(seen.finding(k_code, Severity::warning,
                                        "has one CPU core: queues, connections and heartbeats delay each other",
                                        "give it at least two cores; RabbitMQ recommends four for production"));
    }
    if (!unknown.empty()) {
        findings.push_back(unknown.finding(k_code, Severity::unknown, "number of CPU cores not known",
                                           "it may be down: " + base::command("rmqha monitor status")));
    }
    return findings;
}

} // namespace rmqha::audit
