#pragma once

#include "session/amqp.hpp"
#include "session/management.hpp"
#include "topology/delayed.hpp"

#include <functional>
#include <map>
#include <optional>
#include <string>

namespace rmqha::topology {

struct CountOptions {
    /// For the next tick of a quorum queue or stream: up to twice k_tick_time after `since`.
    enum class Wait { no, if_behind, for_exact };

    Wait wait = Wait::no;
    Count QueueCount::*needed = &QueueCount::total; ///< the figure that is waited for
    std::optional<base::TimePoint> since{};         ///< the moment that the count is about; nothing: now
    /// Before a deletion: believe a quorum queue that says it is empty only if basic.get finds nothing.
    bool probes = false;
    /// Before a queue is deleted or called empty: from RabbitMQ 4.3 on, the count of a quorum queue is exact only after
    /// a tick, which shows what it has just begun to withhold. Otherwise such messages count as not yet arrived.
    bool sees_withheld = false;
    /// A passive declaration has current figures; but it needs a permission, and renews the time of x-expires.
    bool declares = true;
    /// Only the list of the whole vhost shows that a quorum queue is empty. Without it, that count is not exact.
    bool lists = true;
};

/// Counts the messages of queues and streams, over HTTP and AMQP. Everything that deletes or drops messages asks here.
/// A request that fails makes a count less certain, and never throws. Not thread-safe.
class Counter {
public:
    /// Connects when it first has to. `timeout` limits each request.
    explicit Counter(session::Session& session, base::milliseconds timeout = std::chrono::seconds(30));

    QueueCount count(std::string const& vhost, std::string const& queue, CountOptions const& options = {});

    /// Of a queue that the caller has from get_depths(), with what AMQP knows now. It does not wait for a tick.
    QueueCount count_listed(std::string const& vhost, std::string const& queue, Depth const& depth,
                            CountOptions const& options = {});

    using Counts = std::map<std::string, QueueCount>;
    using Filter = std::function<bool(std::string const& queue)>;
    /// The queues of a vhost, or those that `wanted` chooses, by name. Nothing if the broker does not list them.
    [[nodiscard]] std::optional<Counts> count_all(std::string const& vhost, CountOptions const& options = {},
                                                  Filter const& wanted = {});

    /// The delayed exchanges of a vhost, or of all. Asks each node, if there are any. Nothing if they cannot be listed.
    [[nodiscard]] std::optional<std::vector<DelayedMessages>> count_delayed(std::optional<std::string> const& vhost);

    /// Its connection, for the deletion that follows a count.
    session::Amqp& amqp(std::string const& vhost)
    {
        m_amqp.use_vhost(vhost);
        return m_amqp;
    }
    /// For a long pause: see session::Amqp.
    void disconnect() noexcept { m_amqp.disconnect(); }

private:
    int ticks_since(base::TimePoint since) const;
    /// Returns why the request failed; empty if it did not.
    std::string ask_api(std::function<void(session::Management&)> const& request);
    QueueCount complete(std::string const& queue, CountEvidence evidence, CountOptions const& options);
    std::optional<bool> delivers(std::string const& queue);

    session::Session& m_session;
    base::milliseconds m_timeout;
    session::Management m_api;
    session::Amqp m_amqp;
    std::string m_silence; ///< the management API has not answered in time, and is not asked again
};

Count total_of(Counter::Counts const& counts);

} // namespace rmqha::topology
