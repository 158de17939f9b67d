#pragma once

#include "amqp/arriving_frames.hpp"
#include "bench/arrivals.hpp"
#include "bench/client.hpp"
#include "bench/measures.hpp"

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace rmqha::bench {

/// What all consumers of a run do alike.
struct Consuming {
    std::uint16_t run = 0;       ///< as in Publishing
    std::size_t ack_every = 100; ///< messages acknowledged together; 0: the broker is told to want no acknowledgements
    std::uint16_t prefetch = 1000; ///< messages the broker sends ahead of the acknowledgements; 0: no limit
    bool streams = false;         ///< the queues are streams: consumers read from where they were, from now on at first
    base::Duration clock_ahead{}; ///< as in Publishing
    /// Messages still to be taken, by all consumers together; null: all there are. What comes beyond is put back.
    std::atomic<std::uint64_t>* wanted = nullptr;
    bool spares_foreign = false; ///< messages of others are not acknowledged, and so go back to their queue
    std::size_t producers = SIZE_MAX; ///< of the run: a stamp with a higher number is not one of theirs
};

/// Consumes a queue over one connection. Not thread-safe, and shares `arrivals` with others of its thread.
class Consumer final : public Client {
public:
    /// The references must outlive it.
    Consumer(Consuming const& consuming, std::string queue, Arrivals& arrivals, base::Clock const& clock,
             Measures& measures);

    /// From now on the load goes on without it when its queue is gone, and `note` is told so. Not where a number of
    /// messages is wanted: the rest might never come.
    void become_dispensable(std::function<void(std::string const&)> note);

    /// Acknowledges what it has not yet, at the next chance.
    void finish();

    void prepare(amqp::Channel& channel, std::uint32_t frame_max, base::TimePoint deadline) override;
    void begin() override;
    void lost() override;
    base::TimePoint due() const override;
    std::string_view useless() const override { return m_cancelled ? "the broker cancelled the consumer" : ""; }
    void unreachable(base::Error const& error) override;

    void write_frames(amqp::Buffer& out) override;
    std::size_t read_frames(std::span<char const> arrived) override;
    void on_cancel(std::string const& consumer_tag) override;

private:
    bool ack_is_due() const noexcept;
    std::size_t claim(std::size_t arrived) const noexcept;
    void take(std::span<amqp::Arrival const> arrivals);
    bool take(amqp::Arrival const& arrival, base::TimePoint now); ///< false: it is spared

    Consuming const& m_consuming;
    std::string const m_queue;
    Arrivals& m_arrivals;
    base::Clock const& m_clock;
    Measures& m_measures;
    Arrivals::Newest m_newest;
    std::unique_ptr<amqp::ArrivingFrames> m_arriving;
    std::vector<amqp::Arrival> m_early; ///< what came before begin()
    bool m_begun = false;
    std::uint64_t m_seen = 0;                  ///< the last delivery tag
    std::uint64_t m_acked = 0;                 ///< the last one acknowledged
    bool m_holds_foreign = false;              ///< behind `m_seen`, so later messages are acknowledged one by one
    std::vector<std::uint64_t> m_later;        ///< their tags
    std::optional<std::uint64_t> m_offset;     ///< of the last message out of a stream
    std::optional<std::uint64_t> m_subscribed; ///< to a stream, at first: seconds since 1970, UTC
    std::optional<base::TimePoint> m_lost_at;  ///< while it has no connection
    bool m_cancelled = false;
    bool m_finishing = false;
    std::function<void(std::string const&)> m_farewell; ///< null while it cannot be done without
};

} // namespace rmqha::bench
