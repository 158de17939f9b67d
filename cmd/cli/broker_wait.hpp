#pragma once

#include "cmd/cli/command.hpp"

#include <optional>

namespace rmqha::cmd {

struct BrokerWait {
    Need needs = Need::nothing;
    std::optional<base::milliseconds> time{}; ///< --wait-for-broker
    bool reports_outage = false;              ///< the command goes on in any case, and answers in its own form
};

/// Waits before a command begins: for --wait-for-broker, and for the rounds of a typed --connection-attempts that the
/// command would not make itself. Throws Error(timeout).
void await_broker(Context& context, BrokerWait const& wait);

} // namespace rmqha::cmd
