#include "audit/judging.hpp"
#include "base/advice.hpp"
#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::audit {
namespace {

Findings unless_unknown(Findings findings, char const* code, Facts const& facts)
{
    if (findings.empty() && !facts.orchestrator.gap.empty()) {
        findings.push_back({code,
                            Severity::unknown,
                            {"cluster"},
                            1,
                            "not checked: " + facts.orchestrator.gap,
                            "for the rights that this needs, see NODE HOSTS in rmqha(1)"});
    }
    return findings;
}

} // namespace

std::vector<Rule> applicable_rules(std::vector<Rule> chosen, Facts const& facts)
{
    auto const& known = facts.orchestrator;
    std::erase_if(chosen, [&](Rule const& rule) {
        return rule.code.starts_with("AUDIT-CONTAINER-") && !known.set && known.containers.empty() && known.gap.empty();
    });
    return applicable_rules(std::move(chosen), facts.zones.layout);
}

Findings container_order(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-CONTAINER-ORDER";
    auto const& set = facts.orchestrator.set;
    if (!set || !set->is_ordered || !set->readiness_needs_peers || facts.orchestrator.members.size() < 2) {
        return unless_unknown({}, k_code, facts);
    }
    return {{k_code,
             Severity::warning,
             {"StatefulSet " + set->name},
             1,
             "podManagementPolicy is OrderedReady, and a pod is ready only when its node has booted: after all pods "
             "have stopped, the first waits for the others, which Kubernetes does not create",
             "set podManagementPolicy: Parallel. It cannot be changed in place: delete the StatefulSet with "
             "--cascade=orphan, which keeps its pods, and apply it again"}};
}

Findings container_host_name(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-CONTAINER-HOST-NAME";
    Findings findings;
    for (auto const& [node, container] : facts.orchestrator.containers) {
        if (!container.random_host_name.empty()) {
            findings.push_back(
                {k_code,
                 Severity::warning,
                 {node},
                 1,
                 "its container has no fixed host name: a new container is a new, empty node, even on the same volume",
                 base::advice("add \"hostname: {}\" to its Compose service, or use {}; any other name would leave the "
                              "present data behind",
                              node.substr(node.find('@') + 1),
                              base::command("docker run --hostname {}", node.substr(node.find('@') + 1)))});
        }
    }
    return unless_unknown(std::move(findings), k_code, facts);
}

Findings container_volume(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-CONTAINER-VOLUME";
    Findings findings;
    for (auto const& [node, container] : facts.orchestrator.containers) {
        if (!container.lost_on_stop.empty()) {
            findings.push_back(
                {k_code, Severity::warning, {node}, 1, container.lost_on_stop, runner::k_persistent_volume_remedy});
        }
    }
    return unless_unknown(std::move(findings), k_code, facts);
}

Findings container_memory(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-CONTAINER-MEMORY";
    Findings findings;
    for (auto const& [name, container] : facts.orchestrator.containers) {
        auto const node = std::ranges::find(facts.snapshot.nodes, name, &health::Node::name);
        if (!container.memory_limit) {
            continue;
        }
        auto const limit = *container.memory_limit;
        if (node == facts.snapshot.nodes.end() || !node->memory_limit) {
            findings.push_back({k_code, Severity::unknown, {name}, 1, "its memory watermark is not known", ""});
        } else if (*node->memory_limit >= limit) {
            findings.push_back(
                {k_code,
                 Severity::warning,
                 {name},
                 1,
                 fmt::format("its memory watermark is {}, and its container's limit {}: the node is killed before it "
                             "blocks publishers",
                             base::format_size(*node->memory_limit), base::format_size(limit)),
                 fmt::format(
                     "set vm_memory_high_watermark.absolute = {}MiB in rabbitmq.conf, which is 60% of the limit",
                     (limit / 10 * 6) >> 20U)});
        }
    }
    return unless_unknown(std::move(findings), k_code, facts);
}

} // namespace rmqha::audit
