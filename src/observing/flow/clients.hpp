#pragma once

#include "flow/activity.hpp"
#include "flow/facts.hpp"

namespace rmqha::session {
class Management;
}

namespace rmqha::flow {

/// A connection with what runs on it.
struct Client {
    Connection connection;
    base::Told<std::vector<Channel>> channels{}; ///< not known without statistics
    base::Told<std::vector<Consumer>> consumers{};
    Activity activity{};

    /// Over all its channels. Not known of a channel that was just opened, or where consumers have no channel.
    base::Told<std::uint64_t> unacknowledged() const;

    /// The names of the queues that it consumes from, each once.
    std::set<std::string> queues() const;
};

/// The connections of all vhosts that the user may see, as of the last statistics. Throws as session::Management does.
std::vector<Client> get_clients(session::Management& api);

/// Adds their age and traffic. Their idle times take the broker long, so beyond a thousand connections they are only
/// asked for if `needs_idle_times`. One that holds unacknowledged messages is not idle. Throws as get_clients() does.
void add_activity(session::Management& api, std::vector<Client>& clients, std::chrono::system_clock::time_point now,
                  bool needs_idle_times);

/// The connections of this moment, without the names that clients give themselves. From RabbitMQ 4.3 on, a connection
/// of the last seconds is only listed if it belongs to one of `users`. Throws as session::Management does.
std::vector<Connection> current_connections(session::Management& api, std::set<std::string> const& users,
                                            std::string const& subject);

/// A client must meet all the conditions that are given.
struct ClientChoice {
    /// Any of them: the broker's name of the connection, the client's address and port, or the client's name for it.
    std::vector<std::string> names{};
    std::string user{};
    std::optional<QueueKey> queue{};                     ///< it consumes from this one
    std::optional<std::chrono::milliseconds> idle_for{}; ///< it is known to have been idle for so long
    bool if_exists = false;                              ///< a name that nothing has is no error
    std::set<std::string> vhosts{};                      ///< it is in one of these; empty: in any

    bool empty() const { return names.empty() && user.empty() && !queue && !idle_for; }
};

/// Throws Error(no) for a name that nothing has, Error(usage) for an address that several connections have, and
/// Error(unavailable) if the choice is by queue and consumers are not known. Pure.
std::vector<Client> chosen_clients(std::vector<Client> const& clients, ClientChoice const& choice);

/// Asks the broker to close it; one that is gone is no error. Throws as session::Management does.
void close_connection(session::Management& api, Connection const& connection);

/// Those of the connections that the broker still lists. Throws as session::Management does.
std::vector<Connection> still_open(session::Management& api, std::vector<Connection> connections);

} // namespace rmqha::flow
