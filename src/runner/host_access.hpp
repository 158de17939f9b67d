#pragma once

#include "base/error.hpp"
#include "config/settings.hpp"
#include "runner/runner.hpp"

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

    explicit HostAccess(config::Settings settings);

    /// Runs the job as it is, by sudo if that is wished. Throws as a Runner does, NoProgram among it.
    base::Finished run(std::string const& node, Job const& job, base::Stop const& stop) const;
    /// The same, and returns what it wrote; throws Error(unavailable) when it did not end with 0.
    std::string run_well(std::string const& node, Job const& job, base::Stop const& stop) const;
    std::unique_ptr<Stream> read(std::string const& node, std::string const& path, std::uint64_t most) const;

    /// What a person would type here for it.
    std::string typed(std::string const& node, Words const& argv) const;

private:
    Words sudo(Words words) const;
    std::optional<std::string> destination_of(std::string const& node) const;
    base::Command command_of(std::optional<std::string> const& destination, Words const& words,
                             base::TimePoint deadline) const;

    config::Settings const m_settings;
    std::string const m_here;
};

std::string own_host_name();

} // namespace rmqha::runner
