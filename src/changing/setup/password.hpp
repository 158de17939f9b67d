#pragma once

#include "setup/object.hpp"

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::setup {

/// What RabbitMQ stores of a password: Base64 of the salt, which has four bytes, and the SHA-256 of both.
std::string password_hash(std::string_view salt, std::string_view password);

/// Four random bytes.
std::string random_salt();

/// Gives users with a plain_text_password its hash in place of it: the one that `actual` has, if it is of this
/// password, so that nothing changes; else a new one, and a new_password. Both are sorted by identity.
void settle_passwords(std::vector<Object>& wanted, std::vector<Object> const& actual,
                      std::function<std::string()> const& salt = random_salt);

} // namespace rmqha::setup
