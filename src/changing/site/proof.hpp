#pragma once

#include "site/readings.hpp"
#include "site/traffic.hpp"

namespace rmqha::site {

// The broker samples a queue and its buffer at different moments, so of this many messages one may be counted a sample
// later in the buffer. The same delay is a larger share of one round of `site run` than of k_traffic_time. `site
// status` reports what either comparison has found.
inline constexpr std::uint64_t k_window_tolerance = 500;
inline constexpr std::uint64_t k_round_tolerance = 100;

/// Corrects what the bindings promise by what the applications do. Pure.
void apply_traffic(std::vector<QueueCoverage>& queues, topology::Model const& model, Traffic const& traffic,
                   Readings const& readings, Record const& record);

} // namespace rmqha::site
