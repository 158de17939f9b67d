#pragma once

#include "management/users.hpp"

#include <optional>
#include <string>

namespace rmqha::management {

/// Whether `password` is the user's, by its hash; nothing when that is of no known kind. Source: rabbit_password.erl:
/// the salt, then the hash of salt and password.
std::optional<bool> has_password(User const& user, std::string const& password);

/// Whether anybody would guess it: the user's own name, nothing, or one of those that come with brokers, images and
/// examples. Nothing when the hash is of no known kind, or PBKDF2, where the guesses would take seconds for each user.
std::optional<bool> has_guessable_password(User const& user);

} // namespace rmqha::management
