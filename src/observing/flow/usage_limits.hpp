#pragma once

#include "flow/collect.hpp"

namespace rmqha::flow {

inline constexpr char const* k_vhost_limits_path = "/api/vhost-limits";
inline constexpr char const* k_user_limits_path = "/api/user-limits";

/// Of either path, without their usage. A limit of 0 shuts clients out on purpose, and is left out. Pure.
management::Answer<std::vector<UsageLimit>> read_usage_limits(http::Result const& result);

/// Fills in how much of each is used. Lists the connections only if there are enough to reach a limit; returns why that
/// failed. Throws what `ask` throws.
std::optional<management::Problem> add_usage(std::vector<UsageLimit>& limits, Cluster const& cluster, Ask const& ask);

} // namespace rmqha::flow
