#pragma once

#include "base/shell.hpp"

#include <fmt/format.h>

#include <string>

namespace rmqha::health {

/// What lets a user see the queues of a vhost. No command that sets permissions: it would replace those there are.
inline std::string permission_remedy(std::string const& user)
{
    return fmt::format("give the user a permission in the missing vhosts ('^$' is enough); to list the current "
                       "permissions: rabbitmqctl list_user_permissions {}",
                       base::shell_word(user));
}

} // namespace rmqha::health
