#pragma once

#include "cmd/cli/command.hpp"

#include "base/remedy.hpp"
#include "config/configuration.hpp"

namespace rmqha::cmd {

/// The text with the --context, --node and --vhost of this command in the commands that it names.
inline std::string with_context_option(Context& context, std::string const& text)
{
    auto& configuration = context.configuration();
    auto const vhost = configuration.flags().find("vhost");
    return base::as_typed(text, {.context = configuration.given_context(),
                                 .nodes = text.contains("rmqha ") ? configuration.typed_nodes() : "",
                                 .vhost = vhost == configuration.flags().end() ? "" : vhost->second.back()});
}

} // namespace rmqha::cmd
