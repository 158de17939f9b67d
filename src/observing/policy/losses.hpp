#pragma once

#include "base/told.hpp"
#include "policy/plan.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace rmqha::policy {

/// What a queue or stream holds.
struct Content {
    base::Told<std::uint64_t> messages{}; ///< that its limits count: those that are ready for consumers
    base::Told<std::uint64_t> bytes{};    ///< of these
    std::uint64_t withheld = 0;           ///< see topology::QueueCount
    std::uint64_t unacknowledged = 0;     ///< at least; a length limit counts them when they go back
    base::Told<std::uint64_t> consumers{};
    base::Told<std::uint64_t> segments{}; ///< of a stream
};
using Contents = std::map<std::pair<std::string, std::string>, Content>; ///< by vhost and name

/// Of the limits that would discard more than before (see topology::effects_of()), those that cost messages with these
/// contents, and how many. Of a queue that is not among them nobody knows. Pure.
std::vector<Loss> losses_of(std::vector<Loss> limits, Contents const& contents);

/// Throws Error(no) if more would be lost `now` than was agreed to, or that is no longer known. Pure.
void require_agreed(std::vector<Loss> const& now, std::vector<Loss> const& agreed);

/// "900 messages", "up to 900 messages", or "messages".
std::string amount_text(Loss const& loss);

/// In words, to be read after "This": "drops 900 messages of queue "orders" (max-length 100)". Empty when no loss
/// needs consent.
std::string losses_text(std::vector<Loss> const& losses);

} // namespace rmqha::policy
