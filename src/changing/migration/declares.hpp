#pragma once

#include "migration/policies.hpp"
#include "migration/verdict.hpp"

#include <optional>

namespace rmqha::migration {

/// Whether programs can go on declaring the queue as they did: with x-queue-type classic, and without a type. Nothing
/// when both are accepted. Pure. Source: augment_declare_args() and assert_equivalence() of RabbitMQ 3.12 to 4.3.
std::optional<Reason> declare_objection(Successor const& queue, Facts const& facts);

} // namespace rmqha::migration
