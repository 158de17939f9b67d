#pragma once

#include "base/error.hpp"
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
base::Advice queue_command(session::Session& session, QueueCommand command, std::string const& vhost);

/// An error of the target's vhost or cluster, with the commands of its hint for that place, not for the source's.
base::Error about_target(base::Error const& error, session::Session& source, session::Session& target);

} // namespace rmqha::transfer
