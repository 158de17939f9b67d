#pragma once

#include "base/error.hpp"
#include "queues/choice.hpp"
#include "queues/view.hpp"
#include "topology/account.hpp"
#include "topology/counter.hpp"

#include <string>
#include <vector>

namespace rmqha::queues {

/// Time limit for deleting or purging all chosen queues, unless --deadline is given.
inline constexpr base::milliseconds k_remove_time = std::chrono::seconds(30);

/// Whether queues are deleted or purged, and on which conditions.
struct Removal {
    bool purge = false;
    bool if_empty = false;
    bool if_unused = false;

    /// The messages that go: a purge leaves the unacknowledged ones.
    topology::Count topology::QueueCount::*doomed() const
    {
        return purge ? &topology::QueueCount::purged : &topology::QueueCount::total;
    }
    char const* verb() const { return purge ? "purge" : "delete"; }
    char const* done() const { return purge ? "purged" : "deleted"; }
};

/// A queue that is to be deleted or purged.
struct Doomed {
    management::Queue queue;
    bool is_down = false;
    topology::Count messages{}; ///< that would go; the user agrees to these
};

struct RemovalOutcome {
    Doomed doomed;
    std::string problem;                        ///< empty: done
    base::ExitCode code = base::ExitCode::data; ///< to exit with when all have such a problem
    bool unknown = false;                       ///< whether it is done: no answer came
    bool is_unmet = false;                      ///< the problem is that it is not empty, or in use
    std::optional<topology::Account> account{}; ///< of a purge that has read the messages
};

/// Lists the queues with their counts, also for a user who may not see which nodes are running.
View read_removable(session::Session& session, Choice const& choice);

/// Throws Error(usage) for what the broker would refuse only after other queues are gone. Pure.
void check_removable(std::vector<Listed> const& chosen, Removal const& removal);

/// Counts what the queues hold now; where that fails, the list's numbers stand. `for_question`: somebody reads them.
std::vector<Doomed> count_doomed(session::Session& session, std::vector<Listed> const& chosen, Removal const& removal,
                                 bool for_question);

/// Why no request is sent for this queue; empty when one is. Pure.
std::string removal_obstacle(management::Queue const& queue, Removal const& removal);

/// Why --if-empty or --if-unused spares the queue, by its count; empty if that shows no reason. Pure.
std::string unmet_condition(Doomed const& doomed, Removal const& removal, bool saves);

/// Deletes or purges a queue, whatever it holds. Throws Error when no node is reached or the login is refused.
/// `amqp`: for quorum queues and streams, in their vhost; may be null.
RemovalOutcome remove_queue(session::Management& api, Doomed const& doomed, Removal const& removal,
                            session::Amqp* amqp = nullptr);

/// "it now has 4 messages, not 3; ...". Pure.
std::string growth_text(std::uint64_t now, std::uint64_t agreed);

/// What the user has said to the question.
struct Consent {
    base::TimePoint time;
    bool any_number = false; ///< --yes
};

/// By queue of the vhost: why --if-empty does not hold, if a delayed exchange may have messages for it.
std::map<std::string, std::string> awaited_messages(session::Session& session, std::string const& vhost);

/// Like remove_queue(), but only if a new count shows that no more messages go than were agreed to, and none with
/// --if-empty.
RemovalOutcome remove_agreed(session::Management& api, topology::Counter& counter, Doomed doomed, Removal removal,
                             Consent const& consent);

base::ExitCode exit_code_of(std::vector<RemovalOutcome> const& outcomes);

} // namespace rmqha::queues
