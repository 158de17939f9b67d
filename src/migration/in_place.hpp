#pragma once

#include "base/error.hpp"
#include "migration/spare.hpp"
#include "migration/vhost_client.hpp"

#include <functional>
#include <string>
#include <vector>

namespace rmqha::migration {

/// Reports each step before it is taken.
using Note = std::function<void(std::string const&)>;

/// How far a replacement, or its rollback, has come.
enum class Progress {
    complete,
    queue_full, ///< the queue is in service, and the messages that it has no room for wait in the spare queue
};

/// The queues that an interrupted replacement has left with a spare queue, or with the policy for one. Pure.
std::vector<std::string> begun_queues(topology::Topology const& vhost);

/// Makes a quorum queue of a classic one, under the same name. What is published over an exchange meanwhile goes to the
/// spare queue, and the routes overlap: nothing is lost, and a few messages may arrive twice. Everything is read from
/// the broker: after an interruption at any point the same call goes on. When the classic queue cannot be emptied, it
/// is put back into service, and this throws Error(unavailable).
Progress replace_queue(VhostClient& vhost, std::string const& queue, Spare const& spare, Note const& note);

/// Undoes a replace_queue() in the same way: a classic queue that was deleted is declared again as it was. May be
/// interrupted itself, and go on, in either direction. `spare` is needed only if the replacement was complete; without
/// it, that throws nothing_to_restore().
Progress restore_queue(VhostClient& vhost, std::string const& queue, Note const& note, Spare const& spare = {});

base::Error nothing_to_restore(std::string const& queue);

/// The steps of replace_queue(), in words.
std::vector<std::string> steps_to_replace(std::string const& queue, Spare const& spare);

} // namespace rmqha::migration
