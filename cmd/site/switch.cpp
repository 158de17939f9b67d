#include "cmd/cli/differences.hpp"
#include "cmd/cli/procedures.hpp"
#include "cmd/site/commands.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "output/json.hpp"
#include "output/or_null.hpp"
#include "site/plan.hpp"
#include "site/rejoin.hpp"
#include "site/switchover.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>
#include <unistd.h>

namespace rmqha::cmd {
namespace {

using base::ExitCode;
using nlohmann::ordered_json;

struct SiteSwitchOptions {
    site::PairNames names;
    site::SwitchOptions wanted;
    bool resume = false;
    bool delivers = false;
};

std::string definitions_text(Context& context, std::optional<site::SyncReport> const& report)
{
    auto const age =
        report ? base::format_duration(std::max<base::Duration>(context.clock.wall() - report->time, {})) + " old"
               : "as old as the last setup or switch";
    auto const text = fmt::format(
        "Definitions: {}. A user, password or permission that was withdrawn since then is valid again.", age);
    return report && !report->pending.empty()
               ? fmt::format("{} Not carried over: {}.", text, site::first_and_more(report->pending))
               : text;
}

std::string bounds_page(Context& context, site::Bounds const& bounds)
{
    std::vector<std::string> lines;
    if (auto const& seen = bounds.last_seen) {
        auto const age = std::max<base::Duration>(context.clock.wall() - seen->time, {});
        lines.push_back(fmt::format(
            "Lost until the site returns: what had not crossed the links. At its last check, {} ago, that was {} in "
            "buffers and {} "
            "without coverage{}. Later messages, and those sent through the default exchange, can add to it.",
            base::format_duration(age), base::counted(seen->buffered, "message"), base::format_count(seen->uncovered),
            seen->is_complete ? "" : ", not counting queues that did not answer"));
    } else {
        lines.emplace_back("Lost until the site returns: what had not crossed the links. How much is not known, as "
                           "`rmqha site run` has left no report.");
    }
    lines.push_back(
        bounds.copies
            ? fmt::format("Repeated: at most {}, the number of copies{}.", base::counted(*bounds.copies, "message"),
                          bounds.last_seen
                              ? fmt::format("; the last backlog was {}", base::format_count(bounds.last_seen->backlog))
                              : "")
            : "Repeated: not known, as a copy queue does not answer.");
    lines.push_back(definitions_text(context, bounds.definitions));
    if (bounds.running_links > 0) {
        lines.push_back(
            fmt::format("Caution: the site may be alive, and more copies may come. The standby reports {} to it.",
                        base::counted(bounds.running_links, "running link")));
    }
    std::vector<std::string> stranded;
    for (auto const& [vhost, queue] : bounds.stranded) {
        stranded.push_back(site::queue_title(vhost, queue));
    }
    if (!stranded.empty()) {
        lines.push_back(fmt::format("Deleted and declared again, because their node is down: {}. At a standby they are "
                                    "empty, unless site status has reported SITE-STRAY.",
                                    site::first_and_more(stranded)));
    }
    std::string page;
    for (auto const& line : lines) {
        page += site_paragraph(line, context.console.layout(), 2);
    }
    return page;
}

ordered_json switch_json(Context& context, site::Switch const& planned, site::Outcome const& outcome)
{
    auto steps = ordered_json::array();
    for (auto const& step : planned.procedure.steps) {
        steps.push_back({{"name", step.name}, {"text", step.text}});
    }
    ordered_json bounds;
    if (planned.bounds) {
        auto const& seen = planned.bounds->last_seen;
        bounds = {{"repeats_max", output::or_null<ordered_json>(planned.bounds->copies)},
                  {"synced_at", planned.bounds->definitions
                                    ? ordered_json(base::format_time(planned.bounds->definitions->time))
                                    : ordered_json()},
                  {"running_links", planned.bounds->running_links},
                  {"redeclared_queues", planned.bounds->stranded.size()},
                  {"last_check", seen ? ordered_json{{"time", base::format_time(seen->time)},
                                                     {"buffered", seen->buffered},
                                                     {"uncovered", seen->uncovered},
                                                     {"backlog", seen->backlog},
                                                     {"complete", seen->is_complete}}
                                      : ordered_json()}};
    }
    return output::document({{"active", planned.procedure.target},
                             {"dry_run", context.dry_run()},
                             {"bounds", bounds},
                             {"steps", steps},
                             {"moved", outcome.moved},
                             {"set_aside", outcome.set_aside},
                             {"undelivered", outcome.undelivered},
                             {"missing_users", outcome.missing_users}});
}

std::string outcome_text(site::Pair& pair, site::Outcome const& outcome)
{
    auto const& standby = pair.standby().name();
    auto text = fmt::format("{} is active, and this run moved {} into its queues. ", pair.active().name(),
                            base::counted(outcome.moved, "message"));
    if (pair.record().phase == site::Phase::promoted) {
        return text + fmt::format("There is no standby now. Keep clients away from {}, and when it is back, run: {}",
                                  standby, pair.command("rmqha site rejoin").text());
    }
    text += standby + " is the standby";
    return text + (outcome.set_aside == 0 ? "."
                                          : fmt::format(", and keeps {} that {} has had too in queues named QUEUE{}.",
                                                        base::counted(outcome.set_aside, "message"),
                                                        pair.active().name(), site::k_set_aside_suffix));
}

/// A rejoin is not done while these wait.
void add_undelivered(site::Pair& pair, site::Procedure const& procedure, site::Outcome& outcome)
{
    outcome.undelivered = procedure.is_rejoin ? site::count_undelivered(pair) : 0;
}

void require_delivered(site::Pair& pair, site::Outcome const& outcome)
{
    if (outcome.undelivered > 0) {
        throw base::Error(ExitCode::partial,
                          fmt::format("{} never had {} of the lost site; see the queues {}QUEUE", pair.active().title(),
                                      base::counted(outcome.undelivered, "message"), site::k_undelivered_prefix),
                          base::advice("To deliver them, run `{}`.", pair.command("rmqha site rejoin --deliver")));
    }
}

ExitStatus run_switch(Context& context, site::Pair& pair, site::Switch const& planned)
{
    auto& console = context.console;
    auto const& procedure = planned.procedure;
    auto page = planned.bounds ? bounds_page(context, *planned.bounds) : "";
    auto const preview = [&] {
        for (auto const& step : procedure.steps) {
            page += site_paragraph("would " + step.text, console.layout(), 2);
        }
        site::Outcome outcome;
        if (procedure.steps.empty()) {
            add_undelivered(pair, procedure, outcome);
        }
        auto const idle =
            fmt::format("{}{} is active, and {} is the standby", outcome.undelivered == 0 ? "nothing to do: " : "",
                        pair.active().name(), pair.standby().name());
        answer(context, procedure.steps.empty() ? site_paragraph(idle, console.layout()) : page,
               with_changed(context, switch_json(context, planned, outcome), false));
        require_delivered(pair, outcome);
        return ExitCode::ok;
    };
    if (procedure.steps.empty()) {
        return preview();
    }
    if (planned.bounds && !context.dry_run()) {
        if (context.assumes_yes() || ::isatty(STDIN_FILENO) == 0) {
            throw base::Error(
                ExitCode::usage, "--disaster needs a person at a terminal, and does not take --yes",
                "A site outage looks the same as a network partition. --dry-run shows what the switch would cost.");
        }
        console.warn("a switch after a disaster can lose and repeat messages\n" + page.substr(0, page.size() - 1));
    }
    auto const plan = [&] {
        return ChangePlan{.question = procedure.question,
                          .obstacles = procedure.obstacles,
                          .harms = procedure.harms ? procedure.harms() : safety::Harms{}};
    };
    auto const apply = [&] {
        auto outcome = site::run(pair, procedure);
        add_undelivered(pair, procedure, outcome);
        answer(context, site_paragraph(outcome_text(pair, outcome), console.layout()),
               with_changed(context, switch_json(context, planned, outcome), true));
        if (!outcome.missing_users.empty()) {
            throw base::Error(
                ExitCode::partial,
                fmt::format("{} lacks the users {}", pair.active().title(), fmt::join(outcome.missing_users, ", ")),
                "Create them there, with their permissions. The switch itself is finished.");
        }
        require_delivered(pair, outcome);
        return ExitCode::ok;
    };
    return run_change(context, {.plan = plan, .preview = preview, .apply = apply, .cluster = pair_title(pair)});
}

ExitStatus switch_sites(Context& context, SiteSwitchOptions const& options)
{
    auto wanted = options.wanted;
    wanted.accepted = context.accepted();
    wanted.is_preview = context.dry_run();
    site::Pair pair(context, checked(context, options.names), "site switch");
    pair.refresh();
    if (options.resume && pair.record().phase == site::Phase::steady && !pair.has_stale_record()) {
        throw nothing_to_resume();
    }
    wanted.target = options.resume ? pair.active().name() : options.names.standby;
    return run_switch(context, pair, site::plan_switch(pair, wanted));
}

ExitStatus rejoin_site(Context& context, SiteSwitchOptions const& options)
{
    site::Pair pair(context, checked(context, options.names), "site rejoin");
    pair.refresh();
    return run_switch(context, pair, {site::plan_rejoin(pair, {context.accepted(), options.delivers})});
}

} // namespace

void add_site_switch(Command site)
{
    constexpr char const* k_accept_help = "override the safety check with this key; repeatable";
    auto const with_loss_keys = [](std::vector<std::string> keys) {
        keys.append_range(safety::loss_keys());
        keys.emplace_back("unsaved-messages");
        return keys;
    };
    auto options = std::make_shared<SiteSwitchOptions>();
    auto& wanted = options->wanted;
    auto const command = site.add_command("switch", "Make the standby the active site");
    add_pair(command, options->names);
    auto const disaster = command
                              .add_flag("--disaster", wanted.disaster,
                                        "the active site is lost: go on with the copies; asks at a terminal")
                              .consent();
    command.add_flag("--force", wanted.force, "give the active site up even if it answers").consent().needs(disaster);
    command.add_text("--fence-hook", wanted.fence_hook, "COMMAND",
                     "shell command to run before the old site is fenced");
    command.add_text("--hook", wanted.hook, "COMMAND",
                     "shell command that moves the clients, run once the new site admits them");
    command.add_duration("--hook-timeout", wanted.hook_timeout, "longest time for each hook (default 5m)");
    add_accept(
        command,
        with_loss_keys({"stream", "queue-type", "transient", "name", "unreadable-messages", "delay-queue", "user-id",
                        "delayed-messages", site::k_retained_key, "amqp-1.0", site::k_broken_links_key,
                        site::k_foreign_links_key, site::k_unfenced_key, "max-length", "max-length-bytes"}),
        k_accept_help);
    add_resume(command, options->resume);
    command.set_examples({{"rmqha site switch --active east --standby west --hook ./move-dns",
                           "planned: west takes over, and nothing is lost"},
                          {"rmqha site switch --active west --standby east --hook ./move-dns", "and back"},
                          {"rmqha site switch --active east --standby west --disaster --dry-run",
                           "east is gone: what would a switch cost?"}});
    command.option("--hook-timeout")
        .unused_if(without({command.option("--hook"), command.option("--fence-hook")}),
                   "it limits the hooks; for the switch, use --deadline");
    command.set_action({needs::k_sites | Need::publishing, Effect::changes, Scope::sites}, switch_sites, options);

    auto rejoining = std::make_shared<SiteSwitchOptions>();
    auto const rejoin = site.add_command("rejoin", "Make a site that is back after a disaster the standby");
    add_pair(rejoin, rejoining->names);
    rejoin.add_flag("--deliver", rejoining->delivers, "also deliver the messages that the active site never had");
    add_accept(rejoin,
               with_loss_keys({"stream", "queue-type", "transient", "name", "max-length", "max-length-bytes",
                               "unreadable-messages", "user-id"}),
               k_accept_help);
    rejoin.set_examples(
        {{"rmqha site rejoin --active west --standby east", "fence east, and deliver its late messages at west"},
         {"rmqha site rejoin --active west --standby east --deliver", "also those that had no copy"}});
    rejoin.set_action({needs::k_sites | Need::publishing, Effect::changes, Scope::sites}, rejoin_site, rejoining);
}

} // namespace rmqha::cmd
