#pragma once

#include "cmd/cli/command.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cluster/views.hpp"

#include "local/local.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::cmd {

/// Of the commands for clusters on this machine.
struct LocalOptions {
    local::UpOptions up;
    std::optional<std::string> name;
    base::milliseconds wait = std::chrono::minutes(3);
    std::string conf;           ///< file
    std::string file;           ///< of status: as `cluster form` reads it
    bool feature_flags = false; ///< of status
    bool no_wait = false;
    bool all = false;
    std::string node;               ///< of ctl; also the tool, when no node is named
    std::vector<std::string> words; ///< nodes, or a tool's command line
};

/// When a command that begins now must have ended. What a context says of that is for questions to its own nodes.
base::TimePoint deadline_of_local(Context& context);

/// Runs `act` with the world that src/local acts in; boot progress goes to the console.
template <typename Act>
auto in_world(Context& context, Act const& act)
{
    BootView boot(context.console);
    local::World const world{context.clock,
                             context.stop,
                             context.transport(),
                             [&](auto const& progress) { boot.show(progress); },
                             [&](auto const& text) { boot.warn(text); },
                             deadline_of_local(context)};
    return act(world);
}

/// Where these commands go, and the options they share.
struct LocalGroup {
    using Run = base::ExitCode (*)(Context&, LocalOptions const&);

    Command cluster;
    std::shared_ptr<LocalOptions> options = std::make_shared<LocalOptions>();

    Command add(std::string const& name, std::string const& help, Run run, Traits traits) const;
    Option add_name(Command sub) const;
    Option add_wait(Command sub) const;
};

void add_local_clusters(LocalGroup const& group); ///< up, down, list
void add_local_nodes(LocalGroup const& group);    ///< kill, pause, resume, stop, restart, ctl
void add_cluster_status(LocalGroup const& group); ///< of any cluster

} // namespace rmqha::cmd
