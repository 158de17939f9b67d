#include "cmd/cli/unused_input.hpp"

#include <fmt/format.h>

namespace rmqha::cmd {

config::Settings const* valid_settings(Context& context)
{
    try {
        return &context.configuration().settings();
    } catch (base::Error const&) {
        return nullptr;
    }
}

void warn_if_typed(Context& context, std::string const& option, std::string const& reason)
{
    if (context.is_typed(option)) {
        context.console.warn(fmt::format("{} has no effect: {}", option, reason));
    }
}

void warn_of_unused_vhost(Context& context, std::string const& reason)
{
    if (context.configuration().flags().contains("vhost")) {
        context.console.warn("--vhost does not limit this command: " + reason);
    }
}

} // namespace rmqha::cmd
