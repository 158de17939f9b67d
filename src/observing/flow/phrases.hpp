#pragma once

#include "base/advice.hpp"
#include "flow/facts.hpp"

/// Parts of evidence and remedies. Pure.
namespace rmqha::flow {

/// Only the log shows why the broker has refused a client, or closed a channel.
inline base::Advice read_the_log()
{
    return base::command("rmqha failover diagnose --since 10m");
}

/// The client's end of a connection, "10.0.0.5:41234"; the whole name where that has no such part.
std::string client_address(std::string const& connection);

/// `connection "worker" (10.0.0.5:41234, user "shop")`, as far as it is known.
std::string connection_text(Connection const& connection);

/// The first of them as connection_text() has it, and how many more there are.
std::string connections_text(std::vector<std::string> const& names, Facts const& facts);

/// `rmqha client close` for these connections.
base::Advice close_command(std::vector<std::string> const& names);

/// A subcommand of `queue` and its options, with the vhost and the name of this queue between them.
base::Advice queue_command(std::string_view pattern, QueueKey const& queue);

/// "0.4/s", "1,200/s"
std::string rate_text(double per_second);

/// Whole seconds: "20s", "16m5s".
std::string span_text(Time::duration span);

/// What to do about messages that wait in a delay queue without a TTL of its own.
base::Advice head_remedy(QueueKey const& queue);

} // namespace rmqha::flow
