#pragma once

#include "base/fd.hpp"
#include "messaging/handler.hpp"
#include "messaging/publisher.hpp"
#include "transfer/address.hpp"

#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

namespace rmqha::transfer {

/// For a passage that takes only some of the messages. The others stay in the source.
struct Filter {
    std::function<bool(amqp::Delivery const&)> selects{}; ///< null: all are taken, and the rest is not used
    std::optional<std::uint64_t> count{};                 ///< it ends after so many selected messages
    std::optional<std::uint64_t> room{};                  ///< the target is full after so many
    bool acknowledges_others = false;                     ///< for a stream, which keeps them anyway
};

struct PassageOptions {
    /// As Forwarder::forward. Called on the consumer's thread, as `target_holds` is.
    std::function<std::string(amqp::Delivery&, messaging::Message&)> forward;
    bool copy = false;           ///< leave all messages where they are
    bool remember = false;       ///< keep the fingerprints of all that is published
    std::size_t window = 1000;   ///< messages that the source hands out without an acknowledgement
    std::size_t most_failed = 1; ///< after so many messages that the target does not take it ends
    /// That of the consumer. The last acknowledgements wait until all have come: each would have the source deliver one
    /// more, which would have to go back.
    std::optional<std::uint64_t> count{};
    std::optional<std::int64_t> worn_at{};     ///< it ends at a message that was given back so often
    std::optional<std::int64_t> dropped_at{};  ///< the source drops such a message when it goes back once more
    std::optional<std::uint64_t> room_bytes{}; ///< it ends at the message that exceeds so many bytes
    bool room_counts_properties = false;       ///< besides bodies
    /// Unless null, asked before each window is acknowledged: whether the target holds all that it has confirmed.
    std::function<bool(std::uint64_t confirmed)> target_holds{};
    /// When nothing has come for so long, acknowledgements wait for no more messages.
    base::milliseconds quiet_time{1'000};
    Filter filter{};
};

/// Why messages were left in the source, apart from those that failed.
enum class Ending {
    complete,
    target_full,
    target_drops,   ///< it holds fewer messages than it has confirmed
    worn_out,       ///< one more copy would cost the source its messages
    other_consumer, ///< a single active consumer gets them all
};

/// What became of the messages so far.
struct Tally {
    std::uint64_t done = 0;        ///< confirmed by the target and, unless copied, acknowledged at the source
    std::uint64_t failed = 0;      ///< the target does not take them, or they cannot go: they stay in the source
    std::uint64_t nacked = 0;      ///< of the failed
    std::uint64_t repeated = 0;    ///< at most so many may be in the target twice
    std::uint64_t redelivered = 0; ///< of those published, marked by the source as delivered before
    std::uint64_t skipped = 0;     ///< not selected
    std::int64_t most_returns = 0; ///< the highest x-delivery-count
    std::string first_failure;     ///< why the first one failed
    Ending ending = Ending::complete;
};

/// Takes messages from a Consumer, whose handler it is, to a Publisher on another thread, whose source() it has, and
/// their fates back: a message is acknowledged only after the target has confirmed it. Keeps their order.
class Passage final : public messaging::Handler {
public:
    explicit Passage(PassageOptions options, base::Clock const& clock = base::system_clock());

    // The publisher's side.
    messaging::Source& source() noexcept { return m_outlet; }
    void settle(std::uint64_t sequence, messaging::Fate fate, std::string const& reason);
    void end_publishing(); ///< nothing more is taken to the target

    Tally tally() const;
    /// Fingerprints of all that was published, with PassageOptions::remember; after the end.
    std::vector<std::uint64_t> const& published() const noexcept { return m_published; }

    // The consumer's.
    void take(amqp::Delivery&& delivery) override;
    bool advance(std::span<pollfd const> waits, std::vector<messaging::Verdict>& verdicts) override;
    void add_waits(std::vector<pollfd>& waits) const override;
    base::TimePoint wake_at() const override;
    bool busy() const override;
    std::size_t held() const override;
    void forget() override;
    void wind_down(base::TimePoint until) override;

private:
    class Outlet final : public messaging::Source {
    public:
        explicit Outlet(Passage& passage) : m_passage(passage) {}
        messaging::Next next(messaging::Message& into) override { return m_passage.give(into); }
        int fd() const noexcept override { return m_passage.m_arrived.fd(); }

    private:
        Passage& m_passage;
    };
    struct Waiting {
        std::uint64_t tag;
        bool redelivered;
        messaging::Message message;
    };
    struct Given {
        std::uint64_t tag;
        std::size_t bytes;
        std::optional<messaging::Outcome> outcome; ///< once it has its fate
    };

    /// Wakes the other thread, with one system call however often it is raised meanwhile. Used under the mutex.
    class Signal {
    public:
        Signal();
        void raise();
        void clear();
        int fd() const noexcept { return m_fd.get(); }

    private:
        base::Fd m_fd;
        bool m_raised = false;
    };

    messaging::Next give(messaging::Message& into);
    void skip(std::uint64_t tag);
    bool was_copied(messaging::Message const& message);
    bool fits(messaging::Message const& message);
    void end(Ending ending);
    bool expects_more() const;
    void check_target(std::unique_lock<std::mutex>& lock);
    bool may_tell() const;
    void fail(std::string const& reason);
    void drop_waiting();
    void tell(messaging::Verdict const& verdict, std::vector<messaging::Verdict>& verdicts);

    PassageOptions const m_options;
    base::Clock const& m_clock;
    Outlet m_outlet{*this};
    Signal m_arrived; ///< readable: there are messages for the publisher, or there will be no more
    Signal m_settled; ///< readable: messages have their fate
    mutable std::mutex m_mutex;
    std::deque<Waiting> m_waiting;          ///< for the publisher
    std::deque<Given> m_given;              ///< to the publisher, in order
    std::uint64_t m_first = 1;              ///< sequence of the first of them
    std::uint64_t m_valid = 1;              ///< sequence of the first whose tag the source still knows
    std::size_t m_bytes = 0;                ///< of the bodies that have no fate yet
    std::vector<messaging::Verdict> m_left; ///< of messages that were not given to the publisher
    std::uint64_t m_kept = 0;               ///< messages of this channel that stay unacknowledged
    std::size_t m_acknowledged = 0;         ///< of this channel
    std::vector<std::uint64_t> m_published; ///< fingerprints
    std::unordered_map<std::uint64_t, std::uint64_t> m_to_come_again; ///< of those, how many by fingerprint
    bool m_closed = false;                                            ///< no more is given to the publisher
    bool m_met_limit = false;                                         ///< a message was at PassageOptions::dropped_at
    std::size_t m_unsettled = 0;                                      ///< of m_given
    std::uint64_t m_confirmed = 0;                                    ///< by the target
    std::uint64_t m_checked = 1;          ///< sequence of the first that target_holds was not asked about
    std::uint64_t m_taken = 0;            ///< deliveries of this channel
    std::uint64_t m_told_before = 0;      ///< verdicts on earlier channels
    std::uint64_t m_room_used = 0;        ///< bytes
    std::uint64_t m_taken_seen = 0;       ///< m_taken at the last advance()
    base::TimePoint m_quiet_at{};         ///< when nothing has come for quiet_time
    std::vector<std::uint64_t> m_skipped; ///< tags without a verdict yet
    std::uint64_t m_selected = 0;         ///< messages that were taken for the publisher
    Tally m_tally;
};

} // namespace rmqha::transfer
