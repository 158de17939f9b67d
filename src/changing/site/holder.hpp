#pragma once

#include "amqp/channel.hpp"
#include "site/message_traits.hpp"

#include <deque>
#include <memory>
#include <optional>
#include <utility>

namespace rmqha::site {

/// Beyond this, the copies of a queue wait until older ones are trimmed.
inline constexpr std::uint64_t k_most_held = 1'000'000;

/// Consumes one queue of copies, and leaves them unacknowledged until they may go. A copy that it has received was
/// published before, whatever the order or the clocks of the brokers. If the process dies, all go back. It keeps no
/// message in memory. Methods throw base::Error when the consumer is lost.
class Holder final : private amqp::Listener {
public:
    Holder(std::unique_ptr<amqp::Channel> channel, std::string queue, base::Clock const& clock);
    Holder(Holder const&) = delete;
    Holder& operator=(Holder const&) = delete;
    ~Holder() override;

    /// Takes what has arrived, without waiting. Returns whether there was something.
    bool receive();
    amqp::Readiness readiness() const { return m_channel->readiness(); }

    /// Acknowledges the copies that were received before this time, and returns how many.
    std::uint64_t trim(base::TimePoint before);

    std::uint64_t received() const { return m_last; }
    std::uint64_t held() const { return m_last - m_trimmed; }
    /// Copies so far that came over the link, and are known to be no duplicates.
    std::uint64_t distinct() const { return m_distinct; }
    bool has_mixed_priorities() const { return m_last_of_other_priority > m_trimmed; }
    /// How many copies the operator has added since the last call.
    std::uint64_t take_added() { return std::exchange(m_added, 0); }

    /// Of the copies since it last held none.
    MessageTraits const& traits() const { return m_traits; }

    /// Call it when all copies so far are known to have had an original in the queue.
    void note_routed() { m_routed = m_last; }
    /// How many of those it still holds. They are the oldest.
    std::uint64_t routed() const { return m_routed - std::min(m_routed, m_trimmed); }

    /// Copies that have not been delivered yet; nothing if the queue does not say.
    std::optional<std::uint64_t> waiting();

private:
    /// All deliveries up to `tag` were received by `time`.
    struct Mark {
        base::TimePoint time;
        std::uint64_t tag = 0;
    };

    /// A consumer whose prefetch window is full.
    struct Window {
        std::string consumer;
        std::uint64_t last = 0; ///< delivery tag
    };

    void on_delivery(amqp::Delivery&& delivery) override;
    void on_cancel(std::string const& consumer_tag) override;
    void subscribe();
    base::TimePoint deadline() const;

    std::unique_ptr<amqp::Channel> m_channel;
    std::string m_queue;
    base::Clock const& m_clock;
    std::string m_consumer;
    std::deque<Window> m_full;
    MessageTraits m_traits;
    bool m_cancelled = false;
    std::deque<Mark> m_marks;
    std::uint64_t m_last = 0; ///< delivery tags
    std::uint64_t m_added = 0;
    std::uint64_t m_routed = 0;
    std::uint64_t m_finished = 0;
    std::uint64_t m_trimmed = 0;
    std::uint64_t m_subscribed_at = 0;
    std::uint64_t m_last_of_other_priority = 0;
    std::optional<std::uint8_t> m_priority;
    std::uint64_t m_distinct = 0;
};

} // namespace rmqha::site
