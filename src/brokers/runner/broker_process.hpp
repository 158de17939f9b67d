#pragma once

#include "runner/host_places.hpp"

#include <optional>
#include <string>
#include <vector>

namespace rmqha::runner {

/// The Erlang VM of a node.
struct BrokerProcess {
    std::string pid;
    bool in_pid_file = false; ///< false: it has only just started, or is shutting down
};

/// Finds the process of a node without asking a service manager. RabbitMQ writes its pid file some time after it has
/// started, and removes it when its shutdown begins, so the file alone is not enough. Throws as a Runner does.
class BrokerProcesses {
public:
    /// `home`: of the user that runs RabbitMQ. `access` and `places` must outlive this.
    BrokerProcesses(HostAccess const& access, HostPlaces& places, std::string home)
        : m_access(access), m_places(places), m_home(std::move(home))
    {
    }

    /// Throws Error(denied) if the pid file may not be read.
    std::optional<BrokerProcess> find(std::string const& node, base::TimePoint deadline, base::Stop const& stop) const;
    ProcessState state_of(std::string const& node, std::string const& pid, base::TimePoint deadline,
                          base::Stop const& stop) const;
    std::string pid_file(std::string const& node) const;

private:
    HostAccess const& m_access;
    HostPlaces& m_places;
    std::string m_home;
};

/// Lists all processes of a host, for status_in().
std::vector<std::string> process_list_command();
/// Stopped if there is no such process. Pure.
Status status_in(std::string const& process_list, std::string const& pid);

/// The ids of the brokers with this home directory, in the output of `pgrep -a beam`. Pure.
std::vector<std::string> brokers_in(std::string const& listing, std::string const& home);

/// Whether a process's environment, as /proc has it, names another node than `node`. Pure.
bool names_other_node(std::string const& environment, std::string const& node);

} // namespace rmqha::runner
