#pragma once

#include "base/clock.hpp"

#include <string>

namespace rmqha::session {
class Session;
}

namespace rmqha::cmd {

/// The user's shell command that installs the new version, run on this host while a node is stopped.
struct UpgradeHook {
    std::string command;
    base::milliseconds timeout = std::chrono::minutes(30);

    /// Throws Error if it fails or takes too long.
    void run(session::Session& session, std::string const& node) const;
    /// As a line to type.
    std::string line(std::string const& node) const;
};

} // namespace rmqha::cmd
