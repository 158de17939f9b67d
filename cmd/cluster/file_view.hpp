#pragma once

#include "base/error.hpp"

#include <string>

namespace rmqha::cmd {

class Context;

/// Answers `cluster status FILE`: what the file declares beside what the hosts have. ExitCode::no when they differ,
/// else ExitCode::partial when something is not known.
base::ExitCode show_beside_file(Context& outer, std::string const& path);

} // namespace rmqha::cmd
