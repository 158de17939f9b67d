#include "cmd/cli/options.hpp"
#include "cmd/page/policy.hpp"
#include "cmd/policy/commands.hpp"
#include "cmd/policy/comparison.hpp"
#include "cmd/policy/losses.hpp"

#include "base/advice.hpp"
#include "base/file.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "config/configuration.hpp"
#include "output/json.hpp"
#include "policy/changing.hpp"
#include "policy/desired.hpp"
#include "policy/export.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace rmqha::cmd {

namespace {

using base::Error;
using base::ExitCode;
using policy::ChangeKind;
using policy::Policy;

constexpr base::milliseconds k_wait_time = std::chrono::minutes(2);
constexpr base::milliseconds k_poll_pause = std::chrono::milliseconds(500);

struct ApplyOptions {
    PolicyFileOptions file;
    bool wait = false;
    std::string rollback;
};

ExitCode plan(Context& context, ApplyOptions const& options)
{
    auto const state = read_policy_file(context, options.file);
    session::Management api(context, policy::k_policy_time);
    auto const compared = compare_policies(context, api, options.file, state);
    warn_of_messages_hit(context, compared.consequences.differences);
    show_comparison(context, compared);
    return compared.is_partial() ? ExitCode::partial : compared.plan.empty() ? ExitCode::ok : ExitCode::no;
}

/// Where what was there before is kept.
std::string rollback_path(Context& context, ApplyOptions const& options)
{
    if (!options.rollback.empty()) {
        return options.rollback;
    }
    auto name = base::format_time(context.clock.wall());
    std::erase_if(name, [](char letter) { return letter == ':' || letter == '-'; });
    return (base::state_home() / "policies" / fmt::format("before-{}.toml", name)).string();
}

base::Advice undo_hint(Context& context, std::string const& rollback)
{
    std::vector<std::string> words{"rmqha", "policy", "apply", rollback, "--prune", "--allow-unknown"};
    auto const cluster = context.configuration().cluster_flags();
    words.insert(words.end(), cluster.begin(), cluster.end());
    return "To restore the previous policies: " + base::shell_line(words);
}

/// Whether the broker tells of the queue what the plan said. Of tied policies it may be any.
bool carries(policy::PolicyQueue const& told, policy::Effective const& wanted)
{
    auto const possible = policy::outcomes_of(wanted);
    return std::ranges::any_of(possible, [&](policy::Outcome const& one) {
        return told.policy == one.policy && told.operator_policy == one.operator_policy &&
               told.effective == one.definition;
    });
}

void wait_for_queues(Context& context, session::Management& api, policy::Plan const& plan)
{
    auto left = plan.queues;
    while (!left.empty()) {
        auto const told =
            api.get(management::path::k_policy_queues, management::read_policy_queues, "queues of the new policies");
        std::map<std::pair<std::string_view, std::string_view>, policy::PolicyQueue const*> queues;
        for (auto const& one : told) {
            queues.emplace(std::pair(std::string_view(one.vhost), std::string_view(one.name)), &one);
        }
        std::erase_if(left, [&](policy::QueueChange const& change) {
            auto const found = queues.find({change.queue.vhost, change.queue.name});
            return found == queues.end() || carries(*found->second, change.after); // one that is gone carries nothing
        });
        context.console.progress(
            fmt::format("updated {} of {} queues", plan.queues.size() - left.size(), plan.queues.size()));
        if (!left.empty() && context.clock.now() + k_poll_pause >= api.deadline()) {
            throw Error(ExitCode::timeout,
                        fmt::format("{} of {} queues do not report the new policies yet, such as \"{}\"", left.size(),
                                    plan.queues.size(), left.front().queue.name),
                        base::advice("The policies are set. Check `{}`, or allow more time with --deadline.",
                                     base::command("rmqha policy explain QUEUE")));
        }
        if (!left.empty()) {
            context.clock.sleep_until(context.clock.now() + k_poll_pause, context.stop);
        }
    }
    context.console.clear_progress();
}

void tell(Context& context, PolicyComparison const& compared, std::string const& rollback)
{
    auto& console = context.console;
    if (!context.wants_table()) {
        auto json = output::document({{"rollback", rollback}});
        json.update(preview_json(compared.plan, compared.consequences));
        answer_json(context, with_changed(context, json, true));
        return;
    }
    for (auto const& change : compared.plan.changes) {
        auto const* const done = change.kind == ChangeKind::make     ? "created"
                                 : change.kind == ChangeKind::change ? "changed"
                                                                     : "deleted";
        console.answer_line(fmt::format("{}: {}", policy::title_of(policy::subject(change)), done));
    }
}

/// "delete policy "a" in vhost "/""; empty when none goes.
std::string deletions_text(policy::Plan const& plan)
{
    std::vector<std::string> names;
    for (auto const& change : plan.changes) {
        if (change.kind == ChangeKind::remove) {
            names.push_back(policy::title_of(change.before));
        }
    }
    return names.empty() ? "" : fmt::format("delete {}", fmt::join(names, ", "));
}

ExitStatus apply(Context& context, ApplyOptions const& options)
{
    auto const state = read_policy_file(context, options.file);
    auto const time = options.wait ? k_wait_time : policy::k_policy_time;
    session::Management api(context, time);
    auto compared = compare_policies(context, api, options.file, state);
    auto const done = compared.is_partial() ? ExitCode::partial : ExitCode::ok;
    auto const preview = [&] {
        show_comparison(context, compared);
        return compared.consequences.obstacles.empty() ? done : ExitCode::no;
    };
    if (compared.plan.empty()) {
        return preview();
    }
    if (auto const obstacle = compared.rights.obstacle(policy::PolicyKind::policy);
        !obstacle.empty() && !context.dry_run()) {
        throw Error(ExitCode::denied, obstacle,
                    base::advice("Nothing was changed. `{}` shows what differs.", base::command("rmqha policy plan")));
    }
    auto const recompute = [&] { return consequences_of(context, api, compared.plan.changes, options.file.consent); };
    auto const act = [&] {
        api.allow(context, time); // the time the answer took does not count
        refuse_if_changed(api, compared);
        auto const rollback = rollback_path(context, options);
        policy::write_rollback(rollback, {.policies = compared.kept, .vhosts = compared.desired.vhosts});
        auto const undo = undo_hint(context, rollback);
        policy::carry_out_all(
            context, api, compared.plan.changes,
            {.go_on = options.rollback.empty()
                          ? "Run the same command again for the rest."
                          : "Run the same command again for the rest, with another file for --rollback.",
             .undo = undo});
        tell(context, compared, rollback);
        context.console.note(undo);
        if (options.wait) {
            api.allow(context, k_wait_time);
            wait_for_queues(context, api, compared.plan);
        }
        return done;
    };
    return run_change(context,
                      {.plan = policy_planner(context, deletions_text(compared.plan), compared.consequences, recompute),
                       .preview = preview,
                       .apply = act});
}

void add_file_options(Command sub, PolicyFileOptions& options)
{
    sub.add_text("file", options.file, "FILE",
                 "TOML or JSON, including definitions exported by RabbitMQ; - for standard input")
        .required();
    sub.add_flag("--prune", options.prune,
                 "delete policies that are missing from the file, in the vhosts that it covers");
    sub.add_flag("--allow-unknown", options.consent.allow_unknown,
                 "accept keys that rmqha does not know, such as those of plugins");
    add_vhost_limit(sub, options.vhosts, "use only what the file says of this vhost");
    add_accept(sub);
}

} // namespace

void add_policy_apply(Command policy)
{
    auto const options = std::make_shared<ApplyOptions>();
    auto const planning = policy.add_command("plan", "Show what a file would change, and which queues");
    add_file_options(planning, options->file);
    planning.set_examples({{"rmqha policy plan policies.toml", "exits 1 if there is something to change"}});
    planning.set_action({needs::k_api_and_amqp, Effect::reads, Scope::vhosts}, plan, options);

    auto const applying = policy.add_command("apply", "Apply policies from a file");
    add_file_options(applying, options->file);
    applying.add_flag("--wait", options->wait, "wait until the broker reports the new policies for all changed queues");
    applying.add_text("--rollback", options->rollback, "FILE",
                      "file for the previous policies (default: in the state directory; its name is printed)");
    applying.set_examples(
        {{"rmqha policy apply policies.toml --wait", "change only what differs"},
         {"rmqha policy apply policies.toml --prune --yes", "make the vhosts match the file exactly"}});
    applying.set_action({needs::k_api_and_amqp, Effect::changes, Scope::vhosts}, apply, options);
}

} // namespace rmqha::cmd
