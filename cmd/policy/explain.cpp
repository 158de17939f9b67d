#include "cmd/cli/only_vhosts.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/page/policy.hpp"
#include "cmd/policy/commands.hpp"

#include "base/advice.hpp"
#include "management/request.hpp"
#include "output/json.hpp"
#include "policy/explanation.hpp"
#include "policy/lint.hpp"
#include "topology/collect.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::cmd {

namespace {

using base::ExitCode;

struct ExplainOptions {
    std::string queue;
    bool all_vhosts = false;
    OnlyVhosts vhosts;
};

policy::PolicyQueue get_queue(session::Management& api, std::string const& vhost, std::string const& name)
{
    auto const subject = fmt::format(R"(queue "{}" in vhost "{}")", name, vhost);
    auto queue = api.value(management::read_policy_queue(api.get(management::queue_path(vhost, name))), subject);
    if (!queue) {
        throw base::Error(ExitCode::no, subject + ": no such queue",
                          base::advice("Choose the vhost with --vhost. Before RabbitMQ 4, the broker also reports a "
                                       "queue as missing while its node is down: see `{}`.",
                                       base::command("rmqha monitor status")));
    }
    return *queue;
}

ExitCode explain(Context& context, ExplainOptions const& options)
{
    session::Management api(context, policy::k_policy_time);
    auto const& vhost = context.settings().vhost;
    auto const queue = get_queue(api, vhost, options.queue);
    policy::Evaluator const evaluator(policy::get_policies(api, vhost), policy::get_rules(api));
    auto const explanation = policy::explanation_of(evaluator, queue);
    auto& console = context.console;
    answer(context, explanation_page(explanation, console.layout()), explanation_json(explanation));
    return ExitCode::ok;
}

/// Where dead letters can go; nothing when there are none, or the broker does not say.
std::optional<policy::Targets> get_targets(Context& context, session::Management& api,
                                           std::vector<policy::PolicyQueue> const& queues,
                                           std::vector<policy::Policy> const& policies)
{
    if (!policy::need_targets(queues, policies)) {
        return std::nullopt;
    }
    auto const exchanges = api.get(policy::k_exchanges);
    auto const version = api.get(management::path::k_overview, management::read_overview, "overview").version;
    auto const targets = topology::read_targets(exchanges, api.get(policy::k_bindings), queues,
                                                {.version = version, .vhost = {}, .policies = policies});
    if (auto const* const problem = management::problem_of(targets)) {
        context.console.warn_incomplete(fmt::format("dead-letter target not checked: {}", problem->reason));
        return std::nullopt;
    }
    return *management::value_of(targets);
}

ExitCode lint(Context& context, ExplainOptions const& options)
{
    session::Management api(context, policy::k_policy_time);
    auto const vhost = options.all_vhosts ? std::nullopt : std::optional(context.settings().vhost);
    auto policies = policy::get_policies(api, vhost);
    auto queues = policy::get_queues(api, vhost);
    require_permissions(context, options.vhosts);
    options.vhosts.narrow(policies);
    options.vhosts.narrow(queues);
    policy::Evaluator const evaluator(std::move(policies), policy::get_rules(api));
    auto const targets = get_targets(context, api, queues, evaluator.policies());
    auto const findings =
        policy::lint(evaluator, queues, targets ? &*targets : nullptr, policy::checkpoint_of(context, api));
    auto& console = context.console;
    switch (context.format()) {
    case output::Format::table:
        console.answer(lint_page(findings, vhost));
        break;
    case output::Format::json:
        console.answer(output::to_text(output::document({{"findings", lint_json(findings)}})));
        break;
    case output::Format::ndjson:
        for (auto const& finding : lint_json(findings)) {
            console.answer(output::to_text(finding, false));
        }
        break;
    }
    return findings.empty() ? ExitCode::ok : ExitCode::no;
}

} // namespace

void add_policy_explain(Command policy)
{
    auto const options = std::make_shared<ExplainOptions>();
    auto const explaining =
        policy.add_command("explain", "Show the effective settings of a queue, and which policy sets them");
    explaining.add_text("queue", options->queue, "QUEUE", "name of the queue").required();
    explaining.set_examples(
        {{"rmqha policy explain orders", "every key with its source, and why each policy applies or not"}});
    explaining.set_action({needs::k_api, Effect::reads, Scope::vhost}, explain, options);

    auto const linting = policy.add_command("lint", "Find likely mistakes in policies");
    add_all_vhosts(linting, options->all_vhosts, options->vhosts, "check");
    linting.set_examples({{"rmqha policy lint --all-vhosts", "exits 1 if there are findings"}});
    linting.set_action({needs::k_api, Effect::reads, Scope::vhosts}, lint, options);
}

} // namespace rmqha::cmd
