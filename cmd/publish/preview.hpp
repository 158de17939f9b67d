#pragma once

#include "cmd/cli/command.hpp"
#include "cmd/publish/input.hpp"

namespace rmqha::cmd {

/// `publish --dry-run`: reads the input, and shows which queues would get its messages.
base::ExitCode preview_publishing(Context& context, PublishInput input);

} // namespace rmqha::cmd
