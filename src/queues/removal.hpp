#pragma once

#include "base/error.hpp"
#include "queues/view.hpp"

#include <functional>
#include <string>
#include <vector>

namespace rmqha::session {
class Management;
}

namespace rmqha::queues {

/// Time limit for deleting or purging all chosen queues, unless --deadline is given.
inline constexpr base::milliseconds k_remove_time = std::chrono::seconds(30);

/// Whether queues are deleted or purged, and on which conditions.
struct Removal {
    bool purge = false;
    bool if_empty = false;
    bool if_unused = false;

    /// The messages that go: a purge leaves the unacknowledged ones.
    base::Told<std::uint64_t> doomed(management::Queue const& queue) const
    {
        return purge ? queue.messages_ready : queue.messages;
    }
    char const* verb() const { return purge ? "purge" : "delete"; }
    char const* done() const { return purge ? "purged" : "deleted"; }
};

struct RemovalOutcome {
    management::Queue queue;
    std::string problem;                        ///< empty: done
    base::ExitCode code = base::ExitCode::data; ///< to exit with when all have such a problem
    bool unknown = false;                       ///< whether it is done: no answer came
};

/// Lists the queues with their counts, also for a user who may not see which nodes are running.
View read_removable(session::Session& session);

/// Throws Error(usage) for what the broker would refuse only after other queues are gone. Pure.
void check_removable(std::vector<Listed> const& chosen, Removal const& removal);

/// Updates the queues' counts, and returns whether all are current. `may_wait`: for the next tick of quorum queues.
bool recount(session::Session& session, std::vector<Listed>& chosen, Removal const& removal, bool may_wait);

/// Why no request is sent for this queue; empty when one is. Pure.
std::string removal_obstacle(management::Queue const& queue, Removal const& removal);

/// Deletes or purges a queue, whatever it holds. Throws Error when no node is reached or the login is refused.
RemovalOutcome remove_queue(session::Management& api, management::Queue const& queue, Removal const& removal);

/// Updates a queue's counts, as QueueCounter::count() does.
using Recount = std::function<void(health::Queue&)>;

/// Like remove_queue(), but leaves the queue alone if it now holds more messages than the user agreed to.
RemovalOutcome remove_agreed(session::Management& api, Recount const& count_again, Listed const& agreed,
                             Removal removal);

base::ExitCode exit_code_of(std::vector<RemovalOutcome> const& outcomes);

} // namespace rmqha::queues
