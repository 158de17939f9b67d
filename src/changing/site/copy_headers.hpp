#pragma once

#include "amqp/message.hpp"

namespace rmqha::site {

/// Pure.
bool came_by_link(amqp::Properties const& properties);
/// Whether one of our links has brought the message, and at its first attempt. Pure.
bool is_first_copy(amqp::Properties const& properties);

/// Undoes what the link and the copy queue have done to the encoded properties of a message: removes their entries from
/// x-received-from and x-death, and restores the TTL of a copy that has expired. With our entry in x-received-from, the
/// link of the other direction would drop the message as a loop. Pure.
std::string original_properties(std::string const& encoded);

} // namespace rmqha::site
