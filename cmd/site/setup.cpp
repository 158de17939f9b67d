#include "cmd/page/setup.hpp"

#include "cmd/cli/differences.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/site/commands.hpp"
#include "cmd/site/plan_page.hpp"

#include "base/units.hpp"
#include "output/json.hpp"
#include "site/findings.hpp"
#include "site/removal.hpp"
#include "site/setup.hpp"
#include "site/setup_steps.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <ranges>
#include <utility>

namespace rmqha::cmd {
namespace {

using base::ExitCode;

struct SiteSetupOptions {
    site::PairNames names;
    site::SetupOptions setup;
    bool only_plans = false;
};

site::Hosts hosts_of(session::Session& site)
{
    auto names = known_names(site);
    return {make_runner(site, names), std::move(names)};
}

/// Empty when nothing is deleted or revoked.
std::string setup_question(site::Plan const& plan)
{
    std::vector<std::string> parts;
    if (plan.replaces_standby) {
        parts.push_back(fmt::format("make \"{}\" the standby in place of the earlier one", plan.standby.name));
    }
    if (auto const deletions = deletions_text(plan.definitions.compared); !deletions.empty()) {
        parts.push_back(deletions + " at the standby");
    }
    if (auto const queues = deleted_queues_text(plan.links); !queues.empty()) {
        parts.push_back("delete " + queues);
    }
    if (!plan.revoked.empty()) {
        parts.push_back(fmt::format("revoke {} at the standby", base::counted(plan.revoked.size(), "permission")));
    }
    return fmt::format("{}", fmt::join(parts, ", and "));
}

ChangePlan change_plan_of(site::Plan const& plan)
{
    ChangePlan made{.question = setup_question(plan),
                    .differences = plan.link_losses,
                    .objections = topology::objections_among(plan.link_losses)};
    made.objections.append_range(plan.definitions.compared.consequences.objections);
    for (auto const& change : plan.definitions.compared.plan.changes) {
        if (setup::is_deletion(change)) {
            made.subjects.insert(title_of(change.before.id));
        }
    }
    return made;
}

ExitCode report_uncopied(Context& context, site::Pair& pair)
{
    constexpr std::size_t k_most_named = 5;
    auto const findings =
        site::uncopied_findings(site::get_status(pair, {.sees_new_messages = true}), {.accepted = context.accepted()});
    context.console.flush();
    for (auto const& one : findings | std::views::take(k_most_named)) {
        context.console.error(fmt::format("{}: {}", one.object.text(), one.evidence),
                              one.remedy.empty() ? "" : "Next: " + one.remedy);
    }
    if (findings.size() > k_most_named) {
        context.console.error(
            fmt::format("messages of {} have no copy", base::counted(findings.size() - k_most_named, "more queue")),
            base::advice("`{}` names them.", pair.command("rmqha site status")));
    }
    return findings.empty() ? ExitCode::ok : ExitCode::partial;
}

ExitStatus set_up_sites(Context& context, SiteSetupOptions const& options)
{
    auto wanted = options.setup;
    wanted.accepted = context.accepted();
    wanted.hosts_of = hosts_of;
    site::check(wanted);
    site::Pair pair(context, checked(context, options.names), "site setup");
    pair.refresh();
    if (pair.active().name() != options.names.active) {
        throw base::Error(ExitCode::no,
                          fmt::format("{} has been the active one since {}", pair.active().title(),
                                      base::format_time(pair.record().decided)),
                          "Swap --active and --standby.");
    }
    auto plan = site::plan_setup(pair, wanted);
    plan.definitions.options.within_counts = !context.assumes_yes();
    auto const& compared = plan.definitions.compared;
    auto const objections =
        topology::unaccepted(compared.consequences.objections, topology::Impact::change, wanted.accepted);
    auto const page = site_plan_page(plan, objections, context.console.layout());
    bool const is_possible = plan.obstacles.empty() && compared.plan.obstacles.empty() && objections.empty();
    auto const preview = [&] {
        answer(context, page, with_changed(context, site_plan_json(plan, objections), false));
        note_differences(context, plan.link_losses,
                         topology::unaccepted(plan.link_losses, topology::Impact::unknown, wanted.accepted));
        return !is_possible ? ExitCode::partial : options.only_plans && !plan.empty() ? ExitCode::no : ExitCode::ok;
    };
    if (options.only_plans) {
        return preview();
    }
    if (!is_possible && !context.dry_run()) {
        preview();
        throw base::Error(ExitCode::no, "nothing changed: the plan names what is not possible, or needs --accept");
    }
    if (context.wants_table() && !context.dry_run()) {
        context.console.answer(page);
        context.console.flush();
    }
    bool is_first = true;
    auto const change_plan = [&] {
        return std::exchange(is_first, false) ? change_plan_of(plan) : change_plan_of(site::plan_setup(pair, wanted));
    };
    auto const apply = [&] {
        site::apply_setup(pair, plan, hosts_of);
        auto const covered =
            static_cast<std::size_t>(std::ranges::count_if(plan.queues, &site::QueueCoverage::is_covered));
        auto const result =
            covered == 0 ? "no queue is covered"
                         : fmt::format("probes for {} passed in both directions", base::counted(covered, "queue"));
        answer(context,
               "\n" + site_paragraph(
                          fmt::format("{} is the standby of {}; {}", plan.standby.name, plan.active.name, result),
                          context.console.layout()),
               with_changed(context, site_plan_json(plan, objections), !plan.empty()));
        return report_uncopied(context, pair);
    };
    return run_change(
        context,
        {.plan = change_plan, .preview = preview, .apply = apply, .cluster = pair_title(pair), .has_own_keys = true});
}

ExitStatus remove_pair(Context& context, site::PairNames const& names)
{
    site::Pair pair(context, checked(context, names), "site remove");
    pair.refresh();
    auto const removal = site::plan_removal(pair, context.accepted());
    auto const& changes = removal.changes;
    std::vector<std::string> members;
    for (auto const* const one : {&pair.active(), &pair.standby()}) {
        if (pair.is_member(*one)) {
            members.push_back(one->name());
        }
    }
    auto const queues = deleted_queues_text(changes);
    auto const what =
        fmt::format("the links{} at {}", queues.empty() ? "" : " and " + queues, fmt::join(members, " and "));
    if (auto const& failure = pair.failure(pair.standby())) {
        context.console.warn(
            fmt::format("{}; it keeps its part, and may have taken over without this site knowing", failure->what()));
    }
    auto const report = [&](bool is_complete) {
        answer(context,
               site_paragraph((context.dry_run() ? "would delete " : "deleted ") + what, context.console.layout()),
               with_changed(
                   context,
                   output::document({{"dry_run", context.dry_run()}, {"objects", changes.size()}, {"sites", members}}),
                   true));
        for (auto const& one : removal.left) {
            context.console.warn(base::advice("{}, so it stays until you delete it. {}", one.text, one.remedy));
        }
        return is_complete && removal.left.empty() && !pair.failure(pair.standby()) ? ExitCode::ok : ExitCode::partial;
    };
    return run_change(context,
                      {.plan = [&] { return ChangePlan{.question = "delete " + what, .obstacles = removal.obstacles}; },
                       .preview = [&] { return report(true); },
                       .apply = [&] { return report(site::apply_removal(pair, changes, hosts_of)); },
                       .cluster = pair_title(pair)});
}

void add_setup_options(Command command, SiteSetupOptions& options)
{
    add_pair(command, options.names);
    command.add_text("--vhosts", options.setup.vhosts, "PATTERN",
                     "cover the vhosts that match this regular expression (default: as before, or all)");
    command.add_text("--queues", options.setup.queues, "PATTERN",
                     "copy the messages of the queues that match (default: as before, or all)");
    command.add_text("--pattern", options.setup.queues, "PATTERN", "the same as --queues")
        .excludes(command.option("--queues"));
    command.add_text(
        "--extra-bcc", options.setup.extra_bcc, "PATTERN",
        "copy all messages of the queues that match, also from the default exchange, with an internal "
        "option of RabbitMQ; needs a node's host at each site (default: as before, or none); \"\" switches it off");
    command.add_text("--active-uri", options.setup.active_uris, "URI",
                     "address at which the standby reaches a node of the active site; repeatable (default: as before, "
                     "or the context's nodes)");
    command.add_text("--standby-uri", options.setup.standby_uris, "URI",
                     "address at which the active site reaches a node of the standby; repeatable");
    add_accept(command);
}

} // namespace

void add_site_setup(Command site)
{
    auto planned = std::make_shared<SiteSetupOptions>(SiteSetupOptions{.only_plans = true});
    auto const plan = site.add_command("plan", "Show what a standby would cover, and what setup would change");
    add_setup_options(plan, *planned);
    plan.set_examples(
        {{"rmqha site plan --active east --standby west", "exits 0 if there is nothing to change, else 1"}});
    plan.set_action({needs::k_sites | Need::hosts, Effect::reads, Scope::sites}, set_up_sites, planned);

    auto options = std::make_shared<SiteSetupOptions>();
    auto const setup = site.add_command("setup", "Copy definitions to the standby, and link the sites");
    add_setup_options(setup, *options);
    setup.set_examples(
        {{"rmqha site setup --active east --standby west", "the first time, and for changes that need consent"},
         {"rmqha site setup --active east --standby west --vhosts '^shop$'", "only one vhost"},
         {"rmqha site setup --active east --standby west --extra-bcc '^celery$'", "cover an unchanged Celery"}});
    setup.set_action({needs::k_sites | Need::hosts, Effect::changes, Scope::sites}, set_up_sites, options);
}

void add_site_remove(Command site)
{
    auto names = std::make_shared<site::PairNames>();
    auto const command = site.add_command("remove", "Delete the links, buffers and copies at both sites");
    add_pair(command, *names);
    command.set_examples({{"rmqha site remove --active east --standby west", "east goes on without a standby"}});
    add_accept(command, {site::k_only_copies_key}, "also delete copies that may be all that is left of their messages");
    command.add_if_exists("pair");
    command.set_action({needs::k_sites | Need::hosts, Effect::changes, Scope::sites}, remove_pair, names);
}

} // namespace rmqha::cmd
