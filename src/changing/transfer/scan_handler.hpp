#pragma once

#include "messaging/handler.hpp"
#include "transfer/selection.hpp"

#include <cstdint>
#include <functional>
#include <optional>

namespace rmqha::transfer {

/// Who is shown the messages of a Scan. All may throw base::Error; all but `take` may be null.
struct Visitor {
    std::function<void(MessageView const&)> take;
    /// The messages that were taken are back in the queue, and will be shown again.
    std::function<void()> restart{};
    /// Puts all that was taken on disk. Messages are removed from a queue only after this.
    std::function<void()> secure{};
};

/// What a Scan has seen.
struct ScanTally {
    std::uint64_t read = 0;
    std::uint64_t selected = 0;
    std::uint64_t without_age = 0;              ///< not selected because their age is not known
    std::uint64_t undecided = 0;                ///< see Match
    std::int64_t most_returns = 0;              ///< the highest x-delivery-count
    std::uint64_t repeated = 0;                 ///< when removing: at most so many were shown twice
    std::optional<std::uint64_t> next_offset{}; ///< of a stream: behind the last message that was read
    bool reached_end_offset = false;
};

struct ScanHandlerOptions {
    enum class Mode { keep, remove, stream };

    Mode mode = Mode::keep;
    Selection selection{};                            ///< when removing, the others are kept
    std::optional<std::uint64_t> count{};             ///< of selected messages
    std::optional<std::uint64_t> expected{};          ///< deliveries: the consumer's count
    bool counts_returns = false;                      ///< see Browsing
    std::optional<std::uint64_t> end_offset{};        ///< of a stream: the first that is not read
    std::function<void(ScanTally const&)> progress{}; ///< at most 10 times a second; may be null
    std::string origin_header{};                      ///< see origin_of()
};

/// Shows a Consumer's deliveries to a Visitor, and gives the verdicts of the mode. Not thread-safe.
class ScanHandler final : public messaging::Handler {
public:
    static constexpr std::uint16_t k_prefetch = 4000; ///< where messages are acknowledged

    ScanHandler(ScanHandlerOptions options, Visitor visitor, base::Clock const& clock);

    ScanTally const& tally() const noexcept { return m_tally; }

    void take(amqp::Delivery&& delivery) override;
    bool advance(std::span<pollfd const> waits, std::vector<messaging::Verdict>& verdicts) override;
    base::TimePoint wake_at() const override;
    bool busy() const override;
    void forget() override;
    void wind_down(base::TimePoint until) override;

private:
    bool has_enough() const { return m_tally.selected == m_options.count || m_tally.reached_end_offset; }
    bool is_new_in_stream(amqp::Delivery const& delivery);

    ScanHandlerOptions const m_options;
    Visitor const m_visitor;
    base::Clock const& m_clock;
    std::chrono::system_clock::time_point const m_started;
    ScanTally m_tally;
    messaging::Verdict m_pending;              ///< for all that was taken since the last verdict
    std::vector<messaging::Verdict> m_singles; ///< instead of it, when only some are removed
    base::TimePoint m_secure_at{};
    base::TimePoint m_progress_at{};
    std::uint64_t m_delivered = 0;    ///< over this channel
    std::uint64_t m_acknowledged = 0; ///< over this channel
    bool m_must_restart = false;
};

} // namespace rmqha::transfer
