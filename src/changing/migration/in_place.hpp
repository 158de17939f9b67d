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

/// One queue of a batch, and what has become of it.
struct Replacement {
    std::string queue;
    Spare spare{};
    Progress progress = Progress::complete;
    std::optional<base::Error> failure{}; ///< it does not hold up the others
    bool lacks_room = false;              ///< the failure is a limit of queues, so it may succeed in a smaller batch
};

struct Batch {
    std::vector<Replacement> queues;
    bool binds_in_order = false; ///< the client takes one after the other, and they must get their bindings back so
    std::size_t room = 0;        ///< set by a run: for how many spare queues the broker had room
};

/// Makes quorum queues of classic ones, under the same names. Each step is taken for all of them, so that they wait
/// together. What is published over an exchange meanwhile goes to the spare queue, and the routes overlap: nothing is
/// lost, and a few messages may arrive twice. Everything is read from the broker: after an interruption at any point
/// the same call goes on. A classic queue that cannot be emptied is put back into service, and fails with
/// Error(unavailable).
void replace_queues(VhostClient& vhost, Batch& batch, Note const& note);

/// Undoes replace_queues() in the same way: a classic queue that was deleted is declared again as it was. May be
/// interrupted itself, and go on, in either direction. `spare` is needed only if the replacement was complete; without
/// it, that fails with nothing_to_restore().
void restore_queues(VhostClient& vhost, Batch& batch, Note const& note);

base::Error nothing_to_restore(std::string const& queue);

/// The steps of replace_queues() for one queue, in words.
std::vector<std::string> steps_to_replace(std::string const& queue, Spare const& spare);

} // namespace rmqha::migration
