#pragma once

#include "messaging/handler.hpp"

#include <deque>
#include <functional>

namespace rmqha::messaging {

/// Where messages are written to. All may throw; then nothing since the last complete flush is acknowledged.
struct Sink {
    std::function<void(amqp::Delivery const&)> take;
    std::function<bool()> flush; ///< everything taken is safe; false: nobody wants more (a closed pipe)
    /// For a flush that does not wait: the bytes it had to leave, 0 when all is safe after all.
    std::function<std::size_t()> unwritten = {};
    std::function<pollfd()> room = {}; ///< for what to poll while there are such; an error there: nobody wants more
    /// For a pipe whose reader may leave early: the bytes written that it has not taken yet.
    std::function<std::size_t()> unread = {};
    bool counted = false; ///< all are wanted that are asked for: there is no reader to leave early
};

/// Writes messages out as they come. Each has its verdict, `outcome`, once it is written and, in a pipe, read: what is
/// in there is lost when the reader goes away. A reader takes all it finds, also when it needs one message and then
/// leaves, as head -n 1 does: so the first ones go into a pipe one at a time.
class SinkHandler final : public Handler {
public:
    explicit SinkHandler(Sink sink, Outcome outcome = Outcome::acknowledge,
                         base::Clock const& clock = base::system_clock());

    void take(amqp::Delivery&& delivery) override;
    bool advance(std::span<pollfd const> waits, std::vector<Verdict>& verdicts) override;
    void add_waits(std::vector<pollfd>& waits) const override;
    base::TimePoint wake_at() const override;
    bool busy() const override;
    std::size_t held() const override;
    void forget() override;
    void wind_down(base::TimePoint until) override;

private:
    struct Taken {
        std::uint64_t tag;
        std::uint64_t end; ///< of it in all that is written: bytes
    };

    bool one_by_one() const;
    bool may_write_next();
    void write(amqp::Delivery const& delivery);
    bool write_out();
    void drop_waiting();
    std::uint64_t read_bytes();
    std::size_t unwritten() const;

    Sink const m_sink;
    Outcome const m_outcome;
    base::Clock const& m_clock;
    std::deque<amqp::Delivery> m_waiting; ///< for the reader to take the one before
    std::size_t m_waiting_bytes = 0;      ///< of their bodies
    std::uint64_t m_messages = 0;         ///< given to the sink
    std::deque<Taken> m_taken;            ///< given to the sink, without a verdict
    std::uint64_t m_written = 0;          ///< bytes
    std::uint64_t m_read = 0;             ///< of them, as far as was seen
    base::TimePoint m_read_at{};          ///< when that last grew, or there was first something to read
    bool m_closed = false;                ///< nobody wants more
    bool m_unflushed = false;
    bool m_winding_down = false;
};

} // namespace rmqha::messaging
