#pragma once

#include "runner/container_tool.hpp"

#include <map>
#include <mutex>
#include <set>

// Whether a container has the memory for one of RabbitMQ's tools. Internal to src/runner.
namespace rmqha::runner {

/// The bytes that the kernel cannot reclaim, by memory.stat or by the status of all processes. Nothing if the text does
/// not show them. Pure.
std::optional<std::uint64_t> memory_use_in(std::string const& output);
/// See Runner::lack_of_memory(). The container has a limit. Pure.
std::string lack_of_memory_in(Container const& container, std::optional<std::uint64_t> used);

/// Thread-safe.
class MemoryGauge {
public:
    /// See Runner::lack_of_memory().
    std::string lack_of_memory(std::string const& node, ContainerProbe const& probe, base::Stop const& stop);

private:
    base::SystemClock m_clock;
    std::mutex m_mutex;
    std::set<std::string> m_unlimited; ///< nodes whose containers have no memory limit
};

/// What a tool passes where there is no room for it. Thread-safe.
class ToolGate {
public:
    explicit ToolGate(std::function<void(std::string const&)> warn) : m_warn(std::move(warn)) {}

    void set_consent(Consent const& consent);
    /// Calls `tool` if there is consent, and else throws NoRoom. Such tools run one at a time, and none runs after one
    /// was killed: so consent costs at most one node.
    base::Finished pass(std::string const& node, std::string const& lack, std::function<base::Finished()> const& tool);

private:
    std::function<void(std::string const&)> const m_warn;
    std::mutex m_mutex;
    Consent m_consent;
    std::map<std::string, bool> m_answers; ///< by node
    bool m_has_killed = false;
};

} // namespace rmqha::runner
