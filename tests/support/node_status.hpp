#pragma once

#include "base/process.hpp"

#include <string>
#include <vector>

namespace rmqha::test {

/// The question for a node's status, as FakeRunner knows it.
std::string status_line();

/// What a node that serves prints for it. `changes`: a JSON object with the fields that differ from the usual.
base::Finished status_answer(std::vector<std::string> const& members, std::vector<std::string> const& running,
                             std::string const& changes = "{}");

} // namespace rmqha::test
