#pragma once

#include "runner/supervision.hpp"

#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <string_view>

// The probes of pods, and the health checks of containers. Internal to src/runner. All of it is pure.
namespace rmqha::runner {

struct PodReadiness {
    Readiness readiness;
    bool probe_fails = false; ///< the pod's events say how
};
/// `container`: the broker's, which has run for `uptime`.
PodReadiness readiness_of_pod(nlohmann::json const& pod, nlohmann::json const& container, std::chrono::seconds uptime);

/// "last failed with: …", by what `kubectl get events -o json` has printed of the pod.
std::string last_probe_failure(std::string_view events);

/// Whether a probe or health check starts one of RabbitMQ's tools.
bool runs_broker_tool(nlohmann::json const& probe);

/// By what `docker inspect` prints of a container; nothing if it has no health check.
std::optional<Readiness> health_of_container(nlohmann::json const& described);

} // namespace rmqha::runner
