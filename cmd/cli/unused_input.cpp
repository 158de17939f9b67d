#include "cmd/cli/unused_input.hpp"

#include "base/units.hpp"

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

void warn_of_empty_values(Context& context, std::vector<EmptyValue> const& values)
{
    for (auto const& [name, is_setting] : values) {
        auto const* const settings = valid_settings(context);
        if (settings == nullptr && is_setting) {
            continue;
        }
        std::string used;
        if (settings != nullptr && (name == "--context" || name == "--to-context")) {
            used = fmt::format(R"(, so {} "{}" is used)", settings->context.empty() ? "node" : "context",
                               config::cluster_label(*settings));
        } else if (settings != nullptr && name == "--to-vhost") {
            used = fmt::format(R"(, so vhost "{}" is used, or that of --to-context)", settings->vhost);
        }
        context.console.warn(
            fmt::format("{} is empty{}; if it comes from a variable, check that the variable is set", name, used));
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
