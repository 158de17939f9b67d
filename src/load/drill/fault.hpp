#pragma once

#include "base/clock.hpp"

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::base {
class Stop;
}
namespace rmqha::runner {
class Runner;
}

namespace rmqha::drill {

enum class FaultKind {
    kill,              ///< SIGKILL for the node
    pause,             ///< SIGSTOP: its ports stay open, nothing answers
    stop_app,          ///< RabbitMQ stops in order, Erlang stays up
    restart,           ///< stopped in order and started at once
    partition,         ///< cut off from its peers, not from its clients
    close_connections, ///< the node closes every connection of its clients
    memory_alarm,      ///< publishers are blocked, all over the cluster
    drain,             ///< maintenance mode: it hands its leaders and clients on
    command,           ///< what the user's own command does
};
/// As users write it: "stop-app".
std::string_view to_string(FaultKind kind);

/// What it costs the cluster's clients until it is mended, for whoever is asked first. Pure.
std::string_view cost_of(FaultKind kind);

/// Every kind but `command`, in the order of the list above.
std::vector<FaultKind> node_faults();

/// Something broken, and how it is mended.
class Fault {
public:
    Fault() = default;
    Fault(Fault const&) = delete;
    Fault& operator=(Fault const&) = delete;
    virtual ~Fault() = default;

    /// Breaks it. Returns when it is done to the node; throws Error(unavailable) when that is not possible, also not in
    /// time, and Interrupted.
    virtual void begin() = 0;
    /// Makes the node whole again, and waits until the cluster is; also after a begin() that threw, and more than once.
    /// Throws Error(unavailable) when the cluster does not become whole. No stop ends it early: a cluster must not be
    /// left broken.
    virtual void mend() = 0;
};

/// The cluster that a node is broken of. References must outlive the fault.
struct Site {
    runner::Runner& runner;
    std::vector<std::string> nodes; ///< all of the cluster's, by their names
    /// Returns when each of these serves and sees all of the cluster; throws Error(unavailable) when one does not in
    /// time. No stop ends it.
    std::function<void(std::vector<std::string> const& nodes, base::milliseconds patience)> await;
    base::Clock& clock;
    base::Stop const& stop;
    /// Before the repair of a fault other than a partition restarts nodes; throws Error if it must not.
    std::function<void()> before_restart = [] {};
    std::function<void(std::string const& warning)> warn = [](std::string const&) {};
};
/// Breaks and mends nodes with what their hosts have for that. A partition leaves them connected to each other.
std::unique_ptr<Fault> make_group_fault(FaultKind kind, std::vector<std::string> const& nodes, Site const& site);

/// How others break and mend: commands for /bin/sh, run with RMQHA_DRILL_NODE in their environment.
struct OwnFault {
    std::string begin;
    std::string mend; ///< empty: nothing is to be done
    std::string node;
    base::milliseconds patience = std::chrono::minutes(3); ///< for either
    std::vector<std::string> more_nodes{};                 ///< the commands run for these too, at the same time
};
/// `whole` waits until the cluster is whole again after mending, also when no command mends; it throws base::Error when
/// it does not become so.
std::unique_ptr<Fault> make_own_fault(OwnFault own, base::Clock& clock, base::Stop const& stop,
                                      std::function<void()> whole);

} // namespace rmqha::drill
