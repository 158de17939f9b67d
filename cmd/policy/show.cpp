#include "cmd/cli/lists.hpp"
#include "cmd/cli/only_vhosts.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/page/policy.hpp"
#include "cmd/policy/commands.hpp"

#include "base/advice.hpp"
#include "base/spelling.hpp"
#include "output/json.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {

namespace {

using base::ExitCode;
using policy::Policy;
using policy::PolicyKind;

struct ShowOptions {
    std::string name;
    bool all_vhosts = false;
    OnlyVhosts vhosts;
    bool operators = false;
    ListStyle style;
};

/// By vhost, kind, falling priority: the order in which the broker looks at them.
void sort(std::vector<Policy>& policies)
{
    std::ranges::sort(policies, [](Policy const& a, Policy const& b) {
        return std::tuple(std::string_view(a.vhost), a.kind, -a.priority, std::string_view(a.name)) <
               std::tuple(std::string_view(b.vhost), b.kind, -b.priority, std::string_view(b.name));
    });
}

std::vector<Policy> wanted_policies(Context& context, ShowOptions const& options)
{
    session::Management api(context, policy::k_policy_time);
    auto policies =
        policy::get_policies(api, options.all_vhosts ? std::nullopt : std::optional(context.settings().vhost));
    require_permissions(context, options.vhosts);
    options.vhosts.narrow(policies);
    if (options.operators) {
        std::erase_if(policies, [](Policy const& one) { return one.kind == PolicyKind::policy; });
    }
    sort(policies);
    return policies;
}

void answer_json(Context& context, std::vector<Policy> const& policies)
{
    if (context.format() == output::Format::ndjson) {
        for (auto const& one : policies) {
            context.console.answer(output::to_text(policy_json(one), false));
        }
        return;
    }
    auto json = output::document({{"policies", nlohmann::ordered_json::array()}});
    for (auto const& one : policies) {
        json["policies"].push_back(policy_json(one));
    }
    context.console.answer(output::to_text(json));
}

ExitCode list(Context& context, ShowOptions const& options)
{
    auto const policies = wanted_policies(context, options);
    if (context.wants_table()) {
        answer_list(context, policy_list(policies), options.style,
                    options.all_vhosts ? "there are no policies, or none that this user may see"
                                       : fmt::format("vhost \"{}\" has no policies, or none that this user may see",
                                                     context.settings().vhost));
    } else {
        answer_json(context, policies);
    }
    return ExitCode::ok;
}

ExitCode show(Context& context, ShowOptions const& options)
{
    auto policies = wanted_policies(context, options);
    std::vector<std::string> names;
    for (auto const& one : policies) {
        names.push_back(one.name);
    }
    std::erase_if(policies, [&](Policy const& one) { return one.name != options.name; });
    if (policies.empty()) {
        throw base::Error(ExitCode::no,
                          fmt::format("{} \"{}\" in vhost \"{}\": no such policy",
                                      options.operators ? "operator policy" : "policy", options.name,
                                      context.settings().vhost),
                          base::advice("See `{}`.", base::command("rmqha policy list --all-vhosts")) +
                              base::did_you_mean(options.name, names));
    }
    if (!context.wants_table()) {
        answer_json(context, policies);
        return ExitCode::ok;
    }
    for (auto const& one : policies) {
        context.console.answer(policy_page(one));
    }
    return ExitCode::ok;
}

} // namespace

void add_policy_show(Command policy)
{
    auto const options = std::make_shared<ShowOptions>();
    auto const listing = policy.add_command("list", "List the policies and operator policies of a vhost");
    add_all_vhosts(listing, options->all_vhosts, options->vhosts, "include");
    listing.add_flag("--operator", options->operators, "show only operator policies");
    add_list_options(listing, options->style, policy_list({}).names());
    listing.set_examples(
        {{"rmqha policy list", "the policies of vhost / (see --vhost)"},
         {"rmqha policy list --all-vhosts --format ndjson", "all policies, one JSON object per line"}});
    listing.set_action({needs::k_api, Effect::reads, Scope::vhosts}, list, options);

    auto const showing = policy.add_command("show", "Show a policy in full");
    showing.add_text("name", options->name, "NAME", "name of the policy").required();
    showing.add_flag("--operator", options->operators, "show the operator policy, not the policy of the same name");
    showing.set_examples({{"rmqha policy show ha", "pattern, priority and every key of policy ha"}});
    showing.set_action({needs::k_api, Effect::reads, Scope::vhost}, show, options);
}

} // namespace rmqha::cmd
