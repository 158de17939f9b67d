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

/// Replaces each password_file, password_command and password_variable by the password that it gives.
void find_passwords(Context& context, setup::Setup& state);

/// Whether the user has chosen a vhost, be it the default one.
bool is_vhost_given(Context& context);

/// All files as one. Users with a password from a file, a command or a variable have it as plain_text_password. The
/// values of --set-file are secret. Takes the variables that the files use out of `unused`.
setup::Setup read_setup(Context& context, SetupSource const& source, std::set<std::string>& unused);

/// The names of those on the command line.
std::set<std::string> typed_variables(Context& context, SetupSource const& source);
void warn_of_unused_variables(Context& context, std::set<std::string> const& unused);

} // namespace rmqha::cmd
