#pragma once

// Internal to src/messaging.

#include "amqp/channel.hpp"
#include "base/stop.hpp"
#include "messaging/checkpoint.hpp"
#include "messaging/confirm_window.hpp"
#include "messaging/pace.hpp"
#include "messaging/publisher.hpp"

#include <algorithm>
#include <deque>

namespace rmqha::messaging {

/// One Publisher::run, from the first message to the last fate. publish_run.cpp is the loop that sends and waits,
/// publish_fates.cpp what becomes of messages: confirms, returns, blocks, lost connections and channels.
class PublishRun final : public amqp::Listener {
public:
    PublishRun(client::Connector& connector, PublishOptions const& options, PublishObserver observer, base::Stop& stop,
               base::Clock& clock);

    void run(Source& source, Checkpoint* checkpoint);

    Ledger const& ledger() const noexcept { return m_ledger; }

private:
    using Slot = ConfirmWindow::Slot;
    static constexpr auto k_answer_time = std::chrono::seconds(15); ///< for confirm.select and the like

    /// Without confirms, "done" is when the last byte was handed over.
    bool done() const { return m_ended && m_window.used() == 0 && (!m_at.channel || m_at.channel->unsent() == 0); }

    void on_confirm(amqp::Confirm const& confirm) override;
    void on_return(amqp::Returned&& returned) override;
    void on_blocked(std::string const& reason) override;
    void on_unblocked() override;

    void end_silence(base::TimePoint now);
    /// Unblocked, or no longer connected.
    void end_block();
    void note(std::string const& text) const;
    void resolve(Slot slot, bool positive, base::TimePoint now);
    void settle(Slot slot, Fate fate, std::string const& reason);
    /// It cannot be published as it is; `code` is the kind of reason.
    void refuse(Slot slot, base::ExitCode code, std::string const& reason);

    base::TimePoint answer_by() const { return std::min(m_options.deadline, m_clock.now() + k_answer_time); }
    void connect();
    void reopen();
    void set_up_channel();

    /// A fresh channel: what is in flight on the old one will never be confirmed there, and goes out again.
    void resend_unconfirmed();
    void recover(amqp::Failure const& failure);
    /// Throws what ends the run, with the exit status that tells whether messages were confirmed before.
    [[noreturn]] void give_up(base::Error const& error) const;

    /// The broker closed the channel over some message. With one under way that is the culprit; with several, they go
    /// out again one at a time until it shows, past those that stay silent. When several in a row fail alike, they all
    /// will.
    void recover_channel(amqp::Failure const& failure);

    void turn(Source& source);
    std::size_t window() const { return m_probing ? 1 : m_isolating > 0 ? m_isolating : m_options.window; }
    /// Whether the others wait for the answer to what is in flight.
    bool held_up() const
    {
        bool const few_at_once = m_probing || m_isolating > 0;
        return m_window.in_flight() > 0 && (m_fresh_channel_at || (few_at_once && m_window.in_flight() >= window()));
    }

    bool may_send(base::TimePoint now) const;

    /// The source's next message gets its slot. Nothing when there is none, or none may be sent now.
    std::optional<Slot> read(Source& source);
    /// Returns true when it broke off: there may be more that can be sent.
    bool send_what_can_be_sent(Source& source, base::TimePoint now);
    void identify(Pending& pending) const;
    /// Returns false when it cannot be encoded: then it has its fate.
    bool send(Slot slot, base::TimePoint now);
    base::TimePoint next_event(base::TimePoint now) const;
    /// Since when the oldest message in flight could have been confirmed.
    base::TimePoint awaited_since() const;
    base::TimePoint confirm_due() const { return awaited_since() + m_options.confirm_timeout; }
    /// A broker that would refuse a message says so at once, and so it does when it closes the channel over one.
    base::Duration patience() const;
    /// When the others go although what was sent ahead of them has no answer: not before the pause after a nack is
    /// over.
    base::TimePoint probe_due() const;
    void go_past_silent();
    void throw_if_late(base::TimePoint now) const;
    void check_timers(base::TimePoint now) const;
    void report(base::TimePoint now);
    /// Without confirms: returns when the broker has read what was handed to the kernel, which a close in a hurry would
    /// throw away.
    void await_reader();
    void collect_last_confirms();

    /// Everything that has no fate yet ends as unknown; then the connection is closed.
    void finish();
    /// The same for what the source cannot give again.
    void finish_left_over(Source& source);
    /// After a failure already on its way: one more is only told.
    void save_checkpoint_if_possible() const;

    client::Connector& m_connector;
    PublishOptions const m_options;
    PublishObserver const m_observer;
    base::Stop& m_stop;
    base::Clock& m_clock;
    std::string const m_run; ///< makes message ids unique across runs

    Checkpoint* m_checkpoint = nullptr;
    client::Attempt m_at; ///< the connection in use
    bool m_connected_once = false;
    bool m_prepared = false;
    ConfirmWindow m_window;
    std::deque<Slot> m_unsent; ///< to be sent (again), in order
    Ledger m_ledger;
    bool m_ended = false;        ///< nothing more will be read
    bool m_starving = false;     ///< the source had nothing to give yet
    bool m_source_ended = false; ///< because nothing is left
    std::size_t m_isolating = 0; ///< looking for the message that closes the channel: so many go at once; 0: not now
    bool m_probing = false; ///< whether the queue has a leader: the others wait a while for the first one's confirm
    bool m_channel_gone = false; ///< closed by the broker, the connection lives
    int m_closes_in_row = 0;     ///< of the channel, without a message's fate between
    std::string m_last_refusal;
    int m_refused_in_row = 0;
    int m_fruitless = 0; ///< connections lost in a row without progress between
    std::uint64_t m_progress_at_loss = 0;
    std::optional<base::TimePoint> m_fresh_channel_at;
    base::TimePoint m_last_nack{};
    base::TimePoint m_nacked_since{};
    std::optional<base::TimePoint> m_blocked_since;
    std::string m_blocked_reason;
    base::TimePoint m_connected_at{};
    base::TimePoint m_timers_from{};
    base::TimePoint m_sent_at{};      ///< the last message
    base::TimePoint m_oldest_since{}; ///< when the message that is the oldest unconfirmed became that
    base::TimePoint m_leaving_at{};   ///< when the last of a lot to send made way
    base::TimePoint m_last_confirm{};
    std::optional<base::TimePoint> m_lost_at; ///< the connection, with nothing unconfirmed, and nothing sent since
    Pace m_pace{0, {}};
    base::TimePoint m_reported{};
};

} // namespace rmqha::messaging
