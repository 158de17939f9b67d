#pragma once

// Internal to src/discovery.

#include "discovery/cluster.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace rmqha::discovery {

/// The value at a JSON pointer such as "/spec/replicas"; null if there is none.
nlohmann::json const& at(nlohmann::json const& value, std::string const& pointer);
/// Empty if there is no text there.
std::string text_at(nlohmann::json const& value, std::string const& pointer);

/// The tool's output. Throws Error(protocol) if that is no JSON, and what the tool throws.
nlohmann::json json_from(Tool const& tool, std::vector<std::string> const& argv);

/// Whether the image is called rabbitmq, in whichever registry.
bool is_broker_image(std::string const& image);

/// Throws Error(no) unless there is one in `found`, Error(usage) if there are several. `all`: those of any name.
void require_one(std::vector<std::string> const& found, std::vector<std::string> const& all, Search const& search,
                 std::string const& where);

} // namespace rmqha::discovery
