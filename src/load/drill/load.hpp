#pragma once

#include "drill/arrivals.hpp"
#include "drill/trace.hpp"

#include "base/stop.hpp"
#include "client/connector.hpp"
#include "messaging/publisher.hpp"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace rmqha::drill {

/// A connector that prefers the node of that index, then the others in their order.
using Connect = std::function<client::Connector(std::size_t node, base::Stop& stop, client::Observer observer)>;

struct LoadOptions {
    std::string queue;
    std::size_t nodes = 0;       ///< one publisher and one consumer prefer each
    std::size_t body_size = 100; ///< bytes, at least; smaller ones are as long as their number needs
    bool persistent = true;
    messaging::PublishOptions publish; ///< of each publisher; its rate too
    base::milliseconds retry_delay{200};
};

/// How a consumer fared.
struct Consumed {
    std::uint64_t received = 0;
    std::uint64_t reconnects = 0;
    std::vector<std::string> errors; ///< what ended its consuming, each once: it began again
};

/// Publishers that number their messages, from construction on, and consumers that check them, through all nodes at
/// once, each on a thread of its own. Not thread-safe itself.
class Load {
public:
    Load(Connect connect, LoadOptions const& options);
    Load(Load const&) = delete;
    Load& operator=(Load const&) = delete;
    /// Ends everything at once.
    ~Load();

    /// Also again, after finish_consuming().
    void begin_consuming();

    std::size_t publishers() const noexcept;
    /// Messages of a publisher that the broker confirmed, or took without confirms; lags by a tenth of a second.
    std::uint64_t done(std::size_t publisher) const;
    bool blocked(std::size_t publisher) const; ///< by an alarm
    bool ended(std::size_t publisher) const;   ///< early: it could not go on
    std::uint64_t received() const;            ///< distinct messages, by all consumers

    /// Nothing more is published; returns when every message has its fate, at the latest at `deadline`.
    void finish_publishing(base::TimePoint deadline);
    /// After that: returns when everything confirmed has come, or nothing has for `idle`. Throws Interrupted.
    void await_arrivals(base::milliseconds idle, base::Clock& clock, base::Stop const& stop) const;
    void finish_consuming();

    // After both.
    std::vector<Trace> traces() const;
    std::vector<Consumed> consumed() const;
    Account account() const;

private:
    class Publishing;
    class Consuming;

    Connect const m_connect;
    LoadOptions const m_options;
    base::Stop m_publish; ///< ends publishers at once
    std::unique_ptr<base::Stop> m_consume;
    std::vector<Consumed> m_consumed; ///< by the consumers that have finished
    std::unique_ptr<Arrivals> m_arrivals;
    std::vector<std::unique_ptr<Consuming>> m_consumers;
    std::vector<std::unique_ptr<Publishing>> m_publishers;
};

} // namespace rmqha::drill
