#pragma once

#include "output/layout.hpp"
#include "queues/why.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace rmqha::cmd {

std::string why_page(queues::QueuePath const& path, queues::Explanation const& explanation, output::Layout layout);

nlohmann::ordered_json why_json(queues::QueuePath const& path, queues::Explanation const& explanation);

} // namespace rmqha::cmd
