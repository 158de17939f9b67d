#include "cmd/cli/differences.hpp"
#include "cmd/cli/own_nodes.hpp"
#include "cmd/cli/own_text.hpp"
#include "cmd/cli/procedures.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/cli/secret_files.hpp"
#include "cmd/cluster/commands.hpp"
#include "cmd/cluster/nested_context.hpp"
#include "cmd/page/audit.hpp"
#include "cmd/page/setup_answer.hpp"

#include "base/advice.hpp"
#include "base/file.hpp"
#include "base/shell.hpp"
#include "config/configuration.hpp"
#include "config/credentials.hpp"
#include "config/edit.hpp"
#include "config/settings.hpp"
#include "membership/first_administrator.hpp"
#include "output/json.hpp"
#include "output/text.hpp"
#include "safety/observation.hpp"
#include "setup/accounts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <filesystem>

namespace rmqha::cmd {

namespace {

using base::Error;
using base::ExitCode;
using management::User;

struct SecureOptions {
    std::string admin = "admin";
    std::string monitor = "monitor";
    std::string folder;
    bool check = false;
};

management::Answer<std::vector<User>> users_with_hashes(session::Management& api)
{
    return management::read_users_with_hashes(api.get(management::path::k_users),
                                              [&](auto const& path) { return api.get(path); });
}

/// The rules of `monitor audit` that are about users. TLS takes certificates, and a change on the nodes.
ExitCode check_users(Context& context, session::Management& api)
{
    constexpr std::array k_codes{"AUDIT-GUEST-USER", "AUDIT-DEFAULT-PASSWORD", "AUDIT-ADMIN-TAG"};
    auto const start = context.clock.now();
    Audit audit;
    audit.context = context.settings().context;
    audit.cluster = api.get(management::path::k_overview, management::read_overview, "overview").cluster_name;
    audit.time = context.clock.wall();
    std::ranges::copy_if(audit::rules(), std::back_inserter(audit.rules),
                         [&k_codes](audit::Rule const& rule) { return std::ranges::contains(k_codes, rule.code); });
    audit::Facts facts;
    facts.users = users_with_hashes(api);
    facts.connections = management::read_connections(api.get(management::path::k_connections));
    audit.findings = audit::findings_of(facts, audit.rules);
    audit.took = context.clock.now() - start;
    auto& console = context.console;
    console.answer(context.wants_table()                      ? audit_page(audit, console.layout())
                   : context.format() == output::Format::json ? audit_json(audit)
                                                              : audit_ndjson(audit));
    bool const wrong = std::ranges::any_of(
        audit.findings, [](auto const& finding) { return finding.severity >= health::Severity::warning; });
    return wrong ? ExitCode::no : audit.findings.empty() ? ExitCode::ok : ExitCode::partial;
}

bool is_guest(config::Settings const& settings)
{
    return settings.user == "guest" && settings.token.file.empty() && settings.token.command.empty();
}

/// Once guest is gone, a context that logged in as guest logs in as the administrator.
void replace_guest_login(Context& context, setup::Account const& admin)
{
    auto& configuration = context.configuration();
    auto const* const entry = configuration.context();
    auto const file = std::filesystem::absolute(admin.file).string();
    if (entry == nullptr || entry->local) {
        if (is_guest(context.settings())) {
            context.console.note(fmt::format("from now on, log in with: --user {} --password-file {}",
                                             base::shell_word(admin.name), base::shell_word(file)));
        }
        return;
    }
    if (!is_guest(config::resolve({entry->source}))) {
        return;
    }
    auto const by_hand = [&](std::string const& reason) {
        context.console.warn_incomplete(
            fmt::format(R"(context "{}" still logs in as guest: {}; give it user = "{}" and password_file = "{}")",
                        entry->name, reason, admin.name, file));
    };
    if (entry->path != configuration.own_file().string()) {
        by_hand("it is defined in " + entry->path);
        return;
    }
    try {
        OwnText const own(context);
        config::Values const login{{"user", {admin.name}}, {"password_file", {file}}, {"password_command", {}}};
        base::rewrite_file(own.path, config::with_context(own.text, entry->path, entry->name, login));
        context.console.note(fmt::format(R"(context "{}" now logs in as "{}")", entry->name, admin.name));
    } catch (Error const& error) {
        by_hand(error.what());
    }
}

/// Completes an account with the password in its file, or a new one. `there`: the users of the broker.
setup::Account account_named(Context& context, SecureOptions const& options, std::vector<User> const& there,
                             setup::Account account)
{
    std::filesystem::path const folder =
        options.folder.empty() ? base::config_home() / "passwords" : std::filesystem::path(options.folder);
    account.file = folder / (account.name + ".password");
    return setup::account_for(context, there, std::move(account), [&](std::filesystem::path const& file) {
        return read_password(context, {.file = file.string()}, context.deadline(setup::k_setup_time));
    });
}

Error password_file_missing(setup::Account const& admin)
{
    return {ExitCode::config, fmt::format("user \"{}\" exists, and {} does not", admin.name, admin.file.string()),
            "Write its password into this file, or choose another name with --admin. Nothing was changed."};
}

ChangePlan plan_of_deleting_guest(Context& context, session::Management& api)
{
    api.allow(context, setup::k_setup_time);
    auto const connections = setup::get_usage(api).by_user;
    auto const count = connections ? fmt::format("{}", connections->contains("guest") ? connections->at("guest") : 0)
                                   : "an unknown number of";
    return {.question = context.confirmation().is_applying()
                            ? ""
                            : fmt::format(R"(delete user "guest", who has {} connections)", count),
            .harms =
                safety::deletions_by_closing(context, {"guest"}, [](auto const& one) { return one.user == "guest"; })};
}

/// After the new users have been created.
ExitCode retire_guest(Context& context, setup::Account const& admin, bool keeps_guest)
{
    bool guest_is_unusable = context.credentials().user != context.settings().user; // its successor has logged in
    if (keeps_guest) {
        context.console.note("user \"guest\" stays, because --admin or --monitor names it");
    } else if (setup::delete_guest(context, admin)) {
        if (context.wants_table()) {
            context.console.answer_line("user \"guest\": deleted");
        } else {
            context.console.note("user \"guest\": deleted");
        }
        guest_is_unusable = true;
    }
    if (guest_is_unusable) {
        replace_guest_login(context, admin);
    }
    base::Credentials const credentials{.user = admin.name, .password = admin.password};
    session::Management checking(context, context.settings(), credentials, context.deadline(setup::k_setup_time));
    return check_users(context, checking);
}

/// `there`: the users of the broker.
ExitStatus replace_guest(Context& context, SecureOptions const& options, std::vector<User> const& there)
{
    session::Management api(context, setup::k_setup_time);
    bool const keeps_guest = options.admin == "guest" || options.monitor == "guest";
    std::vector<setup::Account> const users{
        account_named(context, options, there, {.name = options.admin, .tag = "administrator", .file = {}}),
        account_named(context, options, there, {.name = options.monitor, .tag = "monitoring", .file = {}})};
    auto const& admin = users.front();
    if (admin.password.empty()) {
        throw password_file_missing(admin);
    }
    auto const state = setup::get_setup(api);
    setup::PlanOptions const planning{.user =
                                          api.get(management::path::k_whoami, management::read_whoami, "login").name};
    auto const compared = setup::compare_setups(setup::desired_accounts(users, state), state, planning);
    bool const deletes_guest = !keeps_guest && std::ranges::contains(there, "guest", &User::name);
    auto const preview = [&] {
        std::vector<std::string> notes;
        if (deletes_guest) {
            notes.emplace_back("then, after a login as the new administrator, user \"guest\" is deleted");
        }
        answer_plan(context, compared, notes);
        return ExitCode::ok;
    };
    auto const apply = [&] {
        setup::save_new_passwords(context, users);
        if (!compared.empty()) {
            api.allow(context, setup::k_setup_time);
            answer_done(context, compared, setup::carry_out(context, api, compared, state, planning));
        }
        return retire_guest(context, admin, keeps_guest);
    };
    return run_change(context,
                      {.plan = [&] { return deletes_guest ? plan_of_deleting_guest(context, api) : ChangePlan{}; },
                       .preview = preview,
                       .apply = apply});
}

class LoggedInContext final : public NestedContext {
public:
    LoggedInContext(Context& outer, base::Credentials login) : NestedContext(outer), m_login(std::move(login)) {}

    base::Credentials const& credentials() override { return m_login; }

private:
    base::Credentials m_login;
};

std::vector<User> users_of_broker(Context& context)
{
    session::Management api(context, setup::k_setup_time);
    return api.value(users_with_hashes(api), "users");
}

/// The first node whose host lists the users, and those.
std::pair<std::string, membership::UserTags>
users_on_a_host(Context& context, runner::Runner& runner, std::vector<std::string> const& nodes, Error const& refusal)
{
    std::optional<Error> first;
    for (auto const& node : nodes) {
        try {
            return {node, membership::list_users(runner, node, context.deadline(setup::k_setup_time), context.stop)};
        } catch (Error const& error) {
            first = first.value_or(error);
        }
    }
    throw Error(refusal.code(),
                fmt::format("{}\nand no node could be asked on its host: {}", refusal.what(), first->what()),
                "Log in as an administrator with --user and --password-file, or let rmqha reach a host: see NODE "
                "HOSTS in rmqha(1).");
}

ExitCode plan_first_administrator(Context& context, runner::Runner const& runner,
                                  std::vector<procedure::Command> const& commands)
{
    std::vector<std::string> lines; // without their input, the password
    lines.reserve(commands.size());
    for (auto const& command : commands) {
        lines.push_back(runner.describe(command.node, std::get<std::vector<std::string>>(command.what)));
    }
    answer(context,
           output::escaped_lines(fmt::format(
               "guest cannot log in from here, so the administrator would be created on a host:\n  {}\n"
               "Then it would get its permissions, the monitoring user would be added, and guest deleted.\n",
               fmt::join(lines, "\n  "))),
           output::document({{"dry_run", true}, {"commands", lines}, {"changed", false}}));
    return ExitCode::ok;
}

/// `refusal`: of guest's login. It stands if the cluster already has another administrator.
ExitStatus secure_from_a_host(Context& context, SecureOptions const& options, Error const& refusal)
{
    auto const names = known_names(context);
    auto const runner = make_runner(context, names);
    auto const [node, users] = users_on_a_host(context, *runner, names, refusal);
    if (!membership::lacks_administrator(users, options.admin)) {
        throw Error(refusal);
    }
    auto const admin = account_named(context, options, {}, {.name = options.admin, .tag = "administrator", .file = {}});
    if (admin.is_new && users.contains(admin.name)) {
        throw password_file_missing(admin);
    }
    base::Credentials const login{.user = admin.name, .password = admin.password};
    auto const commands = membership::administrator_commands(users, login, node);
    auto const apply = [&] {
        require_own_nodes(context, *runner);
        context.console.note(
            fmt::format(R"(guest cannot log in from here: creating user "{}" on {})", admin.name, node));
        setup::save_new_passwords(context, {admin});
        procedure::run_commands(commands, {.runner = *runner, .clock = context.clock, .stop = context.stop},
                                context.stop);
        LoggedInContext as_admin(context, login);
        return replace_guest(as_admin, options, users_of_broker(as_admin));
    };
    bool const deletes_guest = options.monitor != "guest" && users.contains("guest");
    return run_change(context,
                      {.plan = [&] { return ChangePlan{.question = deletes_guest ? R"(delete user "guest")" : ""}; },
                       .preview = [&] { return plan_first_administrator(context, *runner, commands); },
                       .apply = apply});
}

ExitStatus secure(Context& context, SecureOptions const& options)
{
    if (options.check) {
        session::Management api(context, setup::k_setup_time);
        return check_users(context, api);
    }
    if (options.admin == options.monitor) {
        throw Error(ExitCode::usage, fmt::format("--admin and --monitor both name \"{}\"", options.admin),
                    "Give them different names.");
    }
    std::vector<User> there;
    try {
        there = users_of_broker(context);
    } catch (Error const& error) {
        if (error.code() != ExitCode::denied || context.settings().user != "guest" || options.admin == "guest") {
            throw;
        }
        return secure_from_a_host(context, options, error);
    }
    return replace_guest(context, options, there);
}

} // namespace

void add_cluster_secure(Command cluster)
{
    auto const options = std::make_shared<SecureOptions>();
    auto const sub =
        cluster.add_command("secure", "Replace the default user by an administrator and a monitoring user");
    sub.add_text("--admin", options->admin, "NAME", "the new administrator (default admin)").refuse_empty();
    sub.add_text("--monitor", options->monitor, "NAME",
                 "user for rmqha monitor, which changes nothing (default monitor)")
        .refuse_empty();
    sub.add_text(
        "--dir", options->folder, "DIR",
        "directory with their passwords, NAME.password; missing ones are generated (default: in the configuration "
        "directory)");
    auto const check =
        sub.add_flag("--check", options->check, "only report unsafe users, as monitor audit does").only_reads();
    sub.unused_if({"--admin", "--monitor", "--dir"}, with({check}), "--check creates no users");
    add_accepted_losses(sub);
    sub.set_examples({{"rmqha cluster secure", "on a fresh cluster; deletes guest last"},
                      {"rmqha cluster secure --check", "exits 0 if there is nothing to report"}});
    sub.set_action({needs::k_hosts, Effect::changes, Scope::cluster}, secure, options);
}

} // namespace rmqha::cmd
