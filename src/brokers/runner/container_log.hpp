#pragma once

#include "runner/container_tool.hpp"

#include <map>
#include <mutex>

// Internal to src/runner.
namespace rmqha::runner {

/// Finds the log file of a node in a running container: where a chart mounts its own /etc/rabbitmq, the node does not
/// log to its output. Thread-safe.
class LogFileFinder {
public:
    /// Empty if the node logs to its output. `run`: see Supervision.
    std::string find(std::string const& node, std::string const& run, ContainerProbe const& probe);

private:
    std::mutex m_mutex;
    std::map<std::pair<std::string, std::string>, std::string> m_files; ///< by node and run
};

} // namespace rmqha::runner
