#pragma once

#include "management/users.hpp"
#include "setup/comparison.hpp"

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

// The users that replace the default user "guest".
namespace rmqha::setup {

/// A user to create, or to keep as it is.
struct Account {
    std::string name;
    std::string tag;
    std::filesystem::path file; ///< holds the password
    std::string password{};     ///< empty: the user exists, and the file does not
    bool is_new = false;        ///< the file has to be written
};

using PasswordReader = std::function<std::string(std::filesystem::path const&)>;

/// Completes `user` with the password in its file, or a new one. `users`: those of the broker. Throws Error(config) if
/// the user exists with another password, or is to be the administrator and lacks that tag.
Account account_for(session::Session& session, std::vector<management::User> const& users, Account user,
                    PasswordReader const& read_password);

/// Definitions for the administrator (first) and the monitoring user (last). The administrator may do everything in all
/// vhosts. The monitoring user gets empty permissions, without which the broker lists no queues. Existing objects are
/// left out, and so are the permissions of a user whose password is not on file.
Desired desired_accounts(std::vector<Account> const& users, ClusterState const& state);

/// Writes the generated passwords. Call it before the users are created, so that no password is lost.
void save_new_passwords(session::Session& session, std::vector<Account> const& users);

/// Deletes "guest" while logged in as `admin`, so that nobody is locked out. Returns false if there is no such user.
/// Throws Error.
bool delete_guest(session::Session& session, Account const& admin);

} // namespace rmqha::setup
