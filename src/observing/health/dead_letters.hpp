#pragma once

#include "health/answers.hpp"
#include "health/asker.hpp"

/// A quorum queue with dead-letter-strategy at-least-once keeps each dead letter until its target has confirmed it.
/// Meanwhile it counts towards the queue's limits, and nobody can consume it.
namespace rmqha::health {

/// Asks about each listed quorum queue that holds messages which are neither ready nor unacknowledged; usually there is
/// none. Throws Interrupted.
void ask_for_dead_letters(Answers& answers, Asker& asker);

} // namespace rmqha::health
