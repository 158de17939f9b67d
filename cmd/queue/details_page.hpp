#pragma once

#include "output/layout.hpp"
#include "queues/details.hpp"

#include <nlohmann/json_fwd.hpp>

namespace rmqha::cmd {

/// "12.5"; "-" when it is not known.
std::string rate_text(base::Told<double> const& rate);

/// Sizes and rates; empty when the broker reports none.
std::string statistics_lines(queues::Statistics const& statistics);
/// Settings, bindings and consumers, each after an empty line.
std::string details_page(queues::Details const& details, output::Layout layout);

/// What `queue list` and `queue status` both have of a queue.
nlohmann::ordered_json declared_queue_json(health::Queue const& queue);
nlohmann::ordered_json statistics_json(queues::Statistics const& statistics);
nlohmann::ordered_json details_json(queues::Details const& details);

} // namespace rmqha::cmd
