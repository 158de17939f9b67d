#include "runner/tool_room.hpp"

#include "base/units.hpp"

#include <fmt/format.h>

#include <sstream>

namespace rmqha::runner {
namespace {

std::vector<std::string> memory_use_command()
{
    // Control groups v1, then v2. A sandbox such as gVisor may show neither.
    return {"sh", "-c",
            R"sh(cd /sys/fs/cgroup && cat memory/memory.stat || )sh"
            R"sh(cat "./$(sed -n s/^0:://p /proc/self/cgroup)/memory.stat" || )sh"
            "grep -hs ^VmRSS: /proc/[0-9]*/status"};
}

} // namespace

std::optional<std::uint64_t> memory_use_in(std::string const& output)
{
    std::map<std::string, std::uint64_t> sums;
    std::istringstream lines(output);
    for (std::string line; std::getline(lines, line);) {
        std::string key;
        std::uint64_t amount = 0;
        std::istringstream(line) >> key >> amount;
        sums[key] += amount;
    }
    if (sums.contains("total_rss")) {
        return sums["total_rss"] + sums["total_shmem"];
    }
    if (sums.contains("anon")) {
        return sums["anon"] + sums["shmem"] + sums["sock"] + sums["kernel_stack"] + sums["pagetables"] +
               sums["slab_unreclaimable"];
    }
    return sums.contains("VmRSS:") ? std::optional(sums["VmRSS:"] * 1024) : std::nullopt;
}

std::string lack_of_memory_in(Container const& container, std::optional<std::uint64_t> used)
{
    constexpr std::uint64_t k_tool = 80U << 20U; // measured: 67 to 75 MiB
    auto const limit = container.memory_limit.value_or(UINT64_MAX);
    auto const needed = container.probes_run_tools ? 2 * k_tool : k_tool;
    if (!used) {
        return fmt::format("it is not known how much of its container's {} is in use", base::format_size(limit));
    }
    return *used + needed <= limit
               ? ""
               : fmt::format("its container uses {} of {}, and a tool takes {}{}", base::format_size(*used),
                             base::format_size(limit), base::format_size(k_tool),
                             container.probes_run_tools ? ", as does that of its probe" : "");
}

std::string MemoryGauge::lack_of_memory(std::string const& node, ContainerProbe const& probe, base::Stop const& stop)
{
    if (std::lock_guard const lock(m_mutex); m_unlimited.contains(node)) {
        return {};
    }
    auto const now = probe.inspect();
    if (now.process != ProcessState::running || !now.container) {
        return {};
    }
    if (!now.container->memory_limit) {
        std::lock_guard const lock(m_mutex);
        m_unlimited.insert(node);
        return {};
    }
    // A probe's tool may be running just now, and must not count twice.
    for (int readings = now.container->probes_run_tools ? 3 : 1;;) {
        auto lack = lack_of_memory_in(*now.container, memory_use_in(probe.exec(memory_use_command()).output));
        if (lack.empty() || --readings == 0) {
            return lack;
        }
        m_clock.sleep_until(m_clock.now() + std::chrono::seconds(1), stop);
    }
}

void ToolGate::set_consent(Consent const& consent)
{
    std::lock_guard const lock(m_mutex);
    m_consent = consent;
    m_answers.clear();
}

base::Finished ToolGate::pass(std::string const& node, std::string const& lack,
                              std::function<base::Finished()> const& tool)
{
    constexpr int k_killed = 137;
    std::lock_guard const lock(m_mutex);
    auto const refusal =
        fmt::format("{}: RabbitMQ's tools are not run there, since they could get the node killed: {}", node, lack);
    if (!m_answers.contains(node)) {
        m_answers[node] = !m_has_killed && m_consent && m_consent(node, lack);
        if (!m_consent && m_warn) {
            m_warn(refusal);
        }
    }
    if (!m_answers[node] || m_has_killed) {
        throw NoRoom(refusal);
    }
    auto finished = tool();
    if (finished.status == k_killed) {
        m_has_killed = true;
        throw NoRoom(node + ": its container ran out of memory, and the node may have been killed");
    }
    return finished;
}

} // namespace rmqha::runner
