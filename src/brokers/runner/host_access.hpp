#pragma once

#include "base/error.hpp"
#include "config/settings.hpp"
#include "runner/runner.hpp"
#include "tunnel/ssh_masters.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::runner {

/// A node's host has no such program, or not in PATH.
class NoProgram : public base::Error {
public:
    using base::Error::Error;
};

/// Runs programs on nodes' hosts, this one or others by ssh. Nodes are named as the cluster names them. Thread-safe.
class HostAccess {
public:
    using Words = std::vector<std::string>;

    HostAccess(config::Settings settings, std::shared_ptr<tunnel::SshMasters> masters);

    config::Settings const& settings() const noexcept { return m_settings; }

    /// Runs the job as it is, by sudo if that is wished. Throws as a Runner does, NoProgram among it.
    base::Finished run(std::string const& node, Job const& job, base::Stop const& stop) const;
    /// The same, and returns what it wrote; throws Error(unavailable) when it did not end with 0.
    std::string run_well(std::string const& node, Job const& job, base::Stop const& stop) const;
    /// Runs them one after the other, in one ssh session. Throws only what concerns them all.
    std::vector<base::RunResult> run_all(std::string const& node, std::vector<Words> const& commands,
                                         base::TimePoint deadline, base::Stop const& stop) const;
    /// What `command` prints of `path`. The stream must not outlive this.
    std::unique_ptr<Stream> read(std::string const& node, std::string const& path, Words const& command) const;

    /// See Runner::lock_hosts(). Null if the host cannot be locked.
    std::unique_ptr<Stream> lock(std::string const& node, base::Stop const& stop) const;

    /// What a person would type here for it.
    std::string typed(std::string const& node, Words const& argv) const;

private:
    Words sudo(Words words) const;
    std::optional<std::string> destination_of(std::string const& node) const;
    base::Command ssh_command(std::string const& node, std::string const& line, base::TimePoint deadline,
                              base::Stop const& stop) const;
    base::Command command_of(std::string const& node, Words const& words, base::TimePoint deadline,
                             base::Stop const& stop) const;

    config::Settings const m_settings;
    std::string const m_here;
    std::shared_ptr<tunnel::SshMasters> const m_masters;
};

std::string own_host_name();

} // namespace rmqha::runner
