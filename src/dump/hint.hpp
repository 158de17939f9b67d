#pragma once

#include "session/session.hpp"

#include <string>
#include <vector>

namespace rmqha::dump {

/// For hints: "rmqha queue WORDS", with the options that lead to the session's cluster and to this vhost.
std::string queue_command(session::Session& session, std::vector<std::string> words, std::string const& vhost);

} // namespace rmqha::dump
