#pragma once

#include "transfer/queue_facts.hpp"

#include <cstdint>
#include <filesystem>

namespace rmqha::transfer {

/// Publishes the messages of a safety copy to the queue that has dropped them, also after an interrupt. Returns whether
/// the broker has confirmed all of them.
bool put_back(session::Session& session, QueueFacts const& facts, std::filesystem::path const& file,
              std::uint64_t messages);

} // namespace rmqha::transfer
