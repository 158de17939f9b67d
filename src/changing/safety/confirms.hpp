#pragma once

#include "http/transport.hpp"

#include <cstdint>
#include <functional>
#include <string>

namespace rmqha::safety {

/// From the best to the worst.
enum class Confirms : std::uint8_t {
    all,     ///< every publisher is seen to use confirms, or transactions
    pending, ///< only messages of the broker's latest sample lack them, and its next one may have them
    not_all, ///< also where the broker does not answer
};

/// For all that was published in the vhost within the last minute: the broker does not report which channel publishes
/// to which queue. `get` asks the management API.
Confirms confirms_in(std::string const& vhost, std::function<http::Result(std::string const&)> const& get);

/// False if all connections of the vhost are known to speak AMQP 0-9-1 or the stream protocol.
bool may_have_other_protocols(std::string const& vhost, std::function<http::Result(std::string const&)> const& get);

} // namespace rmqha::safety
