#pragma once

#include "management/types.hpp"

namespace rmqha::migration {

/// The arguments of a quorum queue that does what a classic queue with these did, as far as one can. Pure.
/// Those `added` take precedence.
management::PolicyDefinition quorum_arguments(management::PolicyDefinition const& classic,
                                              management::PolicyDefinition added = {});

/// As a JSON object.
std::string json_text(management::PolicyDefinition const& arguments);

} // namespace rmqha::migration
