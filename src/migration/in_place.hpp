#pragma once

#include "migration/site.hpp"

#include <functional>
#include <string>
#include <vector>

namespace rmqha::migration {

/// Where the messages are while the queue is replaced: "orders.rmqha".
std::string spare_name(std::string const& queue);

/// Tells each step before it is taken.
using Note = std::function<void(std::string const&)>;

/// The quorum queue that is to replace the classic queue of the same name.
struct Replacement {
    std::string queue;
    management::PolicyDefinition added_arguments{}; ///< see Plan
};

/// Makes a quorum queue of a classic one, under the same name. What is published over an exchange meanwhile goes to a
/// spare queue, and both exchange's routes overlap: nothing is lost, and a few messages may arrive twice. Everything is
/// read from the broker: after an interruption at any point the same call goes on. Throws Error(unavailable) when
/// messages keep arriving at the old queue, or it gets consumers; nothing is lost by that either.
void replace_queue(Site& site, Replacement const& wanted, Note const& note);

/// Undoes a replace_queue() that was interrupted anywhere, in the same way: a classic queue that was deleted is
/// declared again as it was. May be interrupted itself, and go on, in either direction.
void restore_queue(Site& site, std::string const& queue, Note const& note);

/// The steps of replace_queue(), in words.
std::vector<std::string> steps_to_replace(std::string const& queue);

} // namespace rmqha::migration
