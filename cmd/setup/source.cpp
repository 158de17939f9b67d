#include "cmd/setup/source.hpp"

#include "cmd/cli/options.hpp"
#include "cmd/cli/secret_files.hpp"
#include "cmd/cli/unused_input.hpp"

#include "base/advice.hpp"
#include "base/file.hpp"
#include "base/stop.hpp"
#include "base/utf8.hpp"
#include "config/configuration.hpp"
#include "config/credentials.hpp"
#include "config/document.hpp"
#include "setup/relocation.hpp"
#include "setup/secrets.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <ranges>

namespace rmqha::cmd {

namespace {

using base::Error;
using base::ExitCode;

constexpr base::milliseconds k_password_time = std::chrono::minutes(1);

std::string text_of(std::string const& path, base::Advice const& hint)
{
    auto text = base::read_file(path, ExitCode::data);
    if (!text) {
        throw Error(ExitCode::data, fmt::format("{}: no such file", path), hint);
    }
    return std::move(*text);
}

void add_variable(setup::Variables& variables, std::string const& option, std::string const& given, bool from_file)
{
    auto const sign = given.find('=');
    if (sign == std::string::npos || sign == 0) {
        throw Error(ExitCode::usage, fmt::format("{} \"{}\": no name and value", option, given),
                    fmt::format("Write {} NAME={}.", option, from_file ? "FILE" : "VALUE"));
    }
    auto value = given.substr(sign + 1);
    if (from_file && value.empty()) {
        throw Error(ExitCode::usage, fmt::format("{} {}: the file name is empty", option, given),
                    base::k_unset_variable_hint);
    }
    if (from_file) {
        value = text_of(value, "Write the value into this file.");
        value.erase(value.find_last_not_of("\r\n") + 1);
    }
    variables[given.substr(0, sign)] = {.value = std::move(value), .secret = from_file};
}

setup::Variables variables_of(SetupSource const& source)
{
    setup::Variables variables;
    for (auto const& given : source.set) {
        add_variable(variables, "--set", given, false);
    }
    for (auto const& given : source.set_file) {
        add_variable(variables, "--set-file", given, true);
    }
    return variables;
}

std::string password_from(Context& context, std::string const& way, std::string const& value, std::string const& place)
{
    if (way == "password_variable") {
        if (auto const found = base::environment(value.c_str())) {
            return *found;
        }
        throw Error(ExitCode::config, fmt::format("{}: environment variable {} is not set", place, value),
                    "Set it to the password.");
    }
    config::SecretPlace source;
    (way == "password_file" ? source.file : source.command) = value;
    return read_password(context, source, context.clock.now() + k_password_time);
}

/// Replaces the field `way`, if the user has it, by the password that it gives.
void take_password(Context& context, setup::Wanted& user, std::string const& way)
{
    if (!user.object.fields.contains(way)) {
        return;
    }
    auto const password = password_from(context, way, text_of(user.object, way), user.place);
    if (!base::is_utf8(password)) {
        throw Error(ExitCode::data, user.place + ": the password is not UTF-8", "Save it as UTF-8.");
    }
    user.object.fields.erase(way);
    user.object.fields["plain_text_password"] = setup::canonical(password);
}

std::string shown_command(setup::Object const& user)
{
    return base::masked_command(setup::masked_text(text_of(user, "password_command"), user.secrets));
}

/// Definitions may hold passwords as they are.
void warn_if_readable(Context& context, std::string const& path, setup::Setup const& state)
{
    bool const secret = std::ranges::any_of(state.objects, [](setup::Wanted const& wanted) {
        return wanted.object.fields.contains("plain_text_password");
    });
    if (secret && base::readable_by_others(path)) {
        context.console.warn(
            fmt::format("{} contains a password and other users can read it; set its mode to 0600", path));
    }
}

} // namespace

void find_passwords(Context& context, setup::Setup& state)
{
    for (auto& wanted : state.objects) {
        take_password(context, wanted, "password_file");
        take_password(context, wanted, "password_variable");
        if (wanted.object.fields.contains("password_command")) {
            state.commands.push_back(
                fmt::format("{}: the password is not compared, because a preview does not run its command: {}",
                            wanted.place, shown_command(wanted.object)));
        }
    }
}

void run_password_commands(Context& context, setup::Setup& state)
{
    if (context.dry_run()) {
        return;
    }
    state.commands.clear();
    for (auto& wanted : state.objects) {
        if (wanted.object.fields.contains("password_command")) {
            state.commands.push_back(
                fmt::format("{}: runs this command for the password: {}", wanted.place, shown_command(wanted.object)));
            context.console.detail(state.commands.back());
            take_password(context, wanted, "password_command");
        }
    }
}

void add_variable_options(Command command, SetupSource& source)
{
    command.add_text("--set", source.set, "NAME=VALUE", "value for ${NAME} in the files; repeat for more");
    command.add_text("--set-file", source.set_file, "NAME=FILE", "the same from a file, for secrets; repeat for more");
    command.add_flag("--allow-unknown", source.allow_unknown,
                     "accept policy keys that rmqha does not know, and arguments and tags that look misspelt");
}

bool is_vhost_given(Context& context)
{
    return context.settings().vhost != "/" || context.settings().vhost_given;
}

setup::Setup read_setup(Context& context, SetupSource const& source, std::set<std::string>& unused)
{
    auto const& vhost = context.settings().vhost;
    setup::ReadOptions options{.path = {},
                               .default_vhost = source.to_vhost.value_or(vhost),
                               .vhost_given = source.to_vhost || is_vhost_given(context),
                               .allow_unknown = source.allow_unknown,
                               .skips_unfilled_links = source.to_vhost.has_value(),
                               .variables = variables_of(source),
                               .checkpoint = [&context] { context.stop.throw_if_requested(); }};
    setup::Setup all;
    for (auto const& path : source.files) {
        options.path = config::document_name(path);
        auto const text =
            config::read_document(path, base::advice("Create one with `{}`.", base::command("rmqha setup export")));
        auto state = setup::parse_setup(text, options);
        std::erase_if(unused, [&](std::string const& name) {
            return state.version.empty() && (text.contains("${" + name + "}") || text.contains("${" + name + ":"));
        });
        warn_if_readable(context, path, state);
        setup::add(all, std::move(state));
    }
    for (auto const& note : all.notes) {
        context.console.warn(note);
    }
    for (auto const& id : source.to_vhost ? setup::relocate(all, *source.to_vhost) : std::vector<setup::Identity>{}) {
        context.console.warn(base::advice(
            "leaving out {}: a copy would take messages from the same source; add one with URIs of its own with `{}`",
            title_of(id), base::command("rmqha setup set")));
    }
    find_passwords(context, all);
    return all;
}

std::set<std::string> typed_variables(Context& context, SetupSource const& source)
{
    std::map<std::string, std::string> typed;
    for (auto const& [option, values] : {std::pair("--set", &source.set), {"--set-file", &source.set_file}}) {
        for (auto const& given : context.is_typed(option) ? *values : std::vector<std::string>{}) {
            auto const name = given.substr(0, given.find('='));
            if (auto const words = option + (" " + given); typed.emplace(name, words).first->second != words) {
                throw Error(ExitCode::usage, fmt::format("variable {}: given twice, with different values", name),
                            "Give it once.");
            }
        }
    }
    return typed | std::views::keys | std::ranges::to<std::set>();
}

void refuse_unused_variables(std::set<std::string> const& unused)
{
    if (!unused.empty()) {
        throw Error(ExitCode::usage, fmt::format("variable {0}: no file uses ${{{0}}}", *unused.begin()),
                    "Correct its name, or leave it out. Definitions exported by RabbitMQ have no variables.");
    }
}

} // namespace rmqha::cmd
