#pragma once

#include "base/error.hpp"

#include <string>

namespace rmqha::session {

class Session;

/// Error(denied): "`job` requires the tag `tag`".
base::Error missing_tag(std::string const& job, std::string const& tag);

/// Throws that if the user is known to have neither this tag nor administrator. It spares the user a question, or a
/// half-done change, that the broker's refusal would follow.
void require_tag(Session& session, std::string const& job, std::string const& tag);

} // namespace rmqha::session
