#pragma once

#include "session/session.hpp"

#include <string>
#include <vector>

namespace rmqha::transfer {

struct QueueCommand {
    std::string verb;
    std::vector<std::string> arguments; ///< queues and files
    std::vector<std::string> options{};

    /// Without "rmqha queue". Arguments that look like options come last, behind "--".
    std::vector<std::string> words() const;
};

/// For hints: the command line, with the options that lead to the session's cluster and to this vhost.
std::string queue_command(session::Session& session, QueueCommand command, std::string const& vhost);

} // namespace rmqha::transfer
