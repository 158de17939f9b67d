#pragma once

#include "base/clock.hpp"
#include "config/node.hpp"
#include "config/option.hpp"

#include <functional>
#include <string>
#include <vector>

/// Finds clusters in Kubernetes and Docker, and the settings of a context for them.
namespace rmqha::discovery {

struct Cluster {
    std::string name{};
    std::string description{}; ///< "StatefulSet mq in namespace prod"
    std::vector<config::Node> nodes{};
    config::Values place{};  ///< runner.kind, runner.context, runner.namespace: equal for the same cluster
    config::Values access{}; ///< the other settings, but for the login
    config::Values login{};  ///< empty: none was found. Never a password, only where it is
    std::vector<std::string> warnings{};
};

/// Runs kubectl or docker, and returns its output. Throws Error(denied) if it lacks a right, else Error(unavailable).
using Tool = std::function<std::string(std::vector<std::string> const& argv)>;

/// The real one. `stop` must outlive it.
Tool make_tool(base::TimePoint deadline, base::Stop const& stop);

/// Empty: any, or the tool's current one.
struct Search {
    std::string name{};
    std::string context{};
    std::string name_space{};
};

/// A StatefulSet of the Cluster Operator, Bitnami's chart, `cluster init`, or another with the official image. Throws
/// Error(no) if there is none, Error(usage) if there are several, and what the tool throws.
Cluster find_in_kubernetes(Search const& search, Tool const& tool);

/// A container, or the brokers of a Compose project. Throws as find_in_kubernetes() does.
Cluster find_in_docker(Search const& search, Tool const& tool);

} // namespace rmqha::discovery
