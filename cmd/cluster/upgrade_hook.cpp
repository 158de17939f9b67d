#include "cmd/cluster/upgrade_hook.hpp"

#include "base/error.hpp"
#include "base/process.hpp"
#include "base/shell.hpp"
#include "output/console.hpp"
#include "runner/tool.hpp"
#include "session/session.hpp"

#include <fmt/format.h>

namespace rmqha::cmd {
namespace {

base::Command hook_process(std::string const& command, std::string const& node)
{
    return {.argv = {"/bin/sh", "-c", command},
            .environment = {"RMQHA_NODE_NAME=" + node, "RMQHA_NODE_HOST=" + node.substr(node.find('@') + 1)}};
}

} // namespace

void UpgradeHook::run(session::Session& session, std::string const& node) const
{
    auto const finished = base::run(hook_process(command, node), session.clock.now() + timeout, session.stop);
    session.console.detail(finished.output);
    if (finished.status != 0) {
        throw base::Error(base::ExitCode::unavailable,
                          fmt::format("it ended with {}: {}", finished.status, runner::complaint_in(finished)));
    }
}

std::string UpgradeHook::line(std::string const& node) const
{
    auto const process = hook_process(command, node);
    return fmt::format("env {} {}", base::shell_line(process.environment), base::shell_line(process.argv));
}

} // namespace rmqha::cmd
