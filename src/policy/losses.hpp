#pragma once

#include "policy/plan.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace rmqha::policy {

/// What a queue holds that its limits count: messages ready for consumers.
struct Content {
    std::optional<std::uint64_t> messages;
    std::optional<std::uint64_t> bytes;
};
using Contents = std::map<std::pair<std::string, std::string>, Content>; ///< by vhost and name

/// Of the limits that would discard more than before (see topology::effects_of()), those that cost messages with these
/// contents, and how many. Of a queue that is not among them nobody knows. Pure.
std::vector<Loss> losses_of(std::vector<Loss> limits, Contents const& contents);

/// In words, to be read after "This": "drops 900 messages of queue "orders" (max-length 100)". Empty when nothing is
/// lost at once.
std::string losses_text(std::vector<Loss> const& losses);

} // namespace rmqha::policy
