#include "deploy/broker_conf.hpp"
#include "deploy/deploy.hpp"
#include "deploy/placement.hpp"
#include "deploy/template.hpp"
#include "release/features.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace rmqha::deploy {
namespace {

constexpr std::string_view k_operator =
    R"(# %name%: RabbitMQ %series% on %count% pods, for RabbitMQ's Cluster Operator, which makes the cookie and the first user.
# %survival%
#
#     kubectl apply -f rabbitmq.yaml

apiVersion: rabbitmq.com/v1beta1
kind: RabbitmqCluster
metadata:
  name: %yaml_name%
  namespace: %namespace%
  %annotations%
spec:
  replicas: %count%
  image: rabbitmq:%series%-management
  # An hour to hand over queues. The operator's default is a week, in which nobody notices a pod that hangs.
  terminationGracePeriodSeconds: 3600
  # Without a limit for the CPU: a throttled node misses heartbeats.
  resources:
    requests: {cpu: "1", memory: %memory%Mi}
    limits: {memory: %memory%Mi}
  persistence:
    %storage_class%
    storage: %disk%Mi
  rabbitmq:
    %plugins%
    # Peers, partitions and memory are the operator's.
    additionalConfig: |
      %conf%
  %affinity%
  %spread%
---
# Drained nodes, and upgrades of Kubernetes itself, take one pod at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: %yaml_name%
  namespace: %namespace%
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: %yaml_name%}
)";

constexpr std::string_view k_legacy_probe =
    R"(# The operator's usual startup probe asks a health check that this release does not have: no pod would get ready.
annotations: {rabbitmq.com/legacy-startup-probe: "true"})";

constexpr std::string_view k_override = R"(override:
  statefulSet:
    spec:
      template:
        spec:
          containers: []
          %constraint%)";

} // namespace

std::vector<File> files_for_operator(Kubernetes const& wanted)
{
    auto const& cluster = wanted.cluster;
    auto const selector = fmt::format("app.kubernetes.io/name: {}", yaml_text(cluster.name)); // the operator's label
    auto const constraint = spread_constraint(selector, wanted.zones);
    auto const plugins = cluster.plugins.empty() // besides management and prometheus, which the operator enables
                             ? ""
                             : fmt::format("additionalPlugins: [{}]", fmt::join(cluster.plugins, ", "));
    return {{"rabbitmq.yaml",
             filled(k_operator, {{"name", cluster.name},
                                 {"yaml_name", yaml_text(cluster.name)},
                                 {"namespace", yaml_text(wanted.name_space)},
                                 {"annotations", release::has(cluster.version(), release::Feature::cluster_size_check)
                                                     ? ""
                                                     : std::string(k_legacy_probe)},
                                 {"series", to_string(cluster.series)},
                                 {"count", std::to_string(cluster.hosts.size())},
                                 {"survival", survival_of(wanted)},
                                 {"memory", mebibytes(cluster.memory.value_or(0))},
                                 {"disk", mebibytes(wanted.disk)},
                                 {"storage_class", storage_class(wanted)},
                                 {"plugins", plugins},
                                 {"conf", without_last_line_end(queue_settings(cluster) + disk_setting(cluster))},
                                 {"affinity", without_last_line_end(affinity(selector, wanted.zones))},
                                 {"spread", constraint.empty() ? ""
                                                               : without_last_line_end(filled(
                                                                     k_override, {{"constraint", constraint}}))}})}};
}

} // namespace rmqha::deploy
