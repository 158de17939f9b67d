#include "cmd/site/commands.hpp"

#include "base/units.hpp"
#include "output/json.hpp"
#include "session/tags.hpp"
#include "site/trimmer.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::cmd {
namespace {

struct SiteRunOptions {
    site::PairNames names;
    site::TrimOptions trim;
};

base::ExitCode run_site(Context& context, SiteRunOptions const& options)
{
    if (options.trim.interval < std::chrono::seconds(1) || options.trim.interval > std::chrono::minutes(1)) {
        throw base::Error(base::ExitCode::usage, "--interval: must be between 1s and 1m");
    }
    site::Pair pair(context, checked(context, options.names), site::k_run_command);
    for (auto* const site : {&pair.active(), &pair.standby()}) {
        session::require_tag(site->session(), site->title(), "administrator");
    }
    try {
        site::run_trimmer(pair, options.trim, [&](site::TrimEvent const& event) {
            auto const time = base::format_time(context.clock.wall());
            if (context.wants_table()) {
                context.console.answer_line(time + " " + event.text.text());
            } else {
                context.console.answer(output::to_text(
                    output::document({{"time", time}, {"event", event.kind}, {"text", event.text}}), false));
            }
            context.console.flush();
        });
    } catch (base::Interrupted const&) {
        context.console.note("stopped"); // a requested shutdown is not a failure
    }
    return base::ExitCode::ok;
}

} // namespace

void add_site_run(Command site)
{
    auto options = std::make_shared<SiteRunOptions>();
    auto const command =
        site.add_command("run", "Keep the standby in step, and delete the copies that are no longer needed");
    add_pair(command, options->names);
    command.add_duration("--interval", options->trim.interval,
                         "time between checks of the active site, 1s to 1m (default 5s)");
    command.add_duration("--max-hold", options->trim.max_hold,
                         "your guarantee that consumers finish each message within this time, redeliveries included; "
                         "lets busy queues be trimmed sooner");
    command.set_examples(
        {{"rmqha site run --active east --standby west", "trim only what the brokers show to be finished"},
         {"rmqha site run --active east --standby west --max-hold 2m", "no consumer takes longer than two minutes"}});
    command.set_action({needs::k_sites | Need::publishing, Effect::changes_at_once, Scope::sites}, run_site, options);
}

} // namespace rmqha::cmd
