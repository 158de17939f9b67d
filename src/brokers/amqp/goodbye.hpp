#pragma once

#include <cstddef>
#include <span>

namespace rmqha::amqp {

class Buffer;

/// Says that the connection ends (connection.close): for a FrameListener that does not wait for the answer. Nothing may
/// be written after it.
void append_goodbye(Buffer& out);

/// The size of the answer to it, a whole frame, at the front of what has arrived; 0 when something else is there.
std::size_t goodbye_answer(std::span<char const> arrived);

} // namespace rmqha::amqp
