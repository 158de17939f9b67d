#include "runner/stateful_set_reading.hpp"

#include "base/json.hpp"
#include "base/units.hpp"
#include "runner/kubernetes_json.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <map>

namespace rmqha::runner {
namespace {

using nlohmann::json;
using std::chrono::seconds;
using Instant = std::chrono::system_clock::time_point;

constexpr auto* k_pod_name_label = "statefulset.kubernetes.io/pod-name";

/// The Cluster Operator asks the management API; its releases 2.19.2 to 2.21 evaluate the function behind that.
bool needs_target_size(json const& probe)
{
    auto text = base::json_text(probe);
    std::ranges::replace(text, '_', '-');
    return text.contains("reached-target-cluster-size");
}

/// Listeners open, and RabbitMQ counts as running, only when the node has booted. The ports of epmd and of the
/// distribution are open before, and `ping` answers then.
bool needs_booted_node(json const& probe)
{
    auto const& port = part_at(probe, "/tcpSocket/port");
    constexpr std::array k_early_ports{"4369", "25672", "\"epmd\"", "\"dist\"", "\"clustering\"", "\"cluster-rpc\""};
    auto const command = base::json_text(part_at(probe, "/exec/command"));
    constexpr std::array k_late_checks{"check_", "status", "await_", "curl", "wget", "health"};
    return probe.contains("httpGet") || needs_target_size(probe) ||
           (!port.is_null() && std::ranges::count(k_early_ports, base::json_text(port)) == 0) ||
           std::ranges::any_of(k_late_checks, [&](auto check) { return command.contains(check); });
}

std::vector<std::string> config_maps_in(json const& volumes)
{
    std::vector<std::string> names;
    auto const add = [&names](json const& source) {
        auto const name = text_at(source, "/configMap/name");
        if (!name.empty() && std::ranges::count(names, name) == 0) {
            names.push_back(name);
        }
    };
    for (auto const& volume : volumes) {
        add(volume);
        std::ranges::for_each(part_at(volume, "/projected/sources"), add);
    }
    return names;
}

std::string what_blocks(json const& pod)
{
    for (auto const& condition : part_at(pod, "/status/conditions")) {
        if (text_at(condition, "/reason") == "Unschedulable") {
            return "it cannot be scheduled: " + text_at(condition, "/message");
        }
    }
    for (auto const* const list : {"/status/initContainerStatuses", "/status/containerStatuses"}) {
        for (auto const& status : part_at(pod, list)) {
            auto const reason = text_at(status, "/state/waiting/reason");
            bool const is_init_loop =
                reason == "CrashLoopBackOff" && std::string_view(list).starts_with("/status/init");
            if (is_init_loop || reason.contains("Image") || reason.ends_with("Error")) {
                return fmt::format("container {}: {}", text_at(status, "/name"), reason);
            }
        }
    }
    return {};
}

void read_member_pod(SetMember& member, json const& pod, Instant now)
{
    using enum SetMember::State;
    bool is_ready = false;
    for (auto const& condition : part_at(pod, "/status/conditions")) {
        if (text_at(condition, "/type") == "Ready" && text_at(condition, "/status") == "True") {
            is_ready = true;
            member.ready_for = age_at(condition, "/lastTransitionTime", now).value_or(seconds());
        }
    }
    member.state = !text_at(pod, "/metadata/deletionTimestamp").empty() ? terminating
                   : is_ready                                           ? ready
                   : text_at(pod, "/status/phase") == "Running"         ? starting
                                                                        : pending;
    if (member.state == terminating) { // the timestamp is the end of the grace period
        member.terminating_for = age_at(pod, "/metadata/deletionTimestamp", now).value_or(seconds()) +
                                 seconds(number_at(pod, "/metadata/deletionGracePeriodSeconds", 0));
    } else if (member.state == pending) {
        member.blocked_by = what_blocks(pod);
    }
}

std::vector<SetMember> members_of(StatefulSet const& set, json const& pods, json const& others, Instant now)
{
    std::map<int, SetMember> found;
    for (auto const& item : part_at(pods, "/items")) {
        if (auto const blank = set.member(text_at(item, "/metadata/name")); blank.ordinal >= 0) {
            read_member_pod(found.try_emplace(blank.ordinal, blank).first->second, item, now);
        }
    }
    for (auto const& item : part_at(others, "/items")) {
        auto const name = text_at(item, "/metadata/name");
        auto const blank = set.member(name.substr(std::min(set.claim_template.size() + 1, name.size())));
        if (text_at(item, "/kind") == "PersistentVolumeClaim" && blank.ordinal >= 0 && blank.claim == name &&
            text_at(item, "/metadata/deletionTimestamp").empty()) {
            found.try_emplace(blank.ordinal, blank).first->second.claim_age =
                age_at(item, "/metadata/creationTimestamp", now);
        }
    }
    std::vector<SetMember> members;
    std::ranges::transform(found, std::back_inserter(members), [](auto const& one) { return one.second; });
    return members;
}

std::vector<ClientService> services_of(json const& labels, json const& others)
{
    std::vector<ClientService> services;
    for (auto const& item : part_at(others, "/items")) {
        auto selector = part_at(item, "/spec/selector");
        if (text_at(item, "/kind") != "Service" || !selector.is_object() ||
            text_at(item, "/spec/clusterIP") == "None") {
            continue;
        }
        ClientService service{text_at(item, "/metadata/name"), selector.value(k_pod_name_label, "")};
        selector.erase(k_pod_name_label);
        bool selects = !selector.empty();
        for (auto const& [name, value] : selector.items()) {
            selects = selects && labels.contains(name) && labels.at(name) == value;
        }
        // One that is named after its pod is meant for that pod alone.
        if (selects && (service.only_pod.empty() || !service.name.starts_with(service.only_pod))) {
            services.push_back(std::move(service));
        }
    }
    return services;
}

} // namespace

SetMember StatefulSet::member(std::string const& pod) const
{
    if (auto const found = std::ranges::find(members, pod, &SetMember::pod); found != members.end()) {
        return *found;
    }
    if (set_name_of(pod) != name) {
        return {.pod = pod};
    }
    return {.pod = pod,
            .ordinal = static_cast<int>(base::parse_integer(pod.substr(name.size() + 1), 0, INT32_MAX).value_or(-1)),
            .claim = claim_template.empty() ? "" : fmt::format("{}-{}", claim_template, pod)};
}

std::string set_name_of(std::string const& pod)
{
    auto const dash = pod.find_last_not_of("0123456789");
    return dash != std::string::npos && pod[dash] == '-' && dash + 1 < pod.size() ? pod.substr(0, dash) : "";
}

std::string selector_of(std::string_view set)
{
    std::string selector;
    auto const parsed = base::parsed_json<json>(set);
    for (auto const& [name, value] : part_at(parsed, "/spec/selector/matchLabels").items()) {
        selector += fmt::format("{}{}={}", selector.empty() ? "" : ",", name, text_at(value, ""));
    }
    return selector;
}

StatefulSet read_stateful_set(SetListing const& listing, PodLayout const& layout)
{
    auto const described = base::parsed_json<json>(listing.set);
    auto const& pod = part_at(described, "/spec/template");
    auto const& container = container_in(pod, layout.container);
    auto const hook = base::json_text(part_at(container, "/lifecycle/preStop/exec/command"));
    StatefulSet set{.name = text_at(described, "/metadata/name"),
                    .container = text_at(container, "/name"),
                    .replicas = number_at(described, "/spec/replicas", 1),
                    .first_ordinal = number_at(described, "/spec/ordinals/start", 0),
                    .is_ordered = text_at(described, "/spec/podManagementPolicy") != "Parallel",
                    .readiness_needs_peers = needs_booted_node(part_at(container, "/readinessProbe")) ||
                                             needs_booted_node(part_at(container, "/startupProbe")),
                    .startup_needs_all = needs_target_size(part_at(container, "/startupProbe")),
                    .hook_needs_peers = hook.contains("await_online_"),
                    .helm_release = text_at(described, "/metadata/annotations/meta.helm.sh~1release-name"),
                    .deletes_claims =
                        text_at(described, "/spec/persistentVolumeClaimRetentionPolicy/whenScaled") == "Delete",
                    .config_maps = config_maps_in(part_at(pod, "/spec/volumes"))};
    for (auto const& owner : part_at(described, "/metadata/ownerReferences")) {
        if (text_at(owner, "/kind") == "RabbitmqCluster") {
            set.operator_cluster = text_at(owner, "/name");
        }
    }
    for (auto const& fields : part_at(described, "/metadata/managedFields")) {
        if (text_at(fields, "/operation") == "Apply" && !part_at(fields, "/fieldsV1/f:spec/f:selector").is_null()) {
            set.applier = text_at(fields, "/manager");
        }
    }
    auto const data = data_directory(layout.data, [&](auto const& name) { return variable_of(container, name, {}); });
    for (auto const& claim : part_at(described, "/spec/volumeClaimTemplates")) {
        if (auto const name = text_at(claim, "/metadata/name"); name == volume_at(container, data)) {
            set.claim_template = name;
        }
    }
    auto const others = base::parsed_json<json>(listing.others);
    set.members = members_of(set, base::parsed_json<json>(listing.pods), others, listing.now);
    set.services = services_of(part_at(pod, "/metadata/labels"), others);
    return set;
}

} // namespace rmqha::runner
