#pragma once

#include "amqp/arriving_frames.hpp"
#include "amqp/publish_frames.hpp"
#include "bench/arrivals.hpp"
#include "bench/body_sizes.hpp"
#include "bench/client.hpp"
#include "bench/confirm_ring.hpp"
#include "bench/measures.hpp"
#include "bench/schedule.hpp"

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::bench {

/// What all producers of a run do alike.
struct Publishing {
    std::uint16_t run = 0;         ///< in every message's stamp
    std::string exchange;          ///< "" is the default exchange
    std::vector<std::string> keys; ///< the routing key of each queue
    Routing routing;
    BodySizes sizes;           ///< of at least Stamp::k_size
    std::size_t window = 1000; ///< messages under way without a confirm; 0: no confirms are asked for
    bool persistent = true;
    bool mandatory = false;
    bool consumed = false;        ///< the load has consumers
    base::Duration clock_ahead{}; ///< of the clock that times in stamps are told by: of this machine's
};

/// Publishes over one connection: frames of many messages at a time, for as long as the schedule, the window and the
/// peer allow. What a lost connection leaves without a confirm is not sent again but accounted for as in doubt.
class Producer final : public Client {
public:
    /// The three must outlive it; `measures` is its thread's.
    Producer(Publishing const& publishing, std::uint16_t number, base::Clock const& clock, Measures& measures);

    /// Publishes by that schedule what is due before `end`, at most `count` messages.
    void publish(Schedule const& schedule, base::TimePoint end, std::uint64_t count);
    /// Publishes nothing more. What was due by now and is not sent counts in the latencies with the time it waited.
    void finish();
    /// The same, and waits for no more confirms: what has none is in doubt.
    void give_up();

    bool finished() const noexcept { return m_next >= m_count; }
    std::size_t unconfirmed() const noexcept { return m_ring.open(); }
    bool blocked() const noexcept { return m_blocked; }
    std::uint64_t published() const noexcept { return m_next; }
    std::uint64_t in_doubt() const noexcept { return m_in_doubt; }
    Silence const& silence() const noexcept { return m_silence; }
    Silence& silence() noexcept { return m_silence; }
    /// What is known of its messages once it is finished.
    Claim claim() const { return {.count = m_next, .failed = m_failed}; }

    void prepare(amqp::Channel& channel, std::uint32_t frame_max, base::TimePoint deadline) override;
    void begin() override;
    void lost() override;
    base::TimePoint due() const override;
    std::string_view useless() const override;

    void write_frames(amqp::Buffer& out) override;
    std::size_t read_frames(std::span<char const> arrived) override;
    void on_return(amqp::Returned&& returned) override;
    void on_blocked(std::string const& reason) override;
    void on_unblocked() override;

private:
    /// A channel that was opened while a quorum queue had no leader refuses everything for good on RabbitMQ 3.10.
    static constexpr base::Duration k_patience = base::milliseconds(100);

    std::uint64_t allowance() const noexcept;
    std::uint64_t due_before(base::TimePoint time) const;
    void fail(std::uint64_t number, std::uint64_t count);
    void confirm(amqp::Confirm const& confirm, base::TimePoint now);

    Publishing const& m_publishing;
    std::uint16_t const m_number;
    base::Clock const& m_clock;
    Measures& m_measures;
    std::string const m_filler;
    BodySizeSequence m_sizes;
    std::vector<amqp::PublishFrames> m_frames; ///< by queue
    std::size_t m_greatest = 0;                ///< bytes that a message may take
    std::unique_ptr<amqp::ArrivingFrames> m_arriving;
    ConfirmRing m_ring;
    Silence m_silence;

    Schedule m_schedule;
    base::TimePoint m_end = base::k_never;
    std::uint64_t m_count = 0; ///< publishes that many in all
    std::uint64_t m_next = 0;  ///< number of the next message
    std::uint64_t m_first = 0; ///< number of the connection's first one
    bool m_open = false;
    bool m_blocked = false;
    bool m_waiting = false;                         ///< for half of the window to be free again
    base::TimePoint m_not_before;                   ///< after a nack
    std::optional<base::TimePoint> m_refused_since; ///< nothing but nacks came
    base::Duration m_patience = k_patience;         ///< with those
    std::vector<NumberRange> m_failed;
    std::vector<std::uint64_t> m_returned; ///< numbers whose confirm is still to come
    std::uint64_t m_in_doubt = 0;
};

} // namespace rmqha::bench
