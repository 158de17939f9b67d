#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::runner {

/// One ordinal of a StatefulSet: its pod and its claim, either of which may be missing.
struct SetMember {
    enum class State {
        absent,
        pending,  ///< it is not scheduled, or its containers are not running yet
        starting, ///< they run, but it is not ready
        ready,
        terminating, ///< it was deleted, and its preStop hook or its containers have not ended
    };
    std::string pod;
    int ordinal = -1; ///< -1: the name is not one of this set
    State state = State::absent;
    std::string blocked_by{};               ///< of a pending pod, what Kubernetes says that will not pass by itself
    std::chrono::seconds terminating_for{}; ///< by this host's clock, as are the following
    std::chrono::seconds ready_for{};
    std::string claim{};                             ///< the name of that for its data; empty: the set has no template
    std::optional<std::chrono::seconds> claim_age{}; ///< nothing: it does not exist, or is being deleted
};

/// A Service with a cluster IP, through which clients reach the pods.
struct ClientService {
    std::string name;
    std::string only_pod{}; ///< that its selector is narrowed to; empty: it selects all
};

/// What Kubernetes wants of a cluster's pods, and what it has.
struct StatefulSet {
    std::string name;
    std::string kubectl{};   ///< what begins a command line for its namespace
    std::string container{}; ///< the broker's
    int replicas = 0;
    int first_ordinal = 0;
    bool is_ordered = false;            ///< OrderedReady: a pod is created only when those before it are ready
    bool readiness_needs_peers = false; ///< a node is not ready while it waits for other nodes
    bool startup_needs_all = false;     ///< a new container is ready only when the cluster has its target size
    bool hook_needs_peers = false;      ///< the preStop hook waits until the other nodes have a majority
    std::string operator_cluster{};     ///< the RabbitmqCluster that owns it
    std::string helm_release{};
    std::string applier{}; ///< the field manager that applies it on the server's side, as Helm 4 does; empty: none
    bool deletes_claims = false; ///< of the pods that it is scaled down by
    std::string claim_template{};
    std::vector<std::string> config_maps{}; ///< that its pods mount
    std::vector<SetMember> members{};       ///< those that have a pod or a claim
    std::vector<ClientService> services{};

    /// Also for one that has neither.
    SetMember member(std::string const& pod) const;
    bool wants(int ordinal) const { return ordinal >= first_ordinal && ordinal < first_ordinal + replicas; }
};

} // namespace rmqha::runner
