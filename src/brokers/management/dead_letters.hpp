#pragma once

#include "management/answer.hpp"

#include <cstdint>

namespace rmqha::management {

/// Reads the answer about one quorum queue. `held`: its messages that are neither ready nor unacknowledged; without
/// management statistics they are taken for the dead letters of a queue that keeps those.
Answer<DeadLetters> read_dead_letters(http::Result const& result, std::uint64_t held);

} // namespace rmqha::management
