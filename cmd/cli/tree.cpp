#include "cmd/cli/tree.hpp"

#include "cmd/cli/habits.hpp"

#include "base/error.hpp"
#include "base/file.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>

namespace rmqha::cmd {

namespace {

using base::Error;
using base::ExitCode;

void visit(CLI::App& app, std::function<void(CLI::App&)> const& action)
{
    action(app);
    for (auto* const sub : app.get_subcommands({})) {
        visit(*sub, action);
    }
}

bool is_set(CLI::Option const& option)
{
    return option.count() > 0;
}

// While it lives, no option is required; positional arguments stay so, as nothing else can give them.
class NothingRequired {
public:
    explicit NothingRequired(CLI::App& root)
    {
        visit(root, [this](CLI::App& app) {
            for (auto* const option : app.get_options()) {
                if (option->get_required() && !option->get_positional()) {
                    option->required(false);
                    m_options.push_back(option);
                }
            }
        });
    }
    NothingRequired(NothingRequired const&) = delete;
    NothingRequired& operator=(NothingRequired const&) = delete;
    ~NothingRequired()
    {
        for (auto* const option : m_options) {
            option->required(true);
        }
    }

private:
    std::vector<CLI::Option*> m_options;
};

// A variable holds several values of a repeatable option apart by line ends, if it has any, else by blanks.
std::vector<std::string> values_for(CLI::Option const& option, config::Found const& found)
{
    if (found.kind != config::SourceKind::environment || option.get_items_expected_max() <= 1) {
        return found.values;
    }
    std::vector<std::string> values;
    for (auto const& text : found.values) {
        bool const lines = text.find('\n') != std::string::npos;
        for (auto& value : CLI::detail::split(text, lines ? '\n' : ' ')) {
            if (!value.empty()) {
                values.push_back(std::move(value));
            }
        }
    }
    return values;
}

// Options name themselves in their errors; here the place that gave the value is to blame.
void give(CLI::Option& option, config::Found const& found)
{
    auto const code = found.kind == config::SourceKind::file ? ExitCode::config : ExitCode::usage;
    try {
        option.add_result(values_for(option, found));
        option.run_callback();
    } catch (Error const& error) {
        std::string message = error.what();
        auto const own_name = option.get_name() + ": ";
        if (message.starts_with(own_name)) {
            message.erase(0, own_name.size());
        }
        throw Error(code, found.place + ": " + message, error.hint());
    } catch (CLI::ParseError const&) {
        throw Error(code, fmt::format("{}: \"{}\" is not a valid value for {}", found.place,
                                      fmt::join(found.values, " "), option.get_name()));
    }
}

// What is said for an option of all commands. The connection options and --context are the configuration's own
// business. What changes things, --yes above all, is said anew each time, never by a file.
std::optional<config::Found> found_for_all(CLI::Option const& option, config::Configuration& configuration)
{
    auto const key = key_of(option);
    if (option.get_group() != k_output_group && option.get_group() != k_changes_group &&
        option.get_name() != k_wait_for_broker) {
        return std::nullopt;
    }
    auto const variable = config::variable_name(key);
    if (auto const value = base::environment(variable.c_str())) {
        return config::Found{{*value}, variable, config::SourceKind::environment};
    }
    return option.get_group() == k_output_group ? configuration.command_option(k_output_table, key) : std::nullopt;
}

constexpr std::string_view k_as_it_is = "]\x01"; ///< in place of the "]" that ends a word
constexpr std::string_view k_no_value = "\x02";  ///< after the "=" that ends an option

/// CLI11 takes "[a,b]" for two words where an argument may be repeated. What may be an option's value is left alone.
/// And after "--context=" it takes the next word for the value.
std::vector<std::string> arguments_as_they_are(std::vector<std::string> words)
{
    bool behind = false;
    for (std::size_t i = 1; i < words.size(); ++i) {
        bool const value = !behind && words[i - 1].starts_with('-');
        if (!value && words[i].starts_with('[') && words[i].ends_with(']')) {
            words[i].replace(words[i].size() - 1, 1, k_as_it_is);
        }
        if (!behind && words[i].starts_with("--") && words[i].find('=') == words[i].size() - 1) {
            words[i] += k_no_value;
        }
        behind = behind || words[i] == "--";
    }
    return words;
}

// Another program's options must not be taken for ours, nor a surplus word for a program.
void check_command_line(CLI::App& root, int argc, char const* const* argv)
{
    auto const chain = chosen_commands(root);
    auto const options = chain.empty() ? std::vector<CLI::Option*>{} : chain.back()->get_options();
    auto const option = std::find_if(options.begin(), options.end(),
                                     [](auto const* one) { return one->get_type_name() == k_command_line; });
    if (option == options.end()) {
        return;
    }
    std::vector<std::string> const words(argv + 1, argv + argc);
    auto const mark = std::find(words.begin(), words.end(), "--");
    std::vector<std::string> const behind(mark == words.end() ? mark : mark + 1, words.end());
    auto const& taken = (*option)->results();
    if (taken.size() + 1 == behind.size() && behind.front().starts_with('-')) {
        return; // an argument that looks like an option can only be given there, and is no program
    }
    if (mark != words.end() && behind.empty()) {
        throw Error(ExitCode::usage, "no command after \"--\"");
    }
    if (taken.size() > behind.size()) {
        throw Error(ExitCode::usage, fmt::format("unexpected argument \"{}\"", taken.front()),
                    "Put the command to run after \"--\".");
    }
    if (taken.size() < behind.size()) {
        throw Error(ExitCode::usage, fmt::format("{}: missing argument before \"--\"", chain.back()->get_name()),
                    fmt::format("See \"rmqha {} --help\".", chain.back()->get_name()));
    }
}

} // namespace

std::string path_of(CLI::App const& app)
{
    auto const* const parent = app.get_parent();
    if (parent == nullptr) {
        return {};
    }
    auto const above = path_of(*parent);
    return app.get_name().empty() || above.empty() ? above + app.get_name() : above + "." + app.get_name();
}

CLI::Option const* option_of(CLI::App const* command, std::string const& name)
{
    for (; command != nullptr; command = command->get_parent()) {
        if (auto const* const option = command->get_option_no_throw(name)) {
            return option;
        }
    }
    return nullptr;
}

CLI::App* subcommand_of(CLI::App& command, std::string const& name)
{
    auto const found = command.get_subcommands([&](CLI::App* sub) { return sub->get_name() == name; });
    return name.empty() || found.empty() ? nullptr : found.front();
}

std::string key_of(CLI::Option const& option)
{
    auto key = option.get_lnames().empty() ? option.get_name() : option.get_lnames().front();
    std::replace(key.begin(), key.end(), '-', '_');
    return key;
}

std::string typed_name(CLI::Option const& option)
{
    auto name = option.get_name(option.get_positional(), false);
    if (option.get_positional()) {
        std::ranges::transform(name, name.begin(), [](unsigned char c) { return std::toupper(c); });
    }
    return name;
}

bool explains_empty(CLI::Option const& option)
{
    // The arguments of another program are its own business.
    return option.get_description().find(R"("")") != std::string::npos || option.get_type_name() == k_command_line ||
           option.get_type_name() == "TOOL";
}

std::vector<CLI::Option*> settable_options(CLI::App& app)
{
    auto options = app.get_options([&app](CLI::Option const* option) {
        return option->nonpositional() && !option->get_lnames().empty() && option->get_configurable() &&
               option != app.get_help_ptr();
    });
    for (auto* const group : app.get_subcommands({})) {
        if (group->get_name().empty()) {
            auto const inner = settable_options(*group);
            options.insert(options.end(), inner.begin(), inner.end());
        }
    }
    return options;
}

std::vector<CLI::App*> chosen_commands(CLI::App& root)
{
    std::vector<CLI::App*> chain;
    for (auto given = root.get_subcommands(); !given.empty(); given = given.back()->get_subcommands()) {
        chain.push_back(given.back());
    }
    return chain;
}

std::string command_name(CLI::App& root)
{
    auto const chain = chosen_commands(root);
    return chain.empty() ? "" : CLI::detail::find_and_replace(path_of(*chain.back()), ".", " ");
}

std::vector<std::string> given_values(CLI::Option const& option)
{
    bool const is_off = option.count() == 0 || (option.get_items_expected_max() == 0 && !option.as<bool>());
    return is_off ? std::vector<std::string>{} : option.results();
}

void refuse_empty_value(CLI::Option& option)
{
    auto const refuse = [&option](std::string const& value) {
        if (value.empty()) {
            throw Error(ExitCode::usage, typed_name(option) + " is empty", base::k_unset_variable_hint);
        }
        return std::string();
    };
    option.check(refuse, "");
}

namespace {

std::vector<CLI::Option*> set_options(CLI::App& root)
{
    auto options = settable_options(root);
    for (auto* const app : chosen_commands(root)) {
        std::ranges::copy(settable_options(*app), std::back_inserter(options));
    }
    std::erase_if(options, [](auto const* one) { return !is_set(*one); });
    return options;
}

} // namespace

std::set<std::string> typed_options(CLI::App& root)
{
    std::set<std::string> names;
    for (auto const* const option : set_options(root)) {
        names.insert(typed_name(*option));
    }
    return names;
}

config::Vocabulary vocabulary_of(CLI::App& root)
{
    config::Vocabulary vocabulary;
    visit(root, [&vocabulary, &root](CLI::App& app) {
        if (app.get_name().empty() || app.get_group().empty()) {
            return; // an option group, or a hidden command
        }
        auto& keys = vocabulary[&app == &root ? k_output_table : path_of(app)];
        for (auto const* const option : settable_options(app)) {
            if (&app != &root || option->get_group() == k_output_group) {
                keys.push_back(key_of(*option));
            }
        }
    });
    return vocabulary;
}

std::string as_typed(std::string word)
{
    if (word.ends_with(k_as_it_is) || word == k_no_value || word.ends_with("=" + std::string(k_no_value))) {
        word.pop_back();
    }
    return word;
}

void normalise(CLI::App& root)
{
    visit(root, [](CLI::App& app) {
        for (auto* const option : app.get_options()) {
            option->transform(as_typed);
            bool const is_flag = option->get_items_expected_max() == 0;
            if (is_flag) { // CLI11 2.4 takes "--yes=" for "--yes"
                refuse_empty_value(*option);
            }
            if (is_flag || option->get_positional()) {
                continue;
            }
            // One value for each time it is given: what follows is the next argument's. "NODE..." takes all.
            option->allow_extra_args(option->get_type_name().find("...") != std::string::npos);
            if (option->get_items_expected_max() == 1) {
                option->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
            }
        }
    });
}

void parse(CLI::App& root, int argc, char const* const* argv)
{
    NothingRequired const for_now(root);
    auto words = arguments_as_they_are(without_synonyms(root, {argv, argv + argc}));
    std::vector<char const*> pointers(words.size());
    std::ranges::transform(words, pointers.begin(), &std::string::c_str);
    root.parse(static_cast<int>(pointers.size()), pointers.data());
    check_command_line(root, argc, argv);
}

namespace {

/// The command's own options, from one kind of source alone if given.
std::vector<std::string> fill_in_own(CLI::App& app, config::Configuration& configuration,
                                     std::optional<config::SourceKind> only,
                                     std::set<CLI::Option const*> const& consents)
{
    std::vector<std::string> ignored;
    for (auto* const option : settable_options(app)) {
        auto const& rivals = option->get_excludes();
        if (is_set(*option) || std::any_of(rivals.begin(), rivals.end(), [](auto* o) { return is_set(*o); })) {
            continue;
        }
        auto const found = configuration.command_option(path_of(app), key_of(*option));
        if (found && found->kind == config::SourceKind::file && consents.contains(option)) {
            ignored.push_back(found->place);
        } else if (found && (!only || found->kind == *only)) {
            give(*option, *found);
        } else if (!found && !only && option->get_required()) {
            throw Error(ExitCode::usage, option->get_name() + ": required but not given",
                        fmt::format("Add it, or set {}.", config::variable_name(path_of(app) + "." + key_of(*option))));
        }
    }
    return ignored;
}

} // namespace

std::vector<std::string> fill_in(CLI::App& root, config::Configuration& configuration,
                                 std::set<CLI::Option const*> const& consents)
{
    for (auto* const app : chosen_commands(root)) {
        for (auto* const own : settable_options(*app)) {
            auto const* const shared = root.get_option_no_throw(own->get_name());
            if (shared != nullptr && is_set(*shared) && !is_set(*own)) {
                give(*own, {shared->results(), own->get_name(), config::SourceKind::flag});
            }
        }
    }
    for (auto* const option : settable_options(root)) {
        if (!is_set(*option)) {
            if (auto const found = found_for_all(*option, configuration)) {
                give(*option, *found);
            }
        }
    }
    std::vector<std::string> ignored;
    for (auto* const app : chosen_commands(root)) {
        fill_in_own(*app, configuration, config::SourceKind::environment, consents); // silences rivals in files
        ignored.append_range(fill_in_own(*app, configuration, std::nullopt, consents));
    }
    return ignored;
}

} // namespace rmqha::cmd
