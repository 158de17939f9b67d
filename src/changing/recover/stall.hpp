#pragma once

#include "recover/decision.hpp"

// How a recovery measures its waits, and what it does about one that makes no progress. All pure.
namespace rmqha::recover {

/// For a pod that has not started: Kubernetes takes six minutes to detach the volume of a lost host.
inline constexpr std::chrono::minutes k_pod_patience{10};

/// What the node has logged, read and written.
Progress progress_of(Node const& node);
/// The same of all that do not serve: one may be waiting for another.
Progress progress_of_boots(Facts const& facts);

/// Whom the node is to try in an inquiry: those that run, and that it is not known to be connected to.
std::vector<std::string> peers_to_try(Facts const& facts, Node const& node);

struct Stall {
    Wait const& wait;
    bool is_over; ///< see procedure::Work::inquire()
    Wanted const& wanted;
    Tried const& tried;
    std::function<Decision(Facts const&, Tried const&)> decide; ///< as it has come to the wait
};
/// By the facts of an inquiry.
std::optional<Decision> step_for_stall(Facts const& facts, Stall const& stall);

} // namespace rmqha::recover
