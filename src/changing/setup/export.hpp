#pragma once

#include "setup/setup.hpp"

#include <string>
#include <vector>

namespace rmqha::setup {

/// A cluster's set-up as a file.
struct Exported {
    std::string text;
    /// Variables in place of passwords in parameters, for who reads it back.
    std::vector<std::string> variables;
};

/// The list of users in JSON without their hashes. RabbitMQ's import ignores it; in "users", it would clear their
/// passwords. Source: put_user() in rabbit_auth_backend_internal.erl.
inline constexpr auto k_users_without_passwords = "users_without_passwords";

/// Applied again, such users keep the passwords that they have. Returns whether there was a hash.
bool remove_password_hashes(Desired& actual);

/// As parse_setup() reads it, one line per object, without what has its usual value.
Exported to_toml(Desired const& actual);
/// The same as definitions that RabbitMQ imports, unless they have variables. `version` is that of the cluster.
Exported to_definitions(Desired const& actual, std::string const& version);

/// Whether to_toml() or to_definitions() may have written it, so that a new export loses nothing of its author's: it
/// has their layout, and no comment, variable or source of a password that they do not write. A backup is no export.
bool is_export(std::string const& text);

/// Definitions with all passwords, as exported by a broker of this version. Begins with the cluster's ID.
std::string to_backup(Desired const& actual, std::string const& version, std::string const& cluster_id);

} // namespace rmqha::setup
