#pragma once

#include "base/parallel.hpp"
#include "session/session.hpp"

#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::session {

/// Threads that take one step for many objects, and the connections and answers that they share. Create them after the
/// last question to the user.
class Workers {
public:
    struct Options {
        std::string command;                               ///< shows in the names of connections
        bool (*is_shared)(std::string_view url) = nullptr; ///< see http::Cache; the login is checked once in any case
        std::optional<std::uint64_t> connection_room{};    ///< how many more the broker allows, if it has a limit
    };
    Workers(Session& session, Options const& options);
    Workers(Workers const&) = delete;
    Workers& operator=(Workers const&) = delete;
    ~Workers();

    /// Sessions that all jobs may use at once, except for their transport(), and that live as long as the workers: one
    /// for each node whose management API answers, which it asks first over both HTTP and AMQP. Stay with one session
    /// for each object, because the other nodes may hear of a change later. With a limit of connections, there is one.
    std::vector<Session*> share(Session& session);

    enum class Order { any, kept };
    /// See base::run_parallel(). At a limit of connections, the jobs run one at a time, and those that it has failed
    /// run again.
    [[nodiscard]] base::Failures run(std::size_t count, Order order, base::Job const& job);

    /// See http::Cache. Thread-safe.
    void forget(std::string_view part);

    static constexpr std::size_t k_threads = 8;
    /// So many that clients keep half of the room, if it allows that. Pure.
    static std::size_t threads_for(std::optional<std::uint64_t> connection_room);

private:
    class SharedNetwork;
    std::unique_ptr<SharedNetwork> m_network;
    std::list<std::unique_ptr<Session>> m_sessions;
    std::optional<std::uint64_t> m_connection_room;
};

} // namespace rmqha::session
