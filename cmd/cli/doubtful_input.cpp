#include "cmd/cli/doubtful_input.hpp"

#include "cmd/cli/tree.hpp"

#include "base/advice.hpp"
#include "base/file.hpp"
#include "base/shell.hpp"
#include "base/spelling.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <string_view>

namespace rmqha::cmd {
namespace {

constexpr std::string_view k_variable_prefix = "RMQHA_";

void refuse_empty_values(CLI::Option const& option)
{
    bool const takes_pairs = (option.get_type_name() + option.get_description()).contains("=VALUE");
    for (auto const& value : explains_empty(option) ? CLI::results_t{} : option.results()) {
        if (value.empty()) {
            throw base::Error(base::ExitCode::usage, typed_name(option) + " is empty", base::k_unset_variable_hint);
        }
        if (takes_pairs && value.find('=') == value.size() - 1 &&
            !value.ends_with("dead-letter-exchange=")) { // the default exchange
            throw base::Error(base::ExitCode::usage,
                              fmt::format("{}{} is empty", option.get_positional() ? "" : typed_name(option) + " ",
                                          value.substr(0, value.size() - 1)),
                              fmt::format("{}{}", base::k_unset_variable_hint,
                                          option.check_lname("set")
                                              ? fmt::format(" For an empty text, use --set-file {}/dev/null.", value)
                                              : ""));
        }
    }
}

void refuse_repetition(CLI::Option const& option)
{
    auto const& values = option.results();
    if (option.get_multi_option_policy() != CLI::MultiOptionPolicy::TakeLast || option.get_items_expected_max() == 0 ||
        values.empty() || std::ranges::count(values, values.back()) == std::ssize(values)) {
        return;
    }
    auto const name = typed_name(option);
    throw base::Error(
        base::ExitCode::usage, name + " was given more than once, and takes one value",
        option.get_type_name() == "PATTERN"
            ? fmt::format("To match either, join them: {} {}", name, base::shell_word(CLI::detail::join(values, "|")))
        : name == "--exchange"
            ? base::advice("Give it once. `{}` watches several.", base::command("rmqha consume --exchanges A,B"))
            : "Give it once.");
}

/// The variables of all commands, and whether the chosen one reads each.
std::map<std::string, bool> known_variables(CLI::App& root)
{
    std::map<std::string, bool> known;
    for (auto const* const name : {"context", "config", "password", "dry_run", "yes", "wait_for_broker"}) {
        known[config::variable_name(name)] = true;
    }
    for (auto const* const table : {&config::options(), &config::threshold_options()}) {
        for (auto const& option : *table) {
            known[config::variable_name(option.name)] =
                table == &config::options() || option.name == "read_only" || option.name == "only_vhost";
        }
    }
    auto const chosen = path_of(*chosen_commands(root).back());
    for (auto const& [command, options] : vocabulary_of(root)) {
        for (auto const& option : options) {
            known[config::variable_name(command == k_output_table ? option : fmt::format("{}.{}", command, option))] |=
                command == chosen;
        }
    }
    return known;
}

/// Whether the variable, if it had a value, would choose the cluster or what is changed there.
bool would_choose(std::string const& name, CLI::App& root, Traits const& traits, Context& context)
{
    auto const names_cluster = [&](std::string const& option) {
        return context.is_typed("--" + option) || base::environment(config::variable_name(option).c_str());
    };
    if (name == "RMQHA_CONTEXT" || name == "RMQHA_NODE" || name == "RMQHA_URI") {
        return has(traits.needs, Need::context) &&
               std::ranges::none_of(std::array{"context", "node", "uri"}, names_cluster);
    }
    if (!changes_cluster(traits.effect)) {
        return false;
    }
    if (name == "RMQHA_VHOST" || name == "RMQHA_CONFIG" || name == "RMQHA_ONLY_VHOST") {
        return name == "RMQHA_ONLY_VHOST" || !context.is_typed(name == "RMQHA_VHOST" ? "--vhost" : "--config");
    }
    auto& command = *chosen_commands(root).back();
    return std::ranges::any_of(settable_options(command), [&](CLI::Option const* option) {
        return option->get_items_expected_max() > 0 && !context.is_typed(typed_name(*option)) &&
               name == config::variable_name(path_of(command) + "." + key_of(*option));
    });
}

} // namespace

void refuse_doubtful_options(CLI::App& root)
{
    auto apps = chosen_commands(root);
    if (apps.back()->get_group().empty()) {
        return; // completion passes on words that are not typed yet
    }
    apps.insert(apps.begin(), &root);
    for (auto* const app : apps) {
        for (auto const* const option : app->get_options()) {
            refuse_empty_values(*option);
            // A wrapper's default for the login, a time limit or the output may be overridden.
            if (app == &root ? option->get_group() == "Context" || option->check_lname("vhost")
                             : !option->check_lname("format")) {
                refuse_repetition(*option);
            }
        }
    }
}

void refuse_doubtful_variables(CLI::App& root, Traits const& traits, Context& context, char const* const* environment)
{
    std::map<std::string, bool> known;
    std::vector<std::string> names;
    for (; *environment != nullptr; ++environment) {
        std::string_view const entry = *environment;
        if (!entry.starts_with(k_variable_prefix)) {
            continue;
        }
        std::string const name(entry.substr(0, entry.find('=')));
        if (entry.size() == name.size() + 1 && would_choose(name, root, traits, context)) {
            throw base::Error(base::ExitCode::usage, name + " is empty", "Give it a value, or unset it.");
        }
        if (known.empty()) {
            known = known_variables(root);
            for (auto const& one : known) {
                names.push_back(one.first.substr(k_variable_prefix.size()));
            }
        }
        auto const nearest = base::nearest_word(name.substr(k_variable_prefix.size()), names);
        auto const meant = fmt::format("{}{}", k_variable_prefix, nearest.value_or(""));
        if (!nearest || meant == name || meant.size() > name.size() + 2) { // not one that only begins so
            continue;
        }
        if (changes_cluster(traits.effect) && known.at(meant)) {
            throw base::Error(base::ExitCode::usage, name + ": no option has this name",
                              fmt::format("Did you mean {}? If not, unset it.", meant));
        }
        context.console.warn(fmt::format("{} is ignored: no option has this name; did you mean {}?", name, meant));
    }
}

} // namespace rmqha::cmd
