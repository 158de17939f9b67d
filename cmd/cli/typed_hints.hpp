#pragma once

#include "cmd/cli/command.hpp"

#include "base/advice.hpp"
#include "config/configuration.hpp"
#include "output/text.hpp"

namespace rmqha::cmd {

/// The --context, --node and --vhost of this command, for the commands that it advises.
inline base::Reach typed_reach(Context& context)
{
    auto& configuration = context.configuration();
    auto const vhost = configuration.flags().find("vhost");
    return {.context = configuration.given_context(),
            .nodes = configuration.typed_nodes(),
            .vhost = vhost == configuration.flags().end() ? "" : vhost->second.back()};
}

/// A page with advice in it, ready to be printed.
inline std::string typed_page(Context& context, base::Advice const& page)
{
    return output::escaped_lines(page.reaching(context.console.reach()).text());
}

} // namespace rmqha::cmd
