#pragma once

#include "messaging/consumer.hpp"
#include "transfer/queue_facts.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::session {
class Session;
}

namespace rmqha::transfer {

struct Verification {
    messaging::ConsumeOptions reading; ///< the queue, and the time limits
    bool spares_deliveries = true;     ///< do not read where that may use up a delivery limit
    bool had_messages = false;         ///< before the expected ones were published
    std::set<std::string> accepted{};
};

/// Counts the messages with these fingerprints that a queue does not hold, as check_queue() does. Nothing, and a
/// warning, when the queue cannot be checked or would be harmed.
std::optional<std::uint64_t> verify_queue(session::Session& session, Verification const& verification,
                                          std::vector<std::uint64_t> expected);

/// Throws Error(usage) for a target that can never be verified, so that no run ends with that surprise.
void require_verifiable(QueueFacts const& target);

} // namespace rmqha::transfer
