#pragma once

// Internal to src/messaging.

#include "amqp/channel.hpp"
#include "amqp/failure.hpp"
#include "base/advice.hpp"
#include "base/stop.hpp"
#include "messaging/consumer.hpp"
#include "messaging/delivery_queue.hpp"
#include "messaging/handler.hpp"
#include "messaging/return_guard.hpp"
#include "messaging/stream_position.hpp"

#include <algorithm>
#include <vector>

namespace rmqha::messaging {

/// One Consumer::run, from the first subscription to the last verdict. consume_run.cpp is the loop that subscribes and
/// waits, consume_fates.cpp what becomes of messages: verdicts, lost connections and channels, the end.
class ConsumeRun final : public amqp::Listener {
public:
    ConsumeRun(client::Connector& connector, ConsumeOptions const& options,
               std::function<void(std::string const&)> note, base::Stop& stop, base::Clock& clock);

    void run(Handler& handler);

    ConsumeSummary const& summary() const noexcept { return m_summary; }
    base::Clock const& clock() const noexcept { return m_clock; }

private:
    /// RabbitMQ 4 may take 53 s to say that the home node of a classic queue is gone (measured).
    static constexpr auto k_answer_time = std::chrono::seconds(15);
    static constexpr std::uint16_t k_access_refused = 403; ///< reply codes of AMQP
    static constexpr std::uint16_t k_precondition_failed = 406;

    void on_delivery(amqp::Delivery&& delivery) override;
    bool wants_encoded_properties() const override { return m_options.encoded_properties; }
    void on_empty() override;
    void on_cancel(std::string const& consumer_tag) override;
    void on_queue(amqp::QueueState const& state) override { m_answer = state; }

    void heed_cancel(Handler const& handler);
    /// Returns whether there was an answer.
    bool heed_answer();
    void look_past_paused(Handler const& handler);
    bool look_past_kept();
    /// The kept messages that call for another channel; 0: no number does.
    std::uint64_t most_kept() const;
    void spread_kept();
    bool look_past_outage();
    bool look_past_loss();
    /// What the connection held goes back to the queue, sooner or later.
    void expect_return(amqp::Failure const& failure, std::uint64_t held);
    bool consumes_alone();
    base::TimePoint answer_by() const { return std::min(m_options.deadline, m_clock.now() + k_answer_time); }
    void throw_if_late() const;

    void connect();
    void subscribe();
    void unsubscribe(base::TimePoint deadline);
    /// With ConsumeOptions::poll. Returns when to do so again, unless an answer comes first.
    base::TimePoint fetch();
    void check_alone(std::uint32_t ours, base::TimePoint deadline);

    std::uint64_t missing() const { return *m_options.count - m_done - m_in_hand; }
    bool wants_more() const { return !m_options.count || missing() > 0; }
    /// Whether what the broker has sent is all that is wanted.
    bool enough_sent() const { return m_options.count && m_arrived.size() >= missing(); }
    std::uint16_t prefetch() const;
    /// Between kept messages each acknowledgement goes by itself. The channel of a quorum queue holds back those beyond
    /// 32 pending ones, and forgets them when it closes (measured with RabbitMQ 3.13). A cancel waits for the queue.
    bool cancels_last() const { return m_options.rereads_kept && m_options.prefetch == 0; }

    /// Returns false when there is nothing more to do.
    bool turn(Handler& handler);
    /// Whether something came from the broker.
    bool wait(Handler const& handler, amqp::Wait wait);
    bool hand_over(Handler& handler);

    void tell_broker(Handler const& handler);
    void acknowledge_unselected();
    void apply_verdicts();
    void apply(Verdict const& verdict);
    void refuse_requeue();

    /// Whether subscribing again will help: to a queue that our own lost connection still has for itself, or that was
    /// taken for a stream.
    bool will_pass(amqp::Failure const& failure);
    void recover(amqp::Failure const& failure, Handler& handler);
    void leave();
    void receive_rest();
    /// These two return whether they succeeded.
    bool nack_rest(base::TimePoint end);
    bool await_queue(base::TimePoint end);
    void await_acknowledgements(bool is_alone, std::uint64_t const& late);
    void take_rest(Handler& handler);
    void tell_loss(std::string_view reason);
    /// `patiently`: what is under way may come to its end, as after an error or when enough has come; else the handler
    /// wants no more.
    void close(Handler& handler, bool patiently);
    void wind_down(Handler& handler, bool patiently);
    void settle(Handler& handler, base::TimePoint end, bool heed_stop);

    client::Connector& m_connector;
    ConsumeOptions m_options;
    std::function<void(std::string const&)> const m_note;
    base::Stop& m_stop;
    base::Clock& m_clock;
    base::Stop const m_unheard; ///< never requested: for what is done after a stop

    client::Attempt m_at; ///< the connection in use
    bool m_connected_once = false;
    bool m_told = false; ///< verdicts were sent over it
    bool m_subscribed = false;
    bool m_declared = false; ///< the temporary queue, on this channel
    bool m_cancelled = false;          ///< by the broker, and nothing was done about it yet
    bool m_channel_gone = false;       ///< closed by the broker, the connection lives
    base::TimePoint m_reopen_at{};     ///< then
    base::TimePoint m_haunted_until{}; ///< the broker may believe in a subscription that was lost
    bool m_haunting_told = false;
    std::uint64_t m_held = 0;           ///< messages of lost connections that have not come again
    base::TimePoint m_return_by{};      ///< then they have, or others have them
    bool m_returns_late = false;        ///< not at once; then there may also be some that never arrived here
    base::TimePoint m_not_idle_until{}; ///< as they are waited for
    bool m_alone = false;               ///< the queue's only consumer, as found on this channel
    std::string m_consumer_tag;
    std::uint64_t m_newest = 0; ///< delivery tag
    std::uint64_t m_passed = 0; ///< the newest when the queue was subscribed to anew on the same channel
    std::uint64_t m_kept = 0;   ///< messages of this subscription that were only looked at
    std::uint64_t m_kept_on_channel = 0; ///< the same of all its subscriptions
    StreamPosition m_position;
    DeliveryQueue m_arrived; ///< not yet given to the handler
    std::size_t m_arrived_bytes = 0;      ///< of their bodies
    std::uint64_t m_in_hand = 0;          ///< messages the handler has, without a verdict
    std::uint64_t m_done = 0;             ///< messages that count
    std::vector<pollfd> m_waits;          ///< the handler's
    std::vector<Verdict> m_verdicts;
    std::vector<std::uint64_t> m_unselected; ///< tags that are still to be acknowledged: see TemporaryQueue::selects()
    base::TimePoint m_subscribed_at{};
    base::TimePoint m_last_message{};                  ///< or subscription
    base::TimePoint m_looked_after{};                  ///< the queue, as nothing came
    std::optional<amqp::QueueState> m_answer;          ///< to that, and nothing was done about it yet
    bool m_counts_consumers = false;                   ///< the queue, as no stream does
    int m_fruitless = 0;                               ///< outages in a row without a message between
    std::optional<base::TimePoint> m_queue_down_since; ///< that is the outage
    bool m_held_too_long_told = false;
    base::Advice m_cancel_hint;   ///< to be told if the queue is still there
    std::uint64_t m_fetching = 0; ///< basic.gets without an answer
    bool m_found_empty = false;   ///< by the last answer
    base::TimePoint m_fetch_at{}; ///< then
    ConsumeSummary m_summary;
};

} // namespace rmqha::messaging
