#pragma once

#include "release/releases.hpp"

#include <sys/types.h>

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

/// Files that deploy a cluster: for Docker Compose, Kubernetes, or hosts of one's own. Each setting has its reason
/// beside it. Pure.
namespace rmqha::deploy {

constexpr std::uint64_t k_mebibyte = 1024ULL * 1024;

/// What all ways of deploying have in common.
struct Cluster {
    std::string name;                 ///< of the cluster, and of all that is made for it: letters, digits and hyphens
    release::Series series;           ///< of RabbitMQ, 3.10 or newer
    std::vector<std::string> hosts;   ///< of the nodes, which are called rabbit@HOST
    std::vector<std::string> plugins; ///< besides rabbitmq_management and rabbitmq_prometheus
    std::optional<std::uint64_t> memory; ///< bytes that a node may take; none: those of its host

    /// The newest patch of the series, which is what gets installed.
    release::Version version() const { return {series, std::numeric_limits<int>::max()}; }
};

/// What nobody else may read.
struct Secrets {
    std::string cookie;             ///< that lets nodes and tools of this cluster talk to each other
    std::string password;           ///< of the administrator, "admin"
    std::string monitor_password{}; ///< of the user "monitor"; empty: there is no such user
};

struct File {
    std::string path; ///< below the folder of the deployment
    std::string text;
    mode_t mode = 0644;
    bool derived = false; ///< a secret that repeats a part of another, so that it can be written again

    /// Kept when it is there already: the running cluster has it.
    bool secret() const { return mode == 0600; }
};

} // namespace rmqha::deploy
