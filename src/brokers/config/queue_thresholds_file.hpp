#pragma once

#include "config/queue_thresholds.hpp"
#include "config/toml_value.hpp"

namespace rmqha::config {

/// Reads the `queues` of a context; `path` is for messages. Throws Error(config): "path:line: reason".
std::vector<QueueThresholds> read_queue_thresholds(toml::node const& queues, std::string const& path);

} // namespace rmqha::config
