#pragma once

#include "base/advice.hpp"
#include "base/broker_tool.hpp"

#include <string>

namespace rmqha::health {

/// What lets a user see the queues of a vhost. No command that sets permissions: it would replace those there are.
inline base::Advice permission_remedy(std::string const& user)
{
    return "give the user a permission in the missing vhosts ('^$' is enough); to list the current permissions: " +
           base::tool_line({"rabbitmqctl", "list_user_permissions"}, {user});
}

} // namespace rmqha::health
