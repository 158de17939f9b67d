#pragma once

#include "runner/runner.hpp"

#include <map>
#include <mutex>

// Whether a container has the memory for one of RabbitMQ's tools. Internal to src/runner.
namespace rmqha::runner {

/// To be run in the container.
std::vector<std::string> memory_use_command();
/// By the output of that: the bytes that the kernel cannot reclaim. Nothing if it does not show them. Pure.
std::optional<std::uint64_t> memory_use_in(std::string const& output);
/// See Runner::lack_of_memory(). The container has a limit. Pure.
std::string lack_of_memory_in(Container const& container, std::optional<std::uint64_t> used);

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
