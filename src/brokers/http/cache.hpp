#pragma once

#include "http/transport.hpp"

#include <functional>
#include <map>
#include <mutex>
#include <string_view>

namespace rmqha::http {

/// Keeps connections, and for a few seconds the answers to chosen requests, for all transports that it has made. When a
/// node fails to answer, its earlier answers are dropped. Thread-safe.
class Cache {
public:
    struct Options {
        std::function<std::unique_ptr<Transport>()> make_transport;
        std::function<bool(std::string_view url)> keeps; ///< of GET
        base::Clock const& clock;
    };
    explicit Cache(Options options) : m_options(std::move(options)) {}

    /// The cache must outlive it.
    std::unique_ptr<Transport> make_transport();
    /// Drops the answers whose URL contains this, also those that are on their way.
    void forget(std::string_view part);

private:
    class Client;
    struct Entry {
        Response response;
        base::TimePoint until;
    };

    std::vector<Result> perform(std::vector<Request> const& requests, base::TimePoint deadline, base::Stop const& stop);
    std::vector<Result> send(std::vector<Request> const& requests, base::TimePoint deadline, base::Stop const& stop);

    Options const m_options;
    std::mutex m_mutex; ///< for all that follows
    std::vector<std::unique_ptr<Transport>> m_idle;
    std::map<std::string, Entry> m_answers; ///< by URL and user
    std::uint64_t m_generation = 0;         ///< counts the calls of forget()
};

} // namespace rmqha::http
