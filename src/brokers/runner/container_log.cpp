#include "runner/container_log.hpp"

#include "runner/startup_output.hpp"

namespace rmqha::runner {

std::string LogFileFinder::find(std::string const& node, std::string const& run, ContainerProbe const& probe)
{
    constexpr std::uint64_t k_since_banner = 50'000;
    if (std::lock_guard const lock(m_mutex); m_files.contains({node, run})) {
        return m_files.at({node, run});
    }
    try {
        auto const file = log_file_in(probe.output(k_since_banner));
        if (!file) { // a node that waits for its peers has printed no banner yet
            auto const usual = "/var/log/rabbitmq/" + node + ".log";
            return probe.exec({"test", "-s", usual}).status == 0 ? usual : "";
        }
        std::lock_guard const lock(m_mutex);
        return m_files[{node, run}] = *file;
    } catch (base::Error const&) { // reading the log will say why
        return {};
    }
}

} // namespace rmqha::runner
