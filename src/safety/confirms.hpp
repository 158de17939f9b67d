#pragma once

#include "http/transport.hpp"

#include <functional>
#include <string>

namespace rmqha::safety {

/// Whether all that was published in the vhost within the last minute is seen to have been published with confirms, or
/// in transactions. The broker does not report which channel publishes to which queue. `get` asks the management API.
bool all_publishers_confirm(std::string const& vhost, std::function<http::Result(std::string const&)> const& get);

} // namespace rmqha::safety
