#include "cmd/bench/commands.hpp"
#include "cmd/cli/options.hpp"

#include "agents/agent.hpp"
#include "base/stop.hpp"

#include <fmt/format.h>

namespace rmqha::cmd {

namespace {

struct AgentOptions {
    std::string group = agents::k_default_group;
    bool once = false;
};

base::ExitCode attend(Context& context, AgentOptions const& options)
{
    auto& console = context.console;
    auto const dial = client::make_dial(context.settings(), context.credentials(), "bench agent");
    agents::AgentWorld const world{.reach = {context.settings(), dial, context.clock},
                                   .stop = context.stop,
                                   .note = [&console](std::string const& text) { console.note(text); }};
    try {
        auto reach = world.reach;
        reach.deadline = context.deadline(base::milliseconds::max());
        agents::open_group(options.group, reach, world.stop); // or there is nothing to wait for
        console.note(fmt::format("waiting for runs in group \"{}\"", options.group));
        do {
            try {
                agents::take_part(options.group, world);
            } catch (base::Error const& error) {
                if (options.once) {
                    throw;
                }
                console.warn(error.what());
                agents::come_back(options.group, world);
            }
        } while (!options.once);
    } catch (base::Interrupted const&) { // how a service ends
        console.note("stopped");
    }
    return base::ExitCode::ok;
}

} // namespace

void add_bench_agent(Command bench)
{
    auto const options = std::make_shared<AgentOptions>();
    auto const sub =
        bench.add_command("agent", "Wait for a \"bench run --agents\" on another host and take a share of its load");
    sub.add_text("--group", options->group, "NAME", "accept only runs for this group (default \"default\")");
    sub.add_flag("--once", options->once, "stop after one run");
    sub.set_examples(
        {{"rmqha bench agent", "on each host that shares the load; runs until stopped"},
         {"rmqha bench run --agents 3 -x 12 --consumers 12 --queues 12", "then start the shared run on any host"}});
    sub.set_action({needs::k_service | Need::deadline | needs::k_amqp | Need::only_amqp | Need::streaming,
                    Effect::changes_at_once, Scope::vhost},
                   attend, options);
}

} // namespace rmqha::cmd
