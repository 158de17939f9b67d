#pragma once

#include "migration/facts.hpp"

namespace rmqha::session {
class Session;
}

namespace rmqha::migration {

/// Asks the source for all that a plan needs but Facts::queues and the user's choices. The target is the source.
/// Throws Error when the vhost cannot be read.
Facts get_facts(session::Session& source, Mode mode);

/// Puts another vhost or cluster in the place of the target. A vhost that does not exist yet is an empty one; then
/// this returns false.
bool get_target(session::Session& target, Facts& facts);

} // namespace rmqha::migration
