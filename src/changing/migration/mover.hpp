#pragma once

#include "migration/vhost_client.hpp"
#include "transfer/move.hpp"

#include <functional>
#include <set>
#include <string>

namespace rmqha::migration {

/// Moves messages between queues that a plan has compared.
struct Mover {
    bool verify = false;
    std::set<std::string> accepted{};                          ///< the keys of --accept
    std::function<transfer::MoveProgress()> progress{};        ///< makes one for each pass; may be null
    std::function<void(transfer::MoveReport const&)> report{}; ///< of each pass that moved something; may be null

    struct Queues {
        std::string from;
        std::string to;
        bool in_place = false; ///< they take turns as the one queue that clients know
        bool compared = true;  ///< by the plan
    };
    /// One pass. Throws Error when messages cannot be moved for another reason than a full target, or are not found
    /// there afterwards.
    Pass move(session::Session& source, session::Session& target, Queues const& queues) const;
};

} // namespace rmqha::migration
