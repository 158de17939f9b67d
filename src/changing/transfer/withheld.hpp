#pragma once

#include "transfer/queue_facts.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace rmqha::transfer {

/// What a number of withheld messages are, in words.
std::string withheld_text(std::uint64_t messages);

/// Whether the queue may have begun to withhold messages since its last tick. Nothing else shows those.
bool may_withhold(QueueFacts const& facts);

/// inspect_for_reading(), for a reader who must account for all that the queue held at `since`, unless it finds
/// `enough`. It waits for a tick, so that each of those messages is either ready, or among the withheld of
/// last_count().
QueueFacts inspect_for_all(session::Session& session, session::Amqp& amqp, std::string const& name,
                           base::TimePoint since, std::optional<std::uint64_t> enough);

/// Waits for the first tick after `since`, and returns what the queue withholds then.
base::Told<std::uint64_t> withheld_after(session::Session& session, QueueFacts const& facts, base::TimePoint since);

/// For such a reader, when the management API does not tell: its result is incomplete.
void warn_of_unknown_withheld(session::Session& session, QueueFacts const& facts);

} // namespace rmqha::transfer
