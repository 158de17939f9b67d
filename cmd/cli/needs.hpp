#pragma once

#include <string>
#include <string_view>

// The one table of which shared options each command can use.
namespace rmqha::cmd {

enum class Need : unsigned {
    nothing = 0,
    nodes = 1U << 0U,
    context = 1U << 1U,
    login = 1U << 2U, ///< with TLS, tunnels and the connection timeout
    vhost = 1U << 3U, ///< it uses it, or warns of it in words of its own
    heartbeat = 1U << 4U,
    strategy = 1U << 5U,
    retries = 1U << 6U,
    publishing = 1U << 7U, ///< for long enough to wait out an alarm
    hosts = 1U << 8U,
    deadline = 1U << 9U,
    json = 1U << 10U,
    only_amqp = 1U << 11U, ///< it works without the management API
    api_first = 1U << 12U, ///< it asks each node's management API once, so its retries must come before it
    streaming = 1U << 13U, ///< it has no default deadline
    refuses_nodes = 1U << 14U,
};

constexpr Need operator|(Need left, Need right)
{
    return static_cast<Need>(static_cast<unsigned>(left) | static_cast<unsigned>(right));
}

constexpr bool has(Need needs, Need one)
{
    return (static_cast<unsigned>(needs) & static_cast<unsigned>(one)) != 0;
}

/// Whether `names` has the command: "queue list|policy *", where "*" stands for any ending.
bool is_among(std::string const& command, std::string_view names);

/// Of a command such as "queue list". Throws std::logic_error for one that the table lacks.
Need needs_of(std::string const& command);

} // namespace rmqha::cmd
