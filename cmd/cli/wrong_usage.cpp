// The part of tree.hpp that puts wrong usage into words.

#include "cmd/cli/habits.hpp"
#include "cmd/cli/tree.hpp"

#include "base/error.hpp"
#include "base/secrets.hpp"
#include "base/shell.hpp"
#include "base/spelling.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <cctype>

namespace rmqha::cmd {

namespace {

using base::Error;
using base::ExitCode;

bool is_option(std::string const& word)
{
    return word.size() > 1 && word.front() == '-' && word != "--";
}

// What is typed to get help on the command.
std::string help_of(CLI::App const& app)
{
    auto line = "rmqha " + path_of(app);
    std::replace(line.begin(), line.end(), '.', ' ');
    return line + (line.ends_with(' ') ? "--help" : " --help");
}

std::vector<std::string> command_names(CLI::App& app)
{
    std::vector<std::string> names;
    for (auto const* const sub : app.get_subcommands({})) {
        if (!sub->get_name().empty() && !sub->get_group().empty()) {
            names.push_back(sub->get_name());
        }
    }
    return names;
}

CLI::App& innermost(CLI::App& root)
{
    auto const chain = chosen_commands(root);
    return chain.empty() ? root : *chain.back();
}

// "--name" or "-x" alone: what follows "=" or a short option's letter could be a secret.
std::string without_value(std::string const& word)
{
    return word.starts_with("--") ? word.substr(0, word.find('=')) : word.substr(0, 2);
}

Error unknown_option(CLI::App& root, std::string const& name)
{
    if (name == "--password" || name == "--pass" || name == "--passwd") {
        return {ExitCode::usage, name + ": other users of this machine could read a password on the command line",
                "Use --password-file, --password-command or RMQHA_PASSWORD, or type it when asked."};
    }
    auto& command = innermost(root);
    if (auto const hint = hint_for_option(command, name); !hint.empty()) {
        return {ExitCode::usage, fmt::format("unknown option \"{}\"", name), hint};
    }
    std::vector<std::string> known;
    for (auto* app = &command; app != nullptr; app = app->get_parent()) {
        for (auto const* const option : app->get_options()) {
            for (auto const& long_name : option->get_lnames()) {
                known.push_back("--" + long_name);
            }
        }
        for (auto* const option : settable_options(*app)) {
            known.push_back("--" + option->get_lnames().front());
        }
    }
    constexpr std::size_t k_most_listed = 20;
    auto const spelling = base::did_you_mean(name, known);
    std::vector<std::string> own;
    std::ranges::transform(settable_options(command), std::back_inserter(own), [](auto* one) { return typed_name(*one); });
    return {ExitCode::usage, fmt::format("unknown option \"{}\"", name),
            spelling.empty() && !own.empty() && own.size() <= k_most_listed
                ? fmt::format("Options: {}. See \"{}\".", fmt::join(own, ", "), help_of(command))
                : fmt::format("See \"{}\" for the options.{}", help_of(command), spelling)};
}

/// The commands with this name, in all groups.
void add_namesakes(CLI::App& app, std::string const& word, std::vector<std::string>& found)
{
    for (auto const& name : command_names(app)) {
        auto& sub = *app.get_subcommand(name);
        auto const path = CLI::detail::find_and_replace(path_of(sub), ".", " ");
        if (name == word && std::ranges::none_of(found, [&](auto const& one) { return one.starts_with(path); })) {
            found.push_back(path);
        }
        add_namesakes(sub, word, found);
    }
}

/// Whether the command, such as "queue purge QUEUE", removes something, or disturbs nodes or clients.
bool is_harmful(std::string const& command)
{
    auto const verbs = CLI::detail::split(
        "purge delete close pause kill stop down drain forget dissolve partition restart switch drill stress", ' ');
    auto const words = CLI::detail::split(command, ' ');
    return words.size() > 1 && std::ranges::any_of(verbs, [&](auto const& verb) { return words[1].ends_with(verb); });
}

Error unknown_command(CLI::App& root, std::string const& word)
{
    auto& app = innermost(root);
    auto const names = command_names(app);
    std::vector<std::string> typed;
    std::ranges::transform(chosen_commands(root), std::back_inserter(typed), &CLI::App::get_name);
    auto const known = typed.size();
    for (auto const& one : root.remaining(true)) {
        if (is_option(one)) {
            break;
        }
        typed.push_back(one);
    }
    std::vector<std::string> commands{command_for_habit(typed)};
    auto const spelling = base::did_you_mean(word, names);
    if (commands.front().empty() && spelling.empty()) {
        commands = {command_for_habit(std::span(typed).subspan(known))};
        commands = commands.front().empty() ? commands_about(word) : commands;
        add_namesakes(root, word, commands);
        // Only the verb matches: "client pause" does not mean "cluster pause", which freezes nodes.
        std::erase_if(commands, [&](std::string const& one) {
            return known > 0 && !one.starts_with(typed.front() + " ") && is_harmful(one);
        });
    }
    std::erase(commands, "");
    for (auto const* const option : {"--context", "--node", "--uri", "--vhost"}) { // else it would reach another place
        for (auto const& value : root.get_option(option)->results()) {
            auto const typed_again = fmt::format(" {} {}", option, base::shell_word(base::without_secrets(as_typed(value))));
            std::ranges::for_each(commands, [&](std::string& one) { one += typed_again; });
        }
    }
    return {ExitCode::usage, fmt::format("unknown command \"{}\"", word),
            commands.empty()       ? fmt::format("Commands: {}.{}", fmt::join(names, ", "), spelling)
            : commands.size() == 1 ? "Use: rmqha " + commands.front()
                                   : fmt::format("Use one of these:\n  rmqha {}", fmt::join(commands, "\n  rmqha "))};
}

Error unknown_word(CLI::App& root, std::string const& word)
{
    if (is_option(word)) {
        return unknown_option(root, without_value(word));
    }
    auto& command = innermost(root);
    if (!command_names(command).empty()) {
        return unknown_command(root, word);
    }
    if (command.get_name() == "publish") {
        auto const* const body = command.get_option("body");
        auto const queue = body->count() > 0 ? body->results().front() : "QUEUE";
        return {ExitCode::usage, fmt::format("unexpected argument \"{}\"", word),
                "Name the queue with -r: " + base::command("rmqha publish -r {} {}", queue, word)};
    }
    bool const is_load = command.get_parent() != nullptr && command.get_parent()->get_name() == "bench" &&
                         command.get_option_no_throw("--consumers") != nullptr;
    return {ExitCode::usage, fmt::format("unexpected argument \"{}\"", word),
            fmt::format("{}See \"{}\".", is_load ? "PerfTest's -y is --consumers here. " : "", help_of(command))};
}

// CLI11's sentence about one option, made ours: "--count: 1 required INT missing".
std::string sentence(CLI::ParseError const& error)
{
    std::string text = error.what();
    auto const replace = [&text](std::string const& from, std::string const& to) {
        if (auto const at = text.find(from); at != std::string::npos) {
            text.replace(at, from.size(), to);
        }
    };
    if (error.get_name() == "ArgumentMismatch" && text.ends_with("missing")) {
        return text.substr(0, text.find(':')) + ": missing value";
    }
    replace(" excludes ", " cannot be combined with ");
    replace(" requires ", " needs ");
    if (text.starts_with("Could not convert: ")) {
        text.erase(0, text.find(": ") + 2);
        replace(" = ", ": cannot read \"");
        text += "\"";
    }
    text.front() = static_cast<char>(std::tolower(static_cast<unsigned char>(text.front())));
    return text;
}

} // namespace

bool names_unknown_command(CLI::App& root)
{
    auto const rest = root.remaining(true);
    return !rest.empty() && !is_option(rest.front()) && !command_names(innermost(root)).empty();
}

Error usage_error(CLI::App& root, CLI::ParseError const& error)
{
    auto const rest = root.remaining(true); // "--" is there also when it stands where it may
    auto const word = std::find_if(rest.begin(), rest.end(), [](auto const& one) { return one != "--"; });
    if (word != rest.end()) {
        return unknown_word(root, as_typed(*word));
    }
    auto& command = innermost(root);
    if (error.get_name() == "RequiredError") {
        if (auto const names = command_names(command); !names.empty()) {
            return {ExitCode::usage, &command == &root ? "no command given" : command.get_name() + ": no command given",
                    fmt::format("Commands: {}. See \"{}\".", fmt::join(names, ", "), help_of(command))};
        }
        for (auto const* const option : command.get_options()) {
            if (option->get_positional() && option->get_required() && option->count() == 0) {
                return {ExitCode::usage, fmt::format("{}: missing argument {}", command.get_name(), typed_name(*option)),
                        fmt::format("See \"{}\".", help_of(command))};
            }
        }
    }
    return {ExitCode::usage, sentence(error), fmt::format("See \"{}\".", help_of(command))};
}

} // namespace rmqha::cmd
