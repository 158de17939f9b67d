#pragma once

#include "deploy/deploy.hpp"

namespace rmqha::deploy {

// What the manifests for Kubernetes and for the Cluster Operator share. `selector`: the label of the cluster's pods.

/// What the cluster survives, by its nodes or by its zones.
std::string survival_of(Kubernetes const& wanted);

/// Each node on a host of its own, in the zones wanted.
std::string affinity(std::string const& selector, std::vector<std::string> const& zones);
/// As many nodes in each zone; empty without zones.
std::string spread_constraint(std::string const& selector, std::vector<std::string> const& zones);

/// Empty for the default one.
std::string storage_class(Kubernetes const& wanted);
std::string mebibytes(std::uint64_t bytes);

} // namespace rmqha::deploy
