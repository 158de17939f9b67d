#pragma once

#include "site/procedure.hpp"

namespace rmqha::site {

struct RejoinOptions {
    std::set<std::string> accepted{};
    bool delivers = false; ///< also the messages that the active site never had
};

/// Makes the site that was lost in a disaster the standby. Changes nothing. Throws Error.
Procedure plan_rejoin(Pair& pair, RejoinOptions const& options);

/// The messages in the undelivered queues of both sites. Throws Error.
std::uint64_t count_undelivered(Pair& pair);

} // namespace rmqha::site
