#pragma once

#include "cmd/cli/command.hpp"

#include "base/remedy.hpp"
#include "config/configuration.hpp"

namespace rmqha::cmd {

/// The text with the --context of this command in the commands that it names.
inline std::string with_context_option(Context& context, std::string const& text)
{
    return base::as_typed(text, {.context = context.configuration().given_context()});
}

} // namespace rmqha::cmd
