#include "cmd/cli/options.hpp"
#include "cmd/page/policy.hpp"
#include "cmd/policy/commands.hpp"
#include "cmd/policy/losses.hpp"

#include "base/json.hpp"
#include "base/shell.hpp"
#include "config/configuration.hpp"
#include "output/json.hpp"
#include "policy/pattern.hpp"
#include "policy/pitfalls.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::cmd {

namespace {

using base::Error;
using base::ExitCode;
using policy::ChangeKind;
using policy::Policy;
using policy::PolicyKind;

struct SetOptions {
    std::string name;
    std::string pattern;
    std::vector<std::string> keys;
    std::string definition;
    std::string apply_to = "all";
    std::int64_t priority = 0;
    bool operators = false;
    PolicyConsent consent;
};

void read_definition(std::string const& text, policy::PolicyDefinition& definition)
{
    auto const json = base::parsed_json<nlohmann::json>(text);
    if (!json.is_object()) {
        throw Error(ExitCode::usage, fmt::format("--definition: \"{}\" is not a JSON object", text),
                    R"(Write it like this: --definition '{"max-length": 1000, "overflow": "reject-publish"}')");
    }
    for (auto const& [key, value] : json.items()) {
        definition[key] = base::json_text(value);
    }
}

/// The policy asked for; throws Error(usage) when no broker would take it.
Policy wanted_policy(Context& context, SetOptions const& options)
{
    Policy wanted;
    wanted.vhost = context.settings().vhost;
    wanted.name = options.name;
    wanted.kind = options.operators ? PolicyKind::operator_policy : PolicyKind::policy;
    wanted.pattern = options.pattern;
    wanted.apply_to = options.apply_to;
    wanted.priority = static_cast<double>(options.priority);
    if (!options.definition.empty()) {
        read_definition(options.definition, wanted.definition);
    }
    for (auto const& word : options.keys) {
        auto const equals = word.find('=');
        if (equals == 0 || equals == std::string::npos) {
            throw Error(ExitCode::usage, fmt::format("\"{}\": expected KEY=VALUE", word),
                        "For example max-length=1000.");
        }
        auto const key = word.substr(0, equals);
        wanted.definition[key] = policy::value_of(key, word.substr(equals + 1));
    }
    bool const allow_unknown = options.consent.allow_unknown;
    auto const problems = policy::problems_of(wanted.definition, {.kind = wanted.kind, .allow_unknown = allow_unknown});
    if (!problems.empty()) {
        bool const unknown = !allow_unknown && policy::has_unknown_key(wanted.definition);
        throw Error(ExitCode::usage, fmt::format("{}: {}", policy::title_of(wanted), fmt::join(problems, "; ")),
                    wanted.definition.empty() ? "Add keys such as max-length=1000."
                    : unknown                 ? k_unknown_key_hint
                                              : "");
    }
    if (!allow_unknown) { // then the broker may read more patterns than we do
        policy::Pattern const readable(wanted.pattern);
    }
    return wanted;
}

/// Tells what was done, or would be.
void tell(Context& context, policy::Change const& change, char const* outcome,
          PolicyConsequences const& consequences = {})
{
    auto const& one = policy::subject(change);
    if (context.wants_table()) {
        context.console.answer_line(fmt::format("{}: {}", policy::title_of(one), outcome));
        return;
    }
    auto json = output::document({{"outcome", outcome}});
    json.update(policy_json(one));
    json["differences"] = differences_json(consequences.differences, consequences.obstacles);
    answer_json(context, json);
}

ExitCode show_preview(Context& context, session::Management& api, policy::Change const& change,
                      PolicyConsent const& consent)
{
    auto const plan = policy::preview(context, api, change);
    auto const consequences = consequences_of(context, api, plan.changes, consent);
    if (context.wants_table()) {
        context.console.answer(preview_page(plan, consequences, context.console.layout()));
    } else {
        auto json = output::document();
        json.update(preview_json(plan, consequences));
        answer_json(context, json);
    }
    warn_of_messages_hit(context, consequences.differences);
    return consequences.obstacles.empty() ? ExitCode::ok : ExitCode::no;
}

/// One policy can be changed while a node hangs and queues cannot be listed: the question then says so.
PolicyConsequences consequences_if_known(Context& context, session::Management& api, policy::Change const& change,
                                         PolicyConsent const& consent)
{
    try {
        return consequences_of(context, api, {change}, consent);
    } catch (Error const& error) {
        if (error.code() != ExitCode::timeout && error.code() != ExitCode::unavailable) {
            throw;
        }
        context.console.warn(error.what());
        return {.known = false};
    }
}

ExitCode set(Context& context, SetOptions const& options)
{
    auto const wanted = wanted_policy(context, options);
    for (auto const& pitfall : policy::pitfalls_of(wanted)) {
        context.console.warn(pitfall.text);
    }
    session::Management api(context, policy::k_policy_time);
    return put_policy(context, api, wanted, options.consent);
}

ExitCode remove(Context& context, SetOptions const& options)
{
    Policy wanted;
    wanted.vhost = context.settings().vhost;
    wanted.name = options.name;
    wanted.kind = options.operators ? PolicyKind::operator_policy : PolicyKind::policy;
    std::optional<session::Management> api(std::in_place, context, policy::k_policy_time);
    auto const there = policy::get_policy(*api, wanted);
    if (!there) {
        throw Error(ExitCode::no, policy::title_of(wanted) + ": no such policy", "See `rmqha policy list`.");
    }
    policy::Change const change{.kind = ChangeKind::remove, .before = *there, .after = {}};
    if (context.dry_run()) {
        return show_preview(context, *api, change, options.consent);
    }
    auto const consequences = consequences_if_known(context, *api, change, options.consent);
    if (!is_agreed(context, fmt::format("delete {}", policy::title_of(*there)), consequences)) {
        context.console.note("nothing deleted");
        return ExitCode::no;
    }
    api.emplace(context, policy::k_policy_time); // the time the answer took does not count
    carry_out(*api, change);
    tell(context, change, "deleted", consequences);
    return ExitCode::ok;
}

void add_delete(Command policy)
{
    auto const options = std::make_shared<SetOptions>();
    auto const sub = policy.add_command("delete", "Delete a policy; asks first");
    sub.add_text("name", options->name, "NAME", "name of the policy").required();
    sub.add_flag("--operator", options->operators, "delete an operator policy");
    add_accept(sub, options->consent.accepted);
    sub.set_examples({{"rmqha policy delete old --dry-run", "show which queues would change, and how"},
                      {"rmqha policy delete old --yes", "do not ask, for scripts"}});
    sub.set_action(Effect::plans, remove, options);
}

} // namespace

ExitCode put_policy(Context& context, session::Management& api, Policy const& wanted, PolicyConsent const& consent)
{
    auto const there = policy::get_policy(api, wanted);
    policy::Change const change{
        .kind = there ? ChangeKind::change : ChangeKind::make, .before = there.value_or(Policy{}), .after = wanted};
    if (there && policy::same_content(*there, wanted)) {
        tell(context, change, "unchanged");
        return ExitCode::ok;
    }
    if (context.dry_run()) {
        return show_preview(context, api, change, consent);
    }
    auto const consequences = consequences_if_known(context, api, change, consent);
    if (!is_agreed(context, "", consequences)) {
        context.console.note("nothing changed");
        return ExitCode::no;
    }
    api.allow(context, policy::k_policy_time); // the time the answer took does not count
    carry_out(api, change);
    tell(context, change, there ? "changed" : "made", consequences);
    if (there) {
        auto undo = set_command(*there);
        auto const cluster = context.configuration().cluster_flags();
        undo.insert(undo.end(), cluster.begin(), cluster.end());
        context.console.note(
            fmt::format("{} was replaced completely: {}", policy::title_of(wanted), differences_text(*there, wanted)));
        context.console.note("To restore the previous one: " + base::shell_line(undo));
    }
    return ExitCode::ok;
}

void add_policy_set(Command policy)
{
    auto const options = std::make_shared<SetOptions>();
    auto const sub = policy.add_command("set", "Create or replace a policy");
    sub.add_text("name", options->name, "NAME", "name of the policy").required();
    sub.add_text("pattern", options->pattern, "PATTERN",
                 "regular expression for queue names; it may match any part of a name, and \"\" matches all")
        .required();
    sub.add_text("key", options->keys, "KEY=VALUE", "keys of the definition, KEY=VALUE: max-length=1000");
    sub.add_text("--definition", options->definition, "JSON",
                 "the definition as a JSON object; KEY=VALUE arguments are added to it");
    sub.add_choice("--apply-to", options->apply_to,
                   {"all", "queues", "classic_queues", "quorum_queues", "streams", "exchanges"},
                   "what the policy applies to (default all); single queue types require RabbitMQ 3.12");
    constexpr std::int64_t k_far = 1'000'000'000;
    sub.add_number("--priority", options->priority, {.low = -k_far, .high = k_far},
                   "priority; the highest of all matching policies applies (default 0)");
    sub.add_flag("--operator", options->operators, "create an operator policy: limits that no policy can exceed");
    sub.add_flag("--allow-unknown", options->consent.allow_unknown,
                 "accept keys that rmqha does not know, such as those of plugins");
    add_accept(sub, options->consent.accepted);
    sub.set_examples({{"rmqha policy set limit '^orders\\.' max-length=100000 overflow=reject-publish --dry-run",
                       "show which queues would change, and how"},
                      {"rmqha policy set cap '' max-length-bytes=1000000000 --operator",
                       "limit all queues of the vhost to 1 GB, whatever their policies say"}});
    sub.set_action(Effect::plans, set, options);
    add_delete(policy);
}

} // namespace rmqha::cmd
