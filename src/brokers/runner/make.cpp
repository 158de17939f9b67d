#include "runner/make.hpp"

#include "config/configuration.hpp"
#include "tunnel/ssh_masters.hpp"
#include "tunnel/via.hpp"

namespace rmqha::runner {

std::shared_ptr<tunnel::SshMasters> shared_ssh_masters()
{
    static auto const k_masters = std::make_shared<tunnel::SshMasters>();
    return k_masters;
}

bool is_configured(config::RunnerSettings const& settings)
{
    return settings.kind != config::RunnerSettings::Kind::automatic || !settings.user.empty() ||
           !settings.ssh_config.empty() || settings.sudo;
}

Containers containers_of(config::Configuration& configuration, Containers::Tool tool)
{
    auto const& settings = configuration.settings().runner;
    return {.tool = tool,
            .container = configuration.text("runner.container"),
            .pod = configuration.text("runner.pod"),
            .name_space = configuration.text("runner.namespace"),
            .context = configuration.text("runner.context"),
            .log_folder = configuration.text("runner.log_folder"),
            .home = settings.home,
            .sudo = settings.sudo};
}

bool forwards_to_pods(config::Configuration& configuration)
{
    auto const via = configuration.text("via");
    return !via.empty() && via != "none" && tunnel::parse_via(via).kind == tunnel::Via::Kind::kubectl;
}

} // namespace rmqha::runner
