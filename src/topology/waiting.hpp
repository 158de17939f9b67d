#pragma once

#include "topology/counter.hpp"
#include "topology/difference.hpp"

#include <set>
#include <string>
#include <vector>

// Messages that are on their way: they wait in one queue until they expire into another.
namespace rmqha::topology {

struct Waiting {
    std::string vhost;
    std::string queue;
    Count messages{};
};

/// Those of these queues that are not known to be without such messages. In a queue that has consumers and no TTL,
/// messages wait for the consumers.
std::vector<Waiting> count_waiting(Counter& counter, Model const& model, std::set<std::string> const& queues);

/// The waiting messages that lose their way by these differences. Asks the broker only if a way is cut.
std::vector<Waiting> messages_hit(session::Session& session, std::vector<Difference> const& differences);

/// `3 messages of queue "a", 1 message of queue "b"`. Pure.
std::string waiting_text(std::vector<Waiting> const& waiting);

} // namespace rmqha::topology
