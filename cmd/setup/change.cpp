#include "cmd/cli/help.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/scope.hpp"
#include "cmd/setup/applying.hpp"
#include "cmd/setup/commands.hpp"
#include "cmd/setup/source.hpp"

#include "base/error.hpp"
#include "base/shell.hpp"
#include "config/credentials.hpp"
#include "config/settings.hpp"
#include "flow/link_backlog.hpp"
#include "flow/link_control.hpp"
#include "flow/links.hpp"
#include "output/console.hpp"
#include "output/json.hpp"
#include "output/text.hpp"
#include "session/management.hpp"
#include "session/tags.hpp"
#include "setup/mistakes.hpp"
#include "setup/selector.hpp"
#include "setup/tenant.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>
#include <unistd.h>

#include <algorithm>

namespace rmqha::cmd {
namespace {

struct ObjectOptions {
    std::string kind;
    std::string name;
    std::vector<std::string> assignments;
    setup::PlanOptions planning;
    bool if_exists = false;
    bool all_vhosts = false;
    bool allow_unknown = false;

    setup::Selector selector(Context& context) const
    {
        auto const& named = setup::kind_named(kind);
        setup::Selector selected{named, context.settings().vhost, name, setup::parse_assignments(named, assignments)};
        setup::check_selector(selected);
        return selected;
    }
};

/// Throws Error(denied) unless the user may change the selected object. What it cannot see is not known to be absent.
void require_rights(setup::Selector const& selector, setup::ClusterState const& state)
{
    auto const kind = selector.kind.kind;
    setup::require_tag(!state.tenant || may_change(*state.tenant, kind),
                       fmt::format("changing a {}", selector.kind.word), kind);
    if (!setup::form_of(kind).vhost.empty()) {
        setup::require_visible({selector.vhost.value()}, state.setup);
    }
}

/// A given vhost does not keep a user or a global parameter from being set: these have no vhost, and are named.
void require_within_scope(Context& context, ObjectOptions const& options, setup::Selector const& selector,
                          setup::Action action)
{
    auto const& settings = context.settings();
    auto const kind = selector.kind.kind;
    auto const vhost = kind == setup::Kind::vhost           ? options.name
                       : setup::form_of(kind).vhost.empty() ? ""
                                                            : settings.vhost;
    require_within_fence(context, vhost);
    if (settings.vhost_given && vhost != settings.vhost && !options.all_vhosts &&
        (action == setup::Action::remove || !vhost.empty())) {
        throw base::Error(
            base::ExitCode::usage,
            fmt::format(R"(vhost "{}" is given, but this changes {})", settings.vhost,
                        vhost.empty() ? "the whole cluster" : fmt::format(R"(vhost "{}")", vhost)),
            kind == setup::Kind::user
                ? base::advice(
                      "To delete the user, add --all-vhosts. To take away only its access to this vhost, use `{}`.",
                      base::command("rmqha setup delete permission {}", options.name))
                : "If that is what you mean, add --all-vhosts.");
    }
}

ExitStatus apply_objects(Context& context, session::Management& api, SetupRun run, setup::Setup const& objects,
                         ObjectOptions const& options)
{
    api.allow(context, setup::k_setup_time);
    auto desired = setup::desired_of(context, objects, run.actual, setup::Listing::partial);
    if (desired.objects.size() < objects.objects.size()) {
        return base::ExitCode::no;
    }
    run.compared = setup::compare_with_cluster(context, api, std::move(desired), run.actual, run.options);
    setup::check_for_mistakes(run.compared, run.actual, {.allow_unknown = options.allow_unknown});
    return apply_run(context, api, std::move(run));
}

/// Asks twice: for a new user without a password, for password_file=- on a terminal, and for an existing user when
/// there is nothing else to change.
void ask_for_password(Context& context, ObjectOptions const& options, SetupRun const& run, setup::Object& user)
{
    auto const& name = user.id.names.front();
    bool const is_new = find_object(run.actual.setup.objects, user.id) == nullptr;
    bool const has_source = std::ranges::any_of(user.fields, [](auto const& field) {
        return field.first.starts_with("password") || field.first == "plain_text_password";
    });
    bool const is_typed = text_of(user, "password_file") == "-" && ::isatty(STDIN_FILENO) == 1;
    bool const is_optional =
        !is_new && options.assignments.empty() && name != run.options.user && !context.assumes_yes();
    if (!is_typed && (context.dry_run() || has_source || (!is_new && !is_optional))) {
        return;
    }
    auto const ask = [&](std::string const& prompt) {
        return (is_new && !is_typed ? config::ask_password : config::ask_on_input)(prompt, base::k_never, context.stop)
            .value_or("");
    };
    auto const password = ask(fmt::format("new password for user \"{}\"{}: ", output::escaped(name),
                                          is_optional ? " (empty: keep the old one)" : ""));
    if (password.empty() && is_optional) {
        return;
    }
    if (password.empty()) {
        throw base::Error(base::ExitCode::usage,
                          title_of(user.id) + (is_new ? ": a new user needs a password" : ": the password is empty"),
                          "Add password_file=FILE, password_variable=NAME or password_command=COMMAND. For a user who "
                          "logs in with a certificate, add password_hash= without a value.");
    }
    if (ask("the same again: ") != password) {
        throw base::Error(base::ExitCode::usage, "the passwords differ", "Nothing was changed.");
    }
    user.fields.erase("password_file");
    user.fields["plain_text_password"] = setup::canonical(password);
}

ExitStatus set_object(Context& context, ObjectOptions const& options)
{
    auto const selector = options.selector(context);
    setup::assigned(selector, {});
    require_within_scope(context, options, selector, setup::Action::change);
    session::Management api(context, setup::k_setup_time);
    auto run = begin_run(context, api, options.planning, setup::scope_of(selector));
    require_rights(selector, run.actual);
    if (selector.kind.is_limits) {
        setup::select_one({.kind = selector.kind, .name = selector.name}, run.actual.setup);
    }
    setup::Setup objects{.objects = {setup::assigned(selector, run.actual.setup)}};
    auto& object = objects.objects.front().object;
    if (object.id.kind == setup::Kind::user) {
        ask_for_password(context, options, run, object);
    }
    find_passwords(context, objects);
    run_password_commands(context, objects);
    run.notes = context.dry_run() ? objects.commands : run.notes;
    for (auto const& doubt : setup::doubts_about(selector, object, run.actual.setup)) {
        context.console.warn(doubt);
    }
    auto const exists = [&](setup::Identity const& id) { return find_object(run.actual.setup.objects, id) != nullptr; };
    if (auto const id = object.id; id.kind == setup::Kind::vhost && !exists(id) &&
                                   exists({.kind = setup::Kind::user, .names = {run.options.user}})) {
        objects.objects.push_back(setup::creator_permission(id.vhost, run.options.user));
    }
    return apply_objects(context, api, std::move(run), objects, options);
}

/// Those that are named, or else all.
ExitStatus delete_limits(Context& context, ObjectOptions options)
{
    for (auto& word : options.assignments) {
        word += word.contains('=') ? "" : "=";
    }
    auto selector = options.selector(context);
    require_within_scope(context, options, selector, setup::Action::change);
    session::Management api(context, setup::k_setup_time);
    auto run = begin_run(context, api, {}, setup::scope_of(selector));
    require_rights(selector, run.actual);
    auto with_values = selector;
    std::erase_if(with_values.assignments, [](auto const& one) { return one.text.empty(); });
    auto const limits = setup::shown_entry(setup::select_one(with_values, run.actual.setup)).at("limits");
    for (auto& one : selector.assignments) {
        if (!limits.contains(one.item) && !options.if_exists) {
            throw base::Error(base::ExitCode::no, fmt::format(R"(vhost "{}": no limit "{}")", options.name, one.key()),
                              base::advice("See `{}`.", base::command("rmqha setup list limits")));
        }
        one.text.clear();
    }
    if (selector.assignments.empty()) {
        selector.assignments = setup::parse_assignments(selector.kind, {"limits={}"});
    }
    setup::Setup const objects{.objects = {setup::assigned(selector, run.actual.setup)}};
    return apply_objects(context, api, std::move(run), objects, options);
}

ExitStatus delete_object(Context& context, ObjectOptions const& options)
{
    if (setup::kind_named(options.kind).is_limits) {
        return delete_limits(context, options);
    }
    auto const selector = options.selector(context);
    setup::require_identifying(selector);
    require_within_scope(context, options, selector, setup::Action::remove);
    session::Management api(context, setup::k_setup_time);
    // A vhost takes its queues along, and the links of others may lead there.
    auto run = begin_run(context, api, {},
                         selector.kind.kind == setup::Kind::vhost ? std::nullopt : setup::scope_of(selector));
    require_rights(selector, run.actual);
    run.options.removed = setup::select_one(selector, run.actual.setup).id;
    return apply_objects(context, api, std::move(run), {}, options);
}

base::ExitCode answer_links(Context& context, std::vector<flow::Link> const& links)
{
    std::string page;
    auto list = nlohmann::ordered_json::array();
    for (auto const& link : links) {
        page += output::escaped(fmt::format("{}: {} {}{}{}", link_label(link),
                                            context.dry_run() ? "would be restarted; it is" : "restarted, now",
                                            state_word(link), link.error.empty() ? "" : ": ", link.error)) +
                "\n";
        list.push_back({{"object", link_label(link)}, {"state", state_word(link)}, {"error", link.error}});
    }
    answer(context, page,
           with_changed(context, output::document({{"dry_run", context.dry_run()}, {"links", list}}), !links.empty()));
    auto const runs = [](flow::Link const& link) { return link.state == flow::Link::State::running; };
    return context.dry_run() || std::ranges::all_of(links, runs) ? base::ExitCode::ok : base::ExitCode::no;
}

ExitStatus restart_object(Context& context, ObjectOptions const& options)
{
    session::Management api(context, setup::k_setup_time);
    flow::Link const owner{.kind = options.kind == "shovel" ? flow::Link::Kind::shovel : flow::Link::Kind::federation,
                           .vhost = context.settings().vhost,
                           .name = options.name};
    session::require_tag(context, "restarting a link", "monitoring");
    session::require_tag(context, "reading the ack-mode of a link", "policymaker");
    auto const mode = flow::get_ack_mode(api, owner);
    auto const links = flow::get_links_to_restart(api, owner);
    flow::StoppedLinks stopped;
    (options.kind == "shovel" ? stopped.shovels : stopped.upstreams).insert(options.name);
    ChangePlan made;
    auto const plan = [&] {
        api.allow(context, setup::k_setup_time);
        auto const differences = flow::link_losses(context, api, owner.vhost, stopped);
        made = {.differences = differences, .objections = topology::objections_among(differences)};
        if (mode != "on-confirm") {
            made.obstacles.push_back({"links", fmt::format("{} has ack-mode {}, and loses the messages in flight",
                                                           owner_label(owner), mode)});
        }
        return made;
    };
    auto const preview = [&] {
        note_differences(context, made.differences,
                         topology::unaccepted(made.objections, topology::Impact::change, context.accepted()));
        return answer_links(context, links);
    };
    return run_change(context, {.plan = plan, .preview = preview, .apply = [&] {
                                    return answer_links(context, flow::restart_links(context, api, links));
                                }});
}

std::string keys_help(std::string const& word)
{
    auto const* const kind = setup::find_kind(word);
    if (kind == nullptr) {
        return base::advice("\"{}\" lists the keys of that kind.\n", base::command("rmqha setup set KIND --help"))
            .text();
    }
    auto text = fmt::format("Keys of {}s:\n", kind->word);
    for (auto const& [key, help] : setup::assignable_keys(*kind)) {
        text += help_entry(key + "=", help);
    }
    return text;
}

std::shared_ptr<ObjectOptions> add_object_arguments(Command command, std::string const& fields_help)
{
    auto options = std::make_shared<ObjectOptions>();
    command.add_text("kind", options->kind, "KIND", k_kinds_help).required();
    command.add_text("name", options->name, "NAME", k_object_name_help).required();
    command.add_text("fields", options->assignments, "KEY=VALUE", fields_help);
    command.add_flag("--all-vhosts", options->all_vhosts, "do not keep to the vhost that is given");
    add_accept(command);
    return options;
}

} // namespace

void add_setup_change(Command setup)
{
    auto const setting = setup.add_command("set", "Create or change one object; its other fields stay as they are");
    auto const to_set =
        add_object_arguments(setting, "a field as in set-up files, an argument such as x-max-length, a "
                                      "limit, or a setting of a shovel or upstream; KEY=\"\" removes it");
    setting
        .add_flag("--replace", to_set->planning.replace,
                  "delete a queue or exchange that cannot be changed, and declare it again")
        .consent();
    setting.add_flag("--allow-unknown", to_set->allow_unknown, "accept an argument or tag that looks misspelt");
    setting.set_examples(
        {{"rmqha setup set user shop password_file=shop.password", "add a user, or change its password"},
         {"rmqha setup set permission shop configure='.*' write='.*' read='.*'", "in the vhost of --vhost"},
         {"rmqha setup set exchange events type=topic", "declare an exchange"},
         {"rmqha setup set binding events destination=mail routing_key='user.*'", "bind a queue to it"},
         {"rmqha setup set limits shop max-connections=500", "limit the vhost shop"},
         {"rmqha setup set shovel out src-uri=amqp:// src-queue=out dest-uri=@uri.txt",
          "@FILE: for a URI with a password"}});
    setting.add_help_for("kind", keys_help);
    setting.option("--replace")
        .unused_if(std::not_fn(with_value(setting.option("kind"), {"queue", "queues", "exchange", "exchanges"})),
                   "it is for queues and exchanges; to remove a field, give KEY=\"\"");
    setting.set_action({needs::k_api_and_amqp, Effect::changes, Scope::vhosts}, set_object, to_set);

    auto const deleting = setup.add_command("delete", "Delete one object; says who is affected, and asks first");
    auto const to_delete =
        add_object_arguments(deleting, "fields that identify it, if several objects have this name; VALUE may be \"\"");
    deleting.add_if_exists("object", &to_delete->if_exists);
    deleting.set_examples({{"rmqha setup delete user intern", "also closes its connections"},
                           {"rmqha setup delete binding events destination=mail", "unbind a queue"}});
    deleting.set_action({needs::k_api_and_amqp, Effect::changes, Scope::vhosts}, delete_object, to_delete);

    auto const restarting = setup.add_command("restart", "Restart a shovel, or the federation links to an upstream");
    auto const to_restart = std::make_shared<ObjectOptions>();
    restarting.add_choice("kind", to_restart->kind, {"shovel", "upstream"}, "what to restart").required();
    restarting.add_text("name", to_restart->name, "NAME", "name of the shovel or upstream").required();
    add_accept(restarting, {"links"}, "restart it although that can lose messages");
    restarting.set_examples({{"rmqha setup restart shovel out", "exits 0 once it is running again"}});
    restarting.set_action({needs::k_api_and_amqp, Effect::changes, Scope::vhost}, restart_object, to_restart);
}

} // namespace rmqha::cmd
