#pragma once

#include "cmd/cli/command.hpp"

#include "config/configuration.hpp"

#include <memory>
#include <optional>
#include <set>
#include <string>

namespace CLI {
class App;
}

namespace rmqha::cmd {

/// What every command takes besides config::options().
struct SharedOptions {
    enum class Format { table, json, ndjson, csv };

    Format format = Format::table;
    output::Console::Options console;
    bool dry_run = false;
    bool has_dry_run = true; ///< the command does not refuse it
    bool yes = false;
    std::optional<base::milliseconds> wait_for_broker;
    std::string context;
    std::string config;
    std::set<std::string> accepted; ///< keys of --accept
    std::set<std::string> typed; ///< long names of all options on the command line
};

/// Adds the options that stand before or after every command: the connection's, --context, --config, output, changes.
void add_shared_options(Command root, SharedOptions& options);

/// Of the chosen command, after fill_in().
std::set<std::string> accepted_keys(CLI::App& root);

/// Throws Error(usage) when --dry-run was asked of a command that cannot obey it.
void check_dry_run(CLI::App& root, SharedOptions const& options);

/// Throws Error(usage) when --format csv was typed for a command that is no list.
void check_format(CLI::App& root, Behaviour const& command, SharedOptions const& options);

/// What flags, environment and files say, once `root` has been parsed. Reads nothing yet.
config::Configuration make_configuration(CLI::App& root, SharedOptions& options);

struct Environment;
std::unique_ptr<Context> make_context(Environment const& environment, output::Console& console,
                                      SharedOptions const& options, config::Configuration& configuration);

} // namespace rmqha::cmd
