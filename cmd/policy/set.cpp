#include "cmd/cli/options.hpp"
#include "cmd/cli/stray_word.hpp"
#include "cmd/page/policy.hpp"
#include "cmd/policy/commands.hpp"
#include "cmd/policy/losses.hpp"

#include "base/advice.hpp"
#include "base/json.hpp"
#include "base/not_found.hpp"
#include "base/shell.hpp"
#include "config/configuration.hpp"
#include "output/json.hpp"
#include "policy/changing.hpp"
#include "policy/pattern.hpp"
#include "session/lock.hpp"
#include "session/tags.hpp"
#include "topology/pitfalls.hpp"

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
    std::optional<std::string> pattern;
    std::vector<std::string> keys;
    std::string definition;
    std::vector<std::string> added;
    std::vector<std::string> dropped;
    std::string apply_to;
    std::optional<std::int64_t> priority;
    bool operators = false;
    PolicyConsent consent;
    std::optional<StrayWord> doubtful_pattern; ///< a plain word behind --add or --drop

    bool is_patch() const
    {
        return !added.empty() || !dropped.empty() || (!pattern && (priority || !apply_to.empty()));
    }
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

/// Those of --definition, of the arguments and of --add.
policy::PolicyDefinition given_keys(SetOptions const& options)
{
    policy::PolicyDefinition definition;
    if (!options.definition.empty()) {
        read_definition(options.definition, definition);
    }
    auto words = options.keys;
    words.insert(words.end(), options.added.begin(), options.added.end());
    for (auto const& word : words) {
        auto const equals = word.find('=');
        if (equals == 0 || equals == std::string::npos) {
            throw Error(ExitCode::usage, fmt::format("\"{}\": expected KEY=VALUE", word),
                        "For example max-length=1000.");
        }
        auto const key = word.substr(0, equals);
        auto const value = policy::value_of(key, word.substr(equals + 1));
        if (definition.contains(key) && definition.at(key) != value) {
            throw Error(ExitCode::usage, key + ": given twice, with different values",
                        fmt::format("Give either {0}={1} or {0}={2}.", key, definition.at(key), value));
        }
        definition[key] = value;
    }
    return definition;
}

Policy named_policy(Context& context, SetOptions const& options)
{
    Policy named;
    named.vhost = context.settings().vhost;
    named.name = options.name;
    named.kind = options.operators ? PolicyKind::operator_policy : PolicyKind::policy;
    named.apply_to = "all";
    return named;
}

/// Throws Error(usage) for a key where the pattern belongs, unless other keys follow it.
void check_pattern(SetOptions const& options)
{
    if (!options.pattern && !options.is_patch()) {
        throw Error(ExitCode::usage, "set: missing argument PATTERN",
                    "To change single keys of an existing policy, use --add KEY=VALUE or --drop KEY.");
    }
    auto const pattern = options.pattern.value_or("");
    auto const equals = pattern.find('=');
    if (equals != std::string::npos && policy::find_key(pattern.substr(0, equals)) != nullptr &&
        (options.is_patch() || (options.keys.empty() && options.definition.empty()))) {
        throw Error(ExitCode::usage, fmt::format(R"(expected PATTERN, got "{}")", pattern),
                    base::advice("To add this key to an existing policy: {}\nTo create the policy: {}",
                                 base::command("rmqha policy set {} --add {}", options.name, pattern),
                                 base::command("rmqha policy set {} PATTERN {}", options.name, pattern)));
    }
}

/// `wanted` with all that the options say; throws Error(usage) when no broker would take it.
Policy wanted_policy(Context& context, SetOptions const& options, Policy wanted)
{
    auto const keys = given_keys(options);
    auto const before = wanted;
    wanted.pattern = options.pattern.value_or(wanted.pattern);
    wanted.apply_to = options.apply_to.empty() ? wanted.apply_to : options.apply_to;
    wanted.priority = options.priority ? static_cast<double>(*options.priority) : wanted.priority;
    for (auto const& key : options.dropped) {
        if (keys.contains(key)) {
            base::fail(ExitCode::usage, "{}: cannot be both added and dropped", key);
        }
        if (wanted.definition.erase(key) == 0 && policy::find_key(key) == nullptr && !options.consent.allow_unknown) {
            throw Error(ExitCode::usage,
                        "--drop " + policy::problems_of({{key, "null"}}, {.kind = wanted.kind}).front(),
                        k_unknown_key_hint);
        }
    }
    bool const keeps_unknown = policy::has_unknown_key(wanted.definition); // which the broker has taken
    for (auto const& [key, value] : keys) {
        wanted.definition[key] = value;
    }
    bool const unknown = !options.consent.allow_unknown && policy::has_unknown_key(keys);
    auto const problems = policy::problems_of(
        wanted.definition,
        {.kind = wanted.kind, .allow_unknown = options.consent.allow_unknown || (keeps_unknown && !unknown)});
    if (!problems.empty()) {
        throw Error(ExitCode::usage, fmt::format("{}: {}", policy::title_of(wanted), fmt::join(problems, "; ")),
                    !wanted.definition.empty() ? (unknown ? k_unknown_key_hint : "")
                    : options.dropped.empty()  ? "Add keys such as max-length=1000."
                                              : base::advice("A policy needs a key. To remove it altogether, use `{}`.",
                                                             base::command("rmqha policy delete")));
    }
    if (!options.consent.allow_unknown && options.pattern) { // else the broker may read more patterns than we do
        policy::Pattern const readable(wanted.pattern);
    }
    topology::refuse_pitfalls(
        topology::policy_pitfalls({{.kind = ChangeKind::change, .before = before, .after = wanted}}),
        context.accepted());
    return wanted;
}

/// Tells what was done, or would be.
void tell(Context& context, policy::Change const& change, char const* outcome,
          PolicyConsequences const& consequences = {})
{
    auto const& one = policy::subject(change);
    if (context.wants_table()) {
        context.console.answer_line(
            fmt::format("{}: {}", policy::title_of(one), change.kind == ChangeKind::make ? "created" : outcome));
        return;
    }
    auto json = output::document({{"outcome", outcome}});
    json.update(policy_json(one));
    json["differences"] = differences_json(consequences.differences, consequences.obstacles);
    answer_json(context,
                with_changed(context, json,
                             change.kind != ChangeKind::change || !policy::same_content(change.before, change.after)));
}

ExitCode show_preview(Context& context, session::Management& api, policy::Change const& change,
                      PolicyConsequences const& consequences)
{
    auto const plan = policy::preview(context, api, change);
    if (context.wants_table()) {
        context.console.answer(preview_page(plan, consequences, context.console.layout()));
    } else {
        auto json = output::document();
        json.update(preview_json(plan, consequences));
        answer_json(context, with_changed(context, json, false));
    }
    return consequences.obstacles.empty() ? ExitCode::ok : ExitCode::no;
}

/// One policy can be changed while a node hangs and queues cannot be listed: that needs --accept.
PolicyConsequences consequences_if_known(Context& context, session::Management& api, policy::Change const& change,
                                         PolicyConsent const& consent)
{
    try {
        return consequences_of(context, api, {change}, consent);
    } catch (Error const& error) {
        if (error.code() != ExitCode::timeout && error.code() != ExitCode::unavailable) {
            throw;
        }
        return {.why_unknown = error.what()};
    }
}

void require_right_for(Context& context, policy::Change const& change)
{
    bool const is_own = subject(change).kind == policy::PolicyKind::policy;
    session::require_tag(context, is_own ? "changing policies" : "changing operator policies",
                         is_own ? "policymaker" : "administrator");
}

/// `apply` gets the consequences.
ExitStatus run_policy_change(Context& context, session::Management& api, policy::Change const& change,
                             PolicyConsent const& consent, std::function<void(PolicyConsequences const&)> const& apply)
{
    if (!context.dry_run()) {
        require_right_for(context, change);
    }
    bool const deletes = change.kind == ChangeKind::remove;
    auto const compute = [&] { return consequences_if_known(context, api, change, consent); };
    auto consequences = compute();
    return run_change(context,
                      {.plan = policy_planner(context, deletes ? "delete " + policy::title_of(change.before) : "",
                                              consequences, compute),
                       .preview = [&] { return show_preview(context, api, change, consequences); },
                       .apply =
                           [&] {
                               api.allow(context, policy::k_policy_time); // the time the answer took does not count
                               apply(consequences);
                               return ExitCode::ok;
                           },
                       .declined = deletes ? "nothing deleted" : "nothing changed"});
}

/// A patch is refused if the policy has changed since it was read.
ExitStatus change_policy(Context& context, session::Management& api, policy::Change const& change,
                         SetOptions const& options)
{
    bool const exists = change.kind == ChangeKind::change;
    if (exists && policy::same_content(change.before, change.after)) {
        tell(context, change, "unchanged");
        return ExitCode::ok;
    }
    return run_policy_change(context, api, change, options.consent, [&](PolicyConsequences const& consequences) {
        if (options.is_patch()) {
            auto const now = policy::get_policy(api, change.after);
            if (now.has_value() != exists || (now && !policy::same_content(*now, change.before))) {
                throw Error(ExitCode::no, policy::title_of(change.after) + ": somebody else has changed it meanwhile",
                            "Nothing was changed. Run the command again.");
            }
        }
        carry_out(api, change);
        tell(context, change, exists ? "changed" : "made", consequences);
        if (exists) {
            auto undo = set_command(change.before);
            auto const cluster = context.configuration().cluster_flags();
            undo.insert(undo.end(), cluster.begin(), cluster.end());
            auto const differences = differences_text(change.before, change.after);
            context.console.note(options.is_patch() ? "difference: " + differences
                                                    : fmt::format("{} was replaced completely: {}",
                                                                  policy::title_of(change.after), differences));
            context.console.note("To restore the previous one: " + base::shell_line(undo));
        }
    });
}

policy::Change change_from(std::optional<Policy> const& there, Policy const& wanted)
{
    return {.kind = there ? ChangeKind::change : ChangeKind::make, .before = there.value_or(Policy{}), .after = wanted};
}

ExitStatus set(Context& context, SetOptions const& options)
{
    check_pattern(options);
    auto const named = named_policy(context, options);
    if (!options.is_patch()) {
        auto const wanted = wanted_policy(context, options, named);
        session::Management api(context, policy::k_policy_time);
        return put_policy(context, api, wanted, options.consent);
    }
    auto const lock = context.dry_run() ? nullptr : policy::lock_policy(context, named);
    session::Management api(context, policy::k_policy_time);
    auto const there = policy::get_policy(api, named);
    if (!there && !options.pattern) {
        throw Error(ExitCode::no, policy::title_of(named) + ": no such policy",
                    base::advice("See `{}`. To create it if it is missing, give its PATTERN, too.",
                                 base::command("rmqha policy list")));
    }
    if (options.doubtful_pattern && (!there || there->pattern != options.pattern) &&
        (there || policy::find_key(options.doubtful_pattern->word) != nullptr)) {
        options.doubtful_pattern->refuse();
    }
    return change_policy(context, api, change_from(there, wanted_policy(context, options, there.value_or(named))),
                         options);
}

ExitStatus remove(Context& context, SetOptions const& options)
{
    auto const wanted = named_policy(context, options);
    session::Management api(context, policy::k_policy_time);
    auto const there = policy::get_policy(api, wanted);
    if (!there) {
        throw base::NotFound(ExitCode::no, policy::title_of(wanted) + ": no such policy",
                             base::advice("See `{}`.", base::command("rmqha policy list")));
    }
    policy::Change const change{.kind = ChangeKind::remove, .before = *there, .after = {}};
    return run_policy_change(context, api, change, options.consent, [&](PolicyConsequences const& consequences) {
        carry_out(api, change);
        tell(context, change, "deleted", consequences);
    });
}

void add_delete(Command policy)
{
    auto const options = std::make_shared<SetOptions>();
    auto const sub = policy.add_command("delete", "Delete a policy; asks first");
    sub.add_text("name", options->name, "NAME", "name of the policy").required();
    sub.add_flag("--operator", options->operators, "delete an operator policy");
    sub.add_if_exists("policy");
    add_accept(sub);
    sub.set_examples({{"rmqha policy delete old --dry-run", "show which queues would change, and how"},
                      {"rmqha policy delete old --yes", "do not ask, for scripts"}});
    sub.set_action({needs::k_api_and_amqp, Effect::changes, Scope::vhost}, remove, options);
}

} // namespace

ExitStatus put_policy(Context& context, session::Management& api, Policy const& wanted, PolicyConsent const& consent)
{
    SetOptions options;
    options.consent = consent;
    return change_policy(context, api, change_from(policy::get_policy(api, wanted), wanted), options);
}

void add_policy_set(Command policy)
{
    auto const options = std::make_shared<SetOptions>();
    auto const sub = policy.add_command("set", "Create or replace a policy, or change single keys of it");
    sub.add_text("name", options->name, "NAME", "name of the policy").required();
    sub.add_text("pattern", options->pattern, "PATTERN",
                 "regular expression for queue names; it may match any part of a name, and '.*' matches all");
    sub.add_text("key", options->keys, "KEY=VALUE", "keys of the definition, KEY=VALUE: max-length=1000");
    sub.add_text("--definition", options->definition, "JSON",
                 "the definition as a JSON object; KEY=VALUE arguments are added to it");
    sub.add_text("--add", options->added, "KEY=VALUE",
                 "set this key, and keep the policy's other keys, pattern and priority; repeat for more");
    sub.add_text("--drop", options->dropped, "KEY", "remove this key, and keep the rest; repeat for more")
        .refuse_empty();
    sub.add_choice("--apply-to", options->apply_to,
                   {"all", "queues", "classic_queues", "quorum_queues", "streams", "exchanges"},
                   "what the policy applies to (default all); single queue types require RabbitMQ 3.12");
    constexpr std::int64_t k_far = 1'000'000'000;
    sub.add_number("--priority", options->priority, {.low = -k_far, .high = k_far},
                   "priority; the highest of all matching policies applies (default 0)");
    sub.add_flag("--operator", options->operators, "create an operator policy: limits that no policy can exceed");
    sub.add_flag("--allow-unknown", options->consent.allow_unknown,
                 "accept keys that rmqha does not know, such as those of plugins");
    add_accept(sub);
    sub.add_check([sub, options](Context& /*context*/) {
        for (auto const& stray : stray_words(sub)) {
            if (stray.word == options->pattern && stray.word.find_first_of("^$.*|") == std::string::npos) {
                options->doubtful_pattern = stray;
            }
        }
    });
    sub.set_examples(
        {{"rmqha policy set limit '^orders\\.' max-length=100000 overflow=reject-publish --dry-run",
          "show which queues would change, and how"},
         {"rmqha policy set limit --add message-ttl=1h --drop overflow", "change two keys, and keep the rest"},
         {"rmqha policy set cap '.*' max-length-bytes=1000000000 --operator",
          "limit all queues of the vhost to 1 GB, whatever their policies say"}});
    sub.set_action({needs::k_api_and_amqp, Effect::changes, Scope::vhost}, set, options);
    add_delete(policy);
}

} // namespace rmqha::cmd
