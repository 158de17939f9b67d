#include "deploy/placement.hpp"

#include "deploy/template.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace rmqha::deploy {
namespace {

constexpr std::string_view k_affinity = R"(affinity:
  # Two nodes on one host would be lost together.
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector: {matchLabels: {%selector%}}
  %zones%
)";

constexpr std::string_view k_zones = R"(nodeAffinity:
  requiredDuringSchedulingIgnoredDuringExecution:
    nodeSelectorTerms:
      - matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [%zones%]}])";

constexpr std::string_view k_constraint =
    R"(# As many nodes in each zone: a pod that finds no place there waits, instead of putting the majority into one zone.
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: DoNotSchedule
    labelSelector: {matchLabels: {%selector%}}
)";

} // namespace

std::string survival_of(Kubernetes const& wanted)
{
    auto const nodes = static_cast<int>(wanted.cluster.hosts.size());
    return wanted.zones.empty() ? survival(nodes) : survival(spread(nodes, wanted.zones));
}

std::string affinity(std::string const& selector, std::vector<std::string> const& zones)
{
    auto const values = fmt::format("\"{}\"", fmt::join(zones, "\", \""));
    return filled(k_affinity,
                  {{"selector", selector}, {"zones", zones.empty() ? "" : filled(k_zones, {{"zones", values}})}});
}

std::string spread_constraint(std::string const& selector, std::vector<std::string> const& zones)
{
    return zones.empty() ? "" : filled(k_constraint, {{"selector", selector}});
}

std::string storage_class(Kubernetes const& wanted)
{
    return wanted.storage_class.empty() ? "" : "storageClassName: " + yaml_text(wanted.storage_class);
}

std::string mebibytes(std::uint64_t bytes)
{
    return std::to_string(bytes / k_mebibyte);
}

} // namespace rmqha::deploy
