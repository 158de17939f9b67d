#pragma once

#include "cmd/cli/command.hpp"
#include "cmd/cli/only_vhosts.hpp"

#include "setup/setup.hpp"

#include <string>
#include <vector>

namespace rmqha::cmd {

// Where a set-up comes from: files, with their variables and passwords.

struct SetupSource {
    std::vector<std::string> files;
    std::vector<std::string> set;      ///< "name=value"
    std::vector<std::string> set_file; ///< "name=FILE"
    bool allow_unknown = false;
    std::optional<std::string> to_vhost;
};

/// --set, --set-file and --allow-unknown.
void add_variable_options(Command command, SetupSource& source);

/// Replaces each password_file and password_variable by the password that it gives. A password_command stays, and
/// Setup::commands says that it is not compared: whoever reviews a file must not run its author's commands.
void find_passwords(Context& context, setup::Setup& state);

inline constexpr auto k_passwords_not_compared =
    "a password_command was not run; to have a password compared, give it as password_file or password_variable";

/// Replaces each password_command too, except in a dry run.
void run_password_commands(Context& context, setup::Setup& state);

/// Whether the user has chosen a vhost, be it the default one.
bool is_vhost_given(Context& context);

/// All files as one. Users with a password from a file or a variable have it as plain_text_password. The
/// values of --set-file are secret. Takes the variables that the files use out of `unused`.
setup::Setup read_setup(Context& context, SetupSource const& source, std::set<std::string>& unused);

/// The names of those on the command line. Throws Error(usage) for one with two values.
std::set<std::string> typed_variables(Context& context, SetupSource const& source);
void refuse_unused_variables(std::set<std::string> const& unused);

} // namespace rmqha::cmd
