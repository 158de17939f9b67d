#pragma once

#include "amqp/message.hpp"

#include <cstdint>

namespace rmqha::topology {

/// What erlang:phash2(Arguments, 2^32) is in the broker, which holds a table as a list of {Name, Type, Value}. Erlang
/// promises the same result on every machine and in every release. Pure.
std::uint32_t argument_hash(amqp::Table const& arguments);

} // namespace rmqha::topology
