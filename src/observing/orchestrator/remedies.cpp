#include "orchestrator/remedies.hpp"

#include "base/shell.hpp"
#include "erlang/eval.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

namespace rmqha::orchestrator {
namespace {

using runner::StatefulSet;

constexpr std::string_view k_no_pod = "no-pod"; ///< the name of a set's pod ends with a number

void append(Lines& lines, Lines const& more)
{
    lines.insert(lines.end(), more.begin(), more.end());
}

/// At each reconciliation the Operator sets the replicas, the pod template and the Services' selectors back. It does
/// not know `ordinals`, so it would count its replicas from a changed start.
Lines pause_operator(StatefulSet const& set)
{
    if (set.operator_cluster.empty()) {
        return {};
    }
    return {fmt::format("{} label rabbitmqcluster {} rabbitmq.com/pauseReconciliation=true --overwrite", set.kubectl,
                        set.operator_cluster)};
}

/// Prints the set with these members of its spec, in JSON, changed.
std::string changed_manifest(StatefulSet const& set, std::string_view spec)
{
    return fmt::format(
        R"({0} get statefulset {1} -o yaml | {0} patch --local -f - --type merge -p '{{{2}"spec":{{{3}}}}}' -o yaml)",
        set.kubectl, set.name, set.applier.empty() ? "" : R"("metadata":{"resourceVersion":null,"uid":null},)", spec);
}

/// A change under any other name takes the field from Helm, whose next upgrade then fails with a conflict.
std::string applying(StatefulSet const& set, std::string_view file)
{
    return fmt::format("{} apply --server-side --field-manager {} --force-conflicts -f {}", set.kubectl,
                       base::shell_word(set.applier), file);
}

std::string wanting(StatefulSet const& set, std::set<int> const& ordinals)
{
    auto const first = *ordinals.begin();
    auto const replicas = *ordinals.rbegin() - first + 1;
    auto more = first == set.first_ordinal ? "" : fmt::format(R"(,"ordinals":{{"start":{}}})", first);
    if (set.deletes_claims && replicas < set.replicas) {
        more += R"(,"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Retain"})";
    }
    auto const spec = fmt::format(R"("replicas":{}{})", replicas, more);
    if (!set.applier.empty()) {
        return fmt::format("{} | {}", changed_manifest(set, spec), applying(set, "-"));
    }
    return more.empty() ? fmt::format("{} scale statefulset {} --replicas {}", set.kubectl, set.name, replicas)
                        : fmt::format(R"({} patch statefulset {} --type merge -p '{{"spec":{{{}}}}}')", set.kubectl,
                                      set.name, spec);
}

/// `pod`: in JSON.
std::string selecting(StatefulSet const& set, runner::ClientService const& service, std::string const& pod)
{
    return fmt::format(
        R"({} patch service {} --type merge -p '{{"spec":{{"selector":{{"statefulset.kubernetes.io/pod-name":{}}}}}}}')",
        set.kubectl, service.name, pod);
}

/// For the Services that select something else.
Lines selecting_only(StatefulSet const& set, std::string_view pod)
{
    Lines lines;
    for (auto const& service : set.services) {
        if (service.only_pod != pod) {
            lines.push_back(selecting(set, service, fmt::format(R"("{}")", pod)));
        }
    }
    return lines;
}

Lines in_pods(Facts const& facts, std::vector<std::string> const& nodes, std::string_view command)
{
    auto const& set = facts.set.value();
    Lines lines;
    for (auto const& node : nodes) {
        lines.push_back(
            fmt::format("{} exec {} -c {} -- {}", set.kubectl, facts.members.at(node).pod, set.container, command));
    }
    return lines;
}

std::set<int> all_ordinals(Facts const& facts)
{
    std::set<int> ordinals;
    for (auto const& [node, member] : facts.members) {
        ordinals.insert(member.ordinal);
    }
    return ordinals;
}

} // namespace

Lines scale_up(Facts const& facts)
{
    auto const& set = facts.set.value();
    auto ordinals = all_ordinals(facts);
    if (set.replicas > 0) { // the context may lack a node
        ordinals.insert({set.first_ordinal, set.first_ordinal + set.replicas - 1});
    }
    // The Operator refuses to scale down, except to 0; any other count was set behind its back, or while it is paused.
    if (!set.operator_cluster.empty() && set.replicas == 0) {
        return {fmt::format(R"({} patch rabbitmqcluster {} --type merge -p '{{"spec":{{"replicas":{}}}}}')",
                            set.kubectl, set.operator_cluster, ordinals.size())};
    }
    return {wanting(set, ordinals)};
}

Lines make_parallel(Facts const& facts)
{
    auto const& set = facts.set.value();
    auto lines = pause_operator(set);
    auto const file = set.name + "-parallel.yaml";
    lines.push_back(fmt::format("{} > {}", changed_manifest(set, R"("podManagementPolicy":"Parallel")"), file));
    if (set.applier.empty()) {
        lines.push_back(fmt::format("{} replace --force --cascade=orphan -f {}", set.kubectl, file));
    } else {
        append(lines,
               {fmt::format("{} delete statefulset {} --cascade=orphan", set.kubectl, set.name), applying(set, file)});
    }
    return lines;
}

Lines end_hooks(Facts const& facts, std::vector<std::string> const& nodes)
{
    return in_pods(facts, nodes, "rabbitmqctl stop || true"); // it ends with the container, which may be gone already
}

Lines close_connections(Facts const& facts, std::vector<std::string> const& nodes)
{
    std::string const closing = "close_all_connections --global 'the cluster is being recovered'";
    Lines lines;
    for (auto const& node : nodes) {
        append(lines, facts.member(node) != nullptr
                          ? in_pods(facts, {node}, "rabbitmqctl " + closing)
                          : Lines{fmt::format("rabbitmqctl -n {} {}", base::shell_word(node), closing)});
    }
    return lines;
}

Lines pass_startup_probe(Facts const& facts, std::string const& node)
{
    auto const* const member = facts.member(node);
    if (!facts.set.value().startup_needs_all || member == nullptr ||
        member->state != runner::SetMember::State::starting) {
        return {};
    }
    return in_pods(facts, {node}, base::shell_line(erlang::eval_command(erlang::k_expect_one_node)));
}

Lines send_clients_to(Facts const& facts, std::string const& node)
{
    auto const& set = facts.set.value();
    auto lines = pause_operator(set);
    append(lines, selecting_only(set, facts.members.at(node).pod));
    return lines;
}

Lines keep_clients_away(Facts const& facts)
{
    auto const& set = facts.set.value();
    auto const patches = selecting_only(set, k_no_pod);
    auto lines = patches.empty() ? Lines{} : pause_operator(set);
    append(lines, patches);
    return lines;
}

Lines keep_only(Facts const& facts, std::vector<std::string> const& nodes)
{
    auto const& set = facts.set.value();
    std::set<int> kept;
    std::string kept_pod;
    std::vector<std::string> others;
    std::vector<std::string> pods;
    for (auto const& [node, member] : facts.members) {
        if (std::ranges::count(nodes, node) > 0) {
            kept.insert(member.ordinal);
            kept_pod = kept_pod.empty() ? member.pod : kept_pod;
        } else {
            others.push_back(node);
            pods.push_back(member.pod);
        }
    }
    if (kept.empty() || pods.empty() || *kept.rbegin() - *kept.begin() + 1 != std::ssize(kept)) {
        return {};
    }
    auto lines = pause_operator(set);
    lines.push_back(wanting(set, kept));
    if (set.hook_needs_peers) {
        append(lines, end_hooks(facts, others));
    }
    // With OrderedReady, Kubernetes removes none while a pod that it wants is not ready.
    lines.push_back(fmt::format("{} delete pod {} --ignore-not-found", set.kubectl, fmt::join(pods, " ")));
    for (auto const& node : nodes) {
        append(lines, pass_startup_probe(facts, node));
    }
    append(lines, selecting_only(set, kept_pod));
    return lines;
}

Lines return_empty(Facts const& facts, std::vector<std::string> const& nodes)
{
    auto const& set = facts.set.value();
    Lines lines;
    std::vector<std::string> claims;
    for (auto const& [node, member] : facts.members) {
        if (std::ranges::count(nodes, node) == 0 && lines.empty()) {
            lines = send_clients_to(facts, node);
            append(lines, pass_startup_probe(facts, node));
        } else if (std::ranges::count(nodes, node) > 0 && member.claim_age) {
            claims.push_back(member.claim);
        }
    }
    if (!claims.empty()) {
        lines.push_back(fmt::format("{} delete pvc {}", set.kubectl, fmt::join(claims, " ")));
    }
    lines.push_back(wanting(set, all_ordinals(facts)));
    return lines;
}

Lines send_clients_to_all(Facts const& facts)
{
    auto const& set = facts.set.value();
    Lines lines;
    for (auto const& service : set.services) {
        if (!service.only_pod.empty()) {
            lines.push_back(selecting(set, service, "null"));
        }
    }
    return lines;
}

Lines resume_operator(Facts const& facts)
{
    auto const& set = facts.set.value();
    if (set.operator_cluster.empty()) {
        return {};
    }
    return {fmt::format("{} label rabbitmqcluster {} rabbitmq.com/pauseReconciliation-", set.kubectl,
                        set.operator_cluster)};
}

std::string home_of_settings(Facts const& facts)
{
    auto const& set = facts.set.value();
    return !set.operator_cluster.empty() ? "spec.rabbitmq.additionalConfig of RabbitmqCluster " + set.operator_cluster
           : !set.helm_release.empty()   ? "the values of Helm release " + set.helm_release
           : set.config_maps.empty()     ? ""
                                         : fmt::format("ConfigMap {}", fmt::join(set.config_maps, " or "));
}

std::string shown(Lines const& lines)
{
    return lines.empty() ? "" : fmt::format("\n  {}", fmt::join(lines, "\n  "));
}

} // namespace rmqha::orchestrator
