#pragma once

#include "base/error.hpp"
#include "config/configuration.hpp"

#include <set>
#include <string>
#include <vector>

namespace CLI {
class App;
class Option;
class ParseError;
} // namespace CLI

namespace rmqha::cmd {

// The option tree as a whole: what CLI11 leaves open about it.

/// Headings of the options that every command has and that are not config::options().
inline constexpr auto* k_output_group = "Output";
inline constexpr auto* k_changes_group = "Changes";
/// The table of configuration files that holds those of the first heading.
inline constexpr auto* k_output_table = "output";
/// No file may give it: commands about dead nodes would wait, too.
inline constexpr auto* k_wait_for_broker = "--wait-for-broker";
/// The hidden command behind completion.
inline constexpr auto* k_completion_helper = "__complete";
/// And behind that, the one that asks the cluster for names.
inline constexpr auto* k_names_helper = "__names";

/// The metavariable of an argument that takes another program's command line, which stands behind "--" only.
inline constexpr auto* k_command_line = "-- COMMAND";

/// "queue.declare" for the subcommand declare of queue; empty for the program itself.
std::string path_of(CLI::App const& app);
/// The command's option of this name, or that of a command above it; null if there is none.
CLI::Option const* option_of(CLI::App const* command, std::string const& name);
/// The subcommand with this name, or null.
CLI::App* subcommand_of(CLI::App& command, std::string const& name);
/// The name in configuration files: "idle_timeout" for --idle-timeout.
std::string key_of(CLI::Option const& option);
/// What messages call it: "--idle-timeout", or "QUEUE" for an argument.
std::string typed_name(CLI::Option const& option);
/// Whether its help says what an empty value, written "", means.
bool explains_empty(CLI::Option const& option);
/// The app's options, those in unnamed groups too, that can be set from outside: no arguments, no --help.
std::vector<CLI::Option*> settable_options(CLI::App& app);
/// The commands given, outermost first: queue, declare. The last one's parent chain is the same list.
std::vector<CLI::App*> chosen_commands(CLI::App& root);
/// The same in words: "queue declare".
std::string command_name(CLI::App& root);
/// What an option has, from any source. Empty also for a switch that is off.
std::vector<std::string> given_values(CLI::Option const& option);
/// Makes an empty value an Error(usage), from any source.
void refuse_empty_value(CLI::Option& option);
/// The long names of the options on the command line. Call it before fill_in().
std::set<std::string> typed_options(CLI::App& root);

/// Every command's options, for the configuration reader to know its keys by.
config::Vocabulary vocabulary_of(CLI::App& root);

/// One value per occurrence (so that "--node a publish" leaves the command alone) and the last one counts where one is
/// wanted, in every option of the tree.
void normalise(CLI::App& root);

/// An argument that parse() had to disguise, as it was typed; any other as it is.
std::string as_typed(std::string word);

/// Parses; a required option is not missed here yet, as environment and files may still give it. Throws what CLI11
/// throws, and Error(usage) from options that read their value and for a command line without "--" before it.
void parse(CLI::App& root, int argc, char const* const* argv);

/// Gives the options that no flag gave, those of the chosen commands and of all commands, what environment and files
/// say for them, unless that would exclude an option given. A command's own option that is called like one of all
/// commands (--format) takes what was typed for the latter before the command, but not what environment and files say
/// for it. Throws Error: usage or config, naming the place; and when a required option is still missing.
/// No file gives one of the `consents`; returns the places that have tried to.
std::vector<std::string> fill_in(CLI::App& root, config::Configuration& configuration,
                                 std::set<CLI::Option const*> const& consents);

/// What is wrong with the words typed, in our words: never repeats the value of an option it does not know.
base::Error usage_error(CLI::App& root, CLI::ParseError const& error);

/// True when the words typed begin with a command there is not, so that --help could not mean it.
bool names_unknown_command(CLI::App& root);

} // namespace rmqha::cmd
