#pragma once

#include "health/asker.hpp"

namespace rmqha::health {

/// RabbitMQ 3 lists a mirrored queue as running after its process has died, as it can when a partition ends. Such a
/// queue has no length. This asks a few mirrored queues without a length directly, and marks those as down for which
/// that fails. It sends no request while all have a length. Throws Interrupted.
void find_dead_queues(Answers& answers, Asker& asker);

} // namespace rmqha::health
