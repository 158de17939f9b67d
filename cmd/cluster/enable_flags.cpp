#include "cmd/cli/differences.hpp"
#include "cmd/cli/procedures.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/cli/typed_hints.hpp"
#include "cmd/cluster/commands.hpp"
#include "cmd/page/steps.hpp"

#include "base/units.hpp"
#include "maintenance/feature_flags.hpp"
#include "maintenance/upgrade_facts.hpp"
#include "output/json.hpp"
#include "output/text.hpp"
#include "topology/delayed.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <memory>

namespace rmqha::cmd {
namespace {

constexpr base::milliseconds k_flags_time = std::chrono::hours(1); ///< when no --deadline says otherwise

struct EnableFlagsOptions {
    std::vector<std::string> flags;
};

struct FlagsReport {
    maintenance::FlagsOutcome outcome;
    std::vector<std::string> commands; ///< as a person would type them
    bool dry_run = false;
    bool named = false;
};

base::Advice flags_page(FlagsReport const& report)
{
    auto const& outcome = report.outcome;
    std::string text;
    if (!outcome.enabled.empty()) {
        text = fmt::format("{} {}:\n  {}\n", report.dry_run ? "would enable" : "enabled",
                           base::counted(outcome.enabled.size(), "feature flag"),
                           fmt::join(report.dry_run ? report.commands : outcome.enabled, "\n  "));
    }
    if (auto const& stuck = outcome.stuck) {
        return text + stuck_text(*stuck);
    }
    if (outcome.not_agreed) {
        return text + fmt::format("{} stays disabled\n", outcome.not_agreed->reason);
    }
    if (outcome.enabled.empty()) {
        text = report.named ? "already enabled: nothing to do\n" : "no feature flag needs to be enabled\n";
    }
    if (!report.named && recover::contains(outcome.disabled, maintenance::k_khepri_flag)) {
        text += "khepri_db stays disabled: it moves the metadata store, and must be named\n";
    }
    return text;
}

nlohmann::ordered_json flags_json(FlagsReport const& report)
{
    auto const& outcome = report.outcome;
    auto json = output::document({{"dry_run", report.dry_run},
                                  {"done", outcome.done() && !report.dry_run},
                                  {"enabled", outcome.enabled},
                                  {"disabled", outcome.disabled},
                                  {"commands", report.commands}});
    if (auto const& stuck = outcome.stuck) {
        json["problem"] = stuck_json(*stuck);
    }
    return json;
}

base::ExitCode enable_feature_flags(Context& context, EnableFlagsOptions const& options)
{
    auto const names = known_names(context);
    auto const runner = make_runner(context, names);
    auto const journal = journal_of(context, "enable-flags");
    auto const delayed = recover::contains(options.flags, maintenance::k_khepri_flag)
                             ? maintenance::count_delayed_messages(context)
                             : std::nullopt;
    auto const plan_of = [&](procedure::Step const& step) {
        ChangePlan plan{.question = fmt::format("enable {}, which {}", step.reason, step.loss)};
        if (step.reason == maintenance::k_khepri_flag && delayed) {
            plan.question += ", and lose " + topology::delayed_text(*delayed);
            plan.obstacles.push_back(
                {"delayed-messages", "the move to Khepri deletes the messages in delayed exchanges"});
        }
        return plan;
    };
    FlagsReport report{.outcome = {}, .commands = {}, .dry_run = context.dry_run(), .named = !options.flags.empty()};
    if (delayed) {
        context.console.warn(fmt::format("the move to Khepri deletes the messages that wait in delayed exchanges (now "
                                         "{}), and their plugin works again only after a restart of each node",
                                         topology::delayed_text(*delayed)));
    }
    run_procedure(
        context,
        {.runner = *runner, .journal = journal, .timeout = k_flags_time, .plan_of = plan_of, .dry_run = report.dry_run},
        [&](procedure::World& world) {
            world.begins = [&](auto const& step) { context.console.note("enabling " + step.reason); };
            report.outcome = maintenance::enable_flags(names, options.flags, world);
        });
    for (auto const& taken : report.outcome.taken) {
        std::ranges::copy(command_lines(taken.step.commands, *runner), std::back_inserter(report.commands));
    }
    add_context_option(context, report.outcome.stuck);
    answer(context, typed_page(context, flags_page(report)),
           with_changed(context, flags_json(report), !report.outcome.enabled.empty()));
    return report.outcome.done() ? base::ExitCode::ok : base::ExitCode::no;
}

} // namespace

void add_cluster_enable_flags(Command cluster)
{
    auto const options = std::make_shared<EnableFlagsOptions>();
    auto const sub =
        cluster.add_command("enable-flags", "Enable feature flags before or after an upgrade; this cannot be undone");
    sub.add_text("flag", options->flags, "[FLAG]",
                 "Feature flag; repeat for more (default: all stable flags except khepri_db)");
    add_accept(sub, {"delayed-messages"}, "let the move to Khepri delete the messages in delayed exchanges");
    sub.set_examples({{"rmqha cluster enable-flags", "after an upgrade; asks first, since it rules out a rollback"},
                      {"rmqha cluster enable-flags khepri_db", "move the metadata store to Khepri"}});
    sub.set_action({needs::k_hosts, Effect::changes, Scope::nodes}, enable_feature_flags, options);
}

} // namespace rmqha::cmd
