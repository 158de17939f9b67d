#pragma once

#include <string>

namespace CLI {
class App;
}

namespace rmqha::cmd {

/// Lays out the --help of `app` and all its subcommands for 80 columns: what it does, usage, commands, arguments,
/// options under their headings, then the footer (see set_examples). Call it before subcommands are added.
/// The program itself shows only its everyday options, except with --help-all.
void use_help_layout(CLI::App& app);

/// A name with its description, laid out as an option is.
std::string help_entry(std::string const& name, std::string const& description);

} // namespace rmqha::cmd
