#include "runner/container_pod.hpp"

#include "base/json.hpp"
#include "base/units.hpp"
#include "runner/kubernetes_json.hpp"
#include "runner/probes.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace rmqha::runner {
namespace {

using PodJson = nlohmann::json;

/// The Cluster Operator and rmqha call rabbitmq-upgrade. Bitnami's script stops the node without draining it.
bool has_draining_hook(PodJson const& container)
{
    auto const hook = base::json_text(part_at(container, "/lifecycle/preStop/exec/command"));
    return hook.contains("rabbitmq-upgrade") && hook.contains("drain");
}

/// Maintenance mode closes the ports of clients and of the management API.
bool probes_client_port(PodJson const& container)
{
    constexpr std::array k_signs{"5672", "5671", "amqp", "management", "/api/", "check_port_", "check_protocol_"};
    auto probe = base::json_text(part_at(container, "/livenessProbe"));
    if (auto const between_nodes = probe.find("25672"); between_nodes != std::string::npos) {
        probe.erase(between_nodes, 5);
    }
    return std::ranges::any_of(k_signs, [&](char const* sign) { return probe.contains(sign); });
}

/// That of a container cannot exceed that of its pod.
std::optional<std::uint64_t> memory_limit_of(PodJson const& pod, PodJson const& container)
{
    return quantity_at(container, "/resources/limits/memory").or_else([&] {
        return quantity_at(pod, "/spec/resources/limits/memory");
    });
}

std::string loss_by_deleting(PodJson const& pod, PodJson const& volume)
{
    if (part_at(pod, "/metadata/ownerReferences").empty()) {
        return "its pod has no controller that would create it again";
    }
    if (volume.contains("emptyDir") || volume.contains("ephemeral")) {
        return "its data is on a temporary volume, which is deleted with its pod";
    }
    // With such a volume elsewhere, the node's home is probably not where it is expected.
    auto const& volumes = part_at(pod, "/spec/volumes");
    bool const persists = std::any_of(volumes.begin(), volumes.end(), [](auto const& one) {
        return one.contains("persistentVolumeClaim") || one.contains("hostPath");
    });
    return volume.is_null() && !persists ? "its data is on no volume, and is deleted with its pod" : "";
}

} // namespace

std::optional<Pod> read_pod(std::string_view json, PodLayout const& layout, std::chrono::system_clock::time_point now)
{
    auto const pod = base::parsed_json<PodJson>(json);
    if (!pod.is_object()) {
        return std::nullopt;
    }
    auto const& container = container_in(pod, layout.container);
    auto const name = text_at(container, "/name");
    if (container.is_null()) {
        return std::nullopt;
    }
    // By its name: the kubelet sorts these, so a sidecar may come first.
    auto const& status = item_named(part_at(pod, "/status/containerStatuses"), name);
    auto const data = data_directory(layout.data, [&](auto const& variable) {
        return variable_of(container, variable, {text_at(pod, "/metadata/name"), text_at(pod, "/metadata/namespace")});
    });
    auto const& volume = item_named(part_at(pod, "/spec/volumes"), volume_at(container, data));
    auto const& count = part_at(status, "/restartCount");
    auto const restarts = count.is_number_unsigned() ? count.get<unsigned>() : 0U;
    bool const running = !part_at(status, "/state/running").is_null();
    bool const exited = !part_at(status, "/state/terminated").is_null();
    bool const deleted = !part_at(pod, "/metadata/deletionTimestamp").is_null();
    auto const& last_exit = part_at(status, exited ? "/state/terminated" : "/lastState/terminated");
    auto const& code = part_at(last_exit, "/exitCode");
    auto const reason = text_at(status, exited ? "/state/terminated/reason" : "/state/waiting/reason");
    bool const has_exited = exited || !part_at(status, "/lastState/terminated").is_null();
    auto const uptime = age_at(status, "/state/running/startedAt", now);
    auto const probes = readiness_of_pod(pod, container, uptime.value_or(std::chrono::seconds()));
    Supervision const supervision{.supervisor = "Kubernetes",
                                  .state = deleted          ? "Terminating"
                                           : running        ? "Running"
                                           : reason.empty() ? "Pending"
                                                            : reason,
                                  .result = exit_text(code.is_number_integer() ? code.get<int>() : 0),
                                  .run = text_at(status, "/containerID"),
                                  .restarts = restarts,
                                  .backing_off = !running && has_exited && !deleted,
                                  .out_of_memory = text_at(last_exit, "/reason") == "OOMKilled",
                                  .readiness = running ? std::optional(probes.readiness) : std::nullopt,
                                  .memory_limit = memory_limit_of(pod, container)};
    return Pod{.inspection = {.process = running ? ProcessState::running : ProcessState::stopped,
                              .container = Container{.drains_on_stop = has_draining_hook(container),
                                                     .restarts_when_drained = probes_client_port(container),
                                                     .lost_on_stop = loss_by_deleting(pod, volume),
                                                     .memory_limit = supervision.memory_limit,
                                                     .probes_run_tools =
                                                         runs_broker_tool(part_at(container, "/readinessProbe")) ||
                                                         runs_broker_tool(part_at(container, "/livenessProbe"))},
                              .supervision = supervision,
                              .uptime = uptime,
                              .started = !deleted && (running || has_exited),
                              .terminating = deleted,
                              // While it waits for its restart, the current log is that of its last run.
                              .has_previous_log = restarts > 0 && (running || exited),
                              .probed_pod = running && probes.probe_fails ? text_at(pod, "/metadata/uid") : "",
                              .data = data},
               .claim = text_at(volume, "/persistentVolumeClaim/claimName")};
}

} // namespace rmqha::runner
