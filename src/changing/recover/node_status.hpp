#pragma once

#include "recover/facts.hpp"

namespace rmqha::recover {

/// Adds what the node itself says of its cluster, in one question, or else Node::no_answer. Throws Interrupted.
void ask_for_status(runner::Runner& runner, Node& node, base::TimePoint deadline, base::Stop const& stop);

} // namespace rmqha::recover
