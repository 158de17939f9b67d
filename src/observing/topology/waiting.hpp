#pragma once

#include "topology/counter.hpp"
#include "topology/difference.hpp"

#include <set>
#include <string>
#include <vector>

// Messages that are on their way: they wait in one queue until they expire into another, or in a delayed exchange.
namespace rmqha::topology {

struct Waiting {
    std::string vhost;
    std::string queue; ///< or exchange
    Count messages{};
    bool is_exchange = false;
};

/// The other queues, and the exchanges, that are not known to be without messages that will arrive in these queues.
std::vector<Waiting> still_to_arrive(Counter& counter, Model const& model, std::set<std::string> const& queues);

/// The waiting messages that lose their way by these differences. Asks the broker only if a way is cut.
std::vector<Waiting> messages_hit(session::Session& session, std::vector<Difference> const& differences);

/// `3 messages of queue "a", 1 message of queue "b"`. Pure.
std::string waiting_text(std::vector<Waiting> const& waiting);

} // namespace rmqha::topology
