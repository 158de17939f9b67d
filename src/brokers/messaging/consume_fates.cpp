#include "base/advice.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "messaging/consume_run.hpp"
#include "messaging/last_words.hpp"
#include "release/features.hpp"

#include <algorithm>
#include <exception>
#include <utility>

namespace rmqha::messaging {

namespace {

constexpr base::milliseconds k_farewell = std::chrono::seconds(3);
constexpr auto k_silent = std::chrono::seconds(2);  ///< then it is told what is waited for
constexpr auto k_grace = std::chrono::seconds(5);   ///< for what the handler is at in the end
constexpr auto k_force = std::chrono::seconds(1);   ///< and then
constexpr auto k_missed = std::chrono::minutes(2);  ///< until a broker misses the heartbeats of a lost connection
constexpr auto k_lasting = std::chrono::minutes(1); ///< a subscription that held so long was a good one, even if idle

/// A node that let us in and then does not answer waits for the queue.
base::Advice hint_of(amqp::Failure const& failure)
{
    return failure.kind() == amqp::FailureKind::timed_out
               ? "The queue may have no leader or no majority of its members. Check: " +
                     base::command("rmqha queue status")
               : failure.hint();
}

/// Whether its quorum queues wait for no node that is gone. A broker that does not tell its version is a new one.
bool gives_back_at_once(std::string_view version)
{
    return !release::has(version, release::Feature::disconnected_consumer_grace);
}

} // namespace

void ConsumeRun::tell_broker(Handler const& handler)
{
    if (m_verdicts.empty()) {
        return;
    }
    m_fruitless = 0;
    auto const goes_back = [](Verdict const& verdict) { return verdict.outcome == Outcome::requeue; };
    // Before the first acknowledgement, to which the broker would answer with another message. What goes back is wanted
    // again, and some queues are deleted with their last consumer.
    if (m_subscribed && m_options.acknowledges() && enough_sent() && handler.paused(0) == 0 && !cancels_last() &&
        std::ranges::none_of(m_verdicts, goes_back)) {
        unsubscribe(answer_by());
    }
    apply_verdicts();
}

/// Before any verdict, which may cover their tags: the broker refuses a second acknowledgement.
void ConsumeRun::acknowledge_unselected()
{
    for (auto const tag : std::exchange(m_unselected, {})) {
        if (m_at.channel && m_options.acknowledges()) {
            m_at.channel->ack(tag, false);
        }
    }
}

void ConsumeRun::apply_verdicts()
{
    acknowledge_unselected();
    auto const verdicts = std::exchange(m_verdicts, {}); // one that cannot be applied is not tried again
    if (m_at.channel || !m_options.acknowledges()) {
        std::ranges::for_each(verdicts, [this](Verdict const& verdict) { apply(verdict); });
    }
}

void ConsumeRun::apply(Verdict const& verdict)
{
    bool const several = verdict.messages > 1;
    bool const requeue = verdict.outcome == Outcome::requeue;
    if (requeue && m_position.in_stream()) {
        refuse_requeue();
    }
    m_in_hand -= verdict.messages;
    m_summary.received += verdict.messages;
    m_done += requeue ? 0 : verdict.messages;
    if (verdict.outcome == Outcome::keep) {
        m_kept += verdict.messages;
        m_kept_on_channel += verdict.messages;
        return;
    }
    if (!m_options.acknowledges()) {
        return;
    }
    m_told = true;
    m_position.settled(verdict.tag, several);
    if (m_options.guard != nullptr && !requeue) {
        m_options.guard->acknowledged(verdict.tag, several);
    }
    if (verdict.outcome == Outcome::acknowledge) {
        m_at.channel->ack(verdict.tag, several);
        m_summary.acknowledged += verdict.messages;
        return;
    }
    m_at.channel->reject(verdict.tag, several, requeue);
    (requeue ? m_summary.requeued : m_summary.rejected) += verdict.messages;
}

/// A stream would pass over the message. Whether this is one or a queue whose messages say so, a second subscription
/// with an offset tells: a queue refuses it, and recover() goes on from there.
void ConsumeRun::refuse_requeue()
{
    if (!m_options.offset) {
        auto const now = m_clock.wall();
        m_at.channel->consume(m_options.queue, {.arguments = {{"x-stream-offset", m_position.argument(now).value()}}},
                              answer_by());
    }
    throw base::Error(
        base::ExitCode::usage,
        fmt::format("queue \"{}\" is a stream, and a stream cannot requeue messages", m_options.queue),
        "Use --on-failure stop and continue later with --offset, or use --on-failure reject to skip the message.");
}

bool ConsumeRun::will_pass(amqp::Failure const& failure)
{
    if (failure.kind() != amqp::FailureKind::channel_closed) {
        return false;
    }
    if (m_options.exclusive && failure.reply_code() == k_access_refused && m_clock.now() < m_haunted_until) {
        if (!std::exchange(m_haunting_told, true)) {
            m_note(fmt::format("{} (the lost connection may still hold the queue); trying again", failure.what()));
        }
        m_reopen_at = m_clock.now() + m_options.retry_delay;
        return true;
    }
    // Its messages came from a stream, or none had come yet.
    bool const no_stream = std::string_view(failure.what()).find("'x-stream-offset'") != std::string_view::npos;
    if (!m_options.offset && !m_position.in_queue() && no_stream) {
        m_position.take_for_queue();
        m_reopen_at = m_clock.now();
        return true;
    }
    return false;
}

void ConsumeRun::recover(amqp::Failure const& failure, Handler& handler)
{
    if (m_options.guard != nullptr) {
        m_options.guard->secure();
        m_options.guard->returned(false);
    }
    auto const to_reread = m_options.rereads_kept ? std::exchange(m_kept_on_channel, 0) : 0;
    m_done -= to_reread;
    auto const held = m_arrived.size() + m_in_hand + to_reread;
    handler.forget(); // the tags died with the channel: the messages will come again
    m_position.forget();
    m_arrived.clear();
    m_arrived_bytes = 0;
    m_newest = 0;
    m_passed = 0;
    m_alone = false;
    m_declared = false;
    m_in_hand = 0;
    m_fetching = 0;
    m_verdicts.clear();
    m_unselected.clear();
    bool const was_subscribed = std::exchange(m_subscribed, false);
    if (was_subscribed && !m_counts_consumers) { // a stream counts none
        m_position.note_lost_subscription();
    }
    m_cancelled = false;
    if (will_pass(failure)) {
        m_channel_gone = true;
        return;
    }
    // A message that was held for too long once will be so again.
    bool const held_too_long =
        failure.kind() == amqp::FailureKind::cancelled || failure.reply_code() == k_precondition_failed;
    bool const lasting = was_subscribed && !held_too_long && m_clock.now() - m_subscribed_at >= k_lasting;
    m_fruitless = lasting ? 1 : m_fruitless + 1;
    bool const connected =
        failure.kind() == amqp::FailureKind::channel_closed || failure.kind() == amqp::FailureKind::cancelled;
    bool const queue_down = connected && !held_too_long && failure.retry() == amqp::Retry::wait;
    bool const known_down = queue_down && m_queue_down_since && !lasting;
    m_queue_down_since = known_down ? m_queue_down_since : queue_down ? std::optional(m_clock.now()) : std::nullopt;
    bool const patient = known_down && m_clock.now() - *m_queue_down_since < m_options.queue_patience;
    bool const too_often =
        m_options.connection_attempts != 0 && m_fruitless > m_options.connection_attempts && !patient;
    if (!connected) {
        m_haunted_until = was_subscribed ? m_clock.now() + k_missed : m_haunted_until;
        m_haunting_told = false;
        if (was_subscribed && m_options.temporary == nullptr) {
            expect_return(failure, held);
        }
        m_at.channel.reset();
        if (failure.retry() != amqp::Retry::never) {
            m_connector.lost(m_at.node, failure);
        }
    }
    if (failure.retry() == amqp::Retry::never || too_often) {
        leave(); // what it held goes back now, not only when the handler is done
        throw base::Error(failure.code(),
                          connected ? failure.what() : fmt::format("{}: {}", config::label(m_at.node), failure.what()),
                          hint_of(failure));
    }
    if (connected && failure.retry() == amqp::Retry::wait) {
        if (!known_down) {
            m_note(fmt::format("{}; trying again", failure.what()));
        }
        if (held_too_long && !failure.hint().empty() && !std::exchange(m_held_too_long_told, true)) {
            m_cancel_hint = failure.hint(); // a queue that was deleted ends its subscriptions in the same way
        }
        m_channel_gone = true;
        m_reopen_at = m_clock.now() + m_options.retry_delay;
        return;
    }
    if (connected) {
        m_connector.leave(m_at.node, failure);
        leave();
    }
    m_channel_gone = false;
    if (m_fruitless > 1) {
        m_clock.sleep_until(m_clock.now() + m_options.retry_delay, m_stop);
    }
}

void ConsumeRun::expect_return(amqp::Failure const& failure, std::uint64_t held)
{
    if (!m_options.acknowledges() || m_position.in_stream()) {
        return;
    }
    bool const silent =
        failure.kind() == amqp::FailureKind::heartbeat || failure.kind() == amqp::FailureKind::timed_out;
    m_held += held;
    m_returns_late = m_returns_late || silent || !m_at.server || !gives_back_at_once(m_at.server->version);
    m_return_by = m_clock.now() + m_options.return_time;
    m_not_idle_until = {};
}

/// A queue is not empty while the broker keeps what it had sent over a lost connection. Returns whether that may be so.
bool ConsumeRun::look_past_loss()
{
    m_summary.missing = 0;
    bool const waits = m_clock.now() < m_return_by && m_subscribed;
    if (waits && (m_returns_late || (m_held > 0 && consumes_alone()))) {
        m_not_idle_until = m_return_by;
        m_note(fmt::format("waiting up to {} for messages in flight on the lost connection",
                           base::format_duration(m_return_by - m_clock.now())));
        return true;
    }
    if (m_held > 0 && consumes_alone()) {
        m_summary.missing = m_held;
    }
    return false;
}

bool ConsumeRun::consumes_alone()
{
    return m_subscribed &&
           m_at.channel->declare_queue({.name = m_options.queue, .passive = true}, answer_by()).consumers <= 1;
}

/// What came without waiting for acknowledgements is nowhere but here: it is handed over, and its output written out.
void ConsumeRun::take_rest(Handler& handler)
{
    if (m_options.acknowledges()) {
        return;
    }
    if (m_at.channel && std::exchange(m_subscribed, false)) {
        m_at.channel->heed(m_unheard);
        try {
            m_at.channel->cancel(m_consumer_tag, last_words_by(m_clock.now(), k_farewell, m_options.deadline));
        } catch (amqp::Failure const&) { // then more may be lost, but not what is here
            m_at.channel.reset();
        }
    }
    try {
        hand_over(handler);
        settle(handler, last_words_by(m_clock.now(), k_farewell, m_options.deadline), false);
    } catch (std::exception const& error) {
        tell_loss(error.what());
    } catch (base::Interrupted const&) {
    }
}

/// Why it ends is told by whoever ends it; that the broker has forgotten what is not written, by nobody else.
void ConsumeRun::tell_loss(std::string_view reason)
{
    if (!m_options.acknowledges()) {
        m_note(fmt::format("the last messages were lost: {}", reason));
    }
}

void ConsumeRun::close(Handler& handler, bool patiently)
{
    take_rest(handler);
    wind_down(handler, patiently);
    if (m_stop.requested() && handler.held() > 0) { // without a stop, whoever has the output still writes it out
        tell_loss("the output was too slow");
    }
    if (m_kept == 0) { // a stream is never only looked at
        m_summary.next_offset = m_position.next();
    }
    leave();
}

/// Sends the last acknowledgement first; what has none goes back.
void ConsumeRun::leave()
{
    auto* const guard = m_options.guard;
    if (guard != nullptr) {
        receive_rest();
        guard->secure();
    }
    bool nacked = false;
    if (m_at.channel) {
        if (m_options.nack_rest && m_newest > 0 && !m_channel_gone) {
            nacked = nack_rest(last_words_by(m_clock.now(), k_farewell, m_options.deadline));
        }
        if (m_told) {
            nacked = await_queue(last_words_by(m_clock.now(), k_farewell, m_options.deadline)) && nacked;
        }
        m_at.channel->close(last_words_by(m_clock.now(), k_farewell, m_options.deadline));
        m_at.channel.reset();
    }
    if (guard != nullptr) {
        guard->returned(nacked);
    }
}

/// Shows the guard what the queue has sent ahead. After a cancel the broker would give that back unseen.
void ConsumeRun::receive_rest()
{
    constexpr auto k_quiet = std::chrono::milliseconds(250);
    constexpr auto k_longest = std::chrono::seconds(30);
    if (!m_at.channel || !m_subscribed || !m_options.guard->awaits_rest()) {
        return;
    }
    m_at.channel->heed(m_unheard);
    try {
        auto const end = m_clock.now() + k_longest;
        bool const has_all = !m_told && m_options.count && m_newest >= *m_options.count;
        for (auto quiet_at = m_clock.now() + k_quiet; !has_all && m_clock.now() < std::min(quiet_at, end);) {
            m_arrived.clear();
            quiet_at = m_at.channel->pump({.deadline = quiet_at}) ? m_clock.now() + k_quiet : quiet_at;
        }
        unsubscribe(last_words_by(m_clock.now(), k_farewell, m_options.deadline));
    } catch (base::Error const&) { // nothing more can be seen
        m_options.guard->secure();
        m_at.channel.reset();
    }
}

/// A quorum queue of RabbitMQ 4.3 does not count that as a failed delivery, as it does the end of a channel.
bool ConsumeRun::nack_rest(base::TimePoint end)
{
    m_at.channel->heed(m_unheard);
    try {
        if (m_subscribed) {
            unsubscribe(end);
        }
        m_at.channel->reject(0, true, true); // all that is unacknowledged
        m_told = true;
        return true;
    } catch (std::exception const&) { // they go back with the channel
        return false;
    }
}

/// Until the queue has heard the last acknowledgement. One that is on its way to another node when the connection ends
/// may be overtaken by that, and its messages come again (measured with RabbitMQ 4.0). For a quorum queue, this
/// question goes the same way, and needs no more than the permission to read.
bool ConsumeRun::await_queue(base::TimePoint end)
{
    struct LateDeliveries final : amqp::Listener {
        std::uint64_t count = 0;
        void on_delivery(amqp::Delivery&& /*delivery*/) override { ++count; }
    } late;
    m_at.channel->listen(&late);
    m_at.channel->heed(m_unheard);
    bool has_answered = false;
    try {
        if (m_subscribed && cancels_last()) {
            unsubscribe(end);
        }
        auto const state = m_at.channel->declare_queue({.name = m_options.queue, .passive = true}, end);
        has_answered = true;
        await_acknowledgements(state.consumers <= (m_subscribed && !m_options.poll ? 1U : 0U), late.count);
    } catch (std::exception const&) { // the queue may be gone; it ends all the same
    }
    m_at.channel->listen(nullptr);
    return has_answered;
}

/// A classic queue on another node gets acknowledgements through a delegate process. Every request that has an answer,
/// and the end of the channel, go straight to the queue and can overtake them (delegate.erl of RabbitMQ 3.13 and 4.2).
/// So only the number of unacknowledged messages shows that they have arrived, and only while nobody else holds any.
/// `late`: deliveries since the listener was changed; it grows meanwhile.
void ConsumeRun::await_acknowledgements(bool is_alone, std::uint64_t const& late)
{
    using namespace std::chrono_literals;
    auto const settled = m_summary.acknowledged + m_summary.rejected;
    if (!m_options.count_unacknowledged || settled == 0) {
        return;
    }
    auto const end = last_words_by(m_clock.now(), is_alone ? 5s : 500ms, m_options.deadline);
    while (auto const all = m_options.count_unacknowledged()) {
        auto const held = m_kept_on_channel + m_arrived.size() + m_in_hand + late;
        if (*all <= held) {
            return;
        }
        if (m_subscribed) { // the queue may be sending more
            unsubscribe(last_words_by(m_clock.now(), k_farewell, m_options.deadline));
        } else if (m_clock.now() < end) {
            m_clock.sleep_until(m_clock.now() + 50ms, m_unheard);
        } else {
            m_summary.unsettled = is_alone ? std::min(*all - held, settled) : 0;
            return;
        }
    }
}

void ConsumeRun::wind_down(Handler& handler, bool patiently)
{
    if (patiently && !m_stop.requested() && m_clock.now() < m_options.deadline) {
        handler.wind_down(m_options.deadline);
        settle(handler, std::min(m_options.deadline, m_clock.now() + k_silent), true);
        if (handler.busy() && !m_stop.requested()) {
            m_note("stopped receiving; finishing the messages in progress");
            settle(handler, m_options.deadline, true);
        }
    }
    auto const force = m_clock.now() + k_grace;
    handler.wind_down(force);
    settle(handler, force + k_force, false);
}

/// Waits until the handler is done with what it has, at most until `end`. Throws nothing: the reason to end is told by
/// whoever ends it, and what has no verdict yet goes back to the queue.
void ConsumeRun::settle(Handler& handler, base::TimePoint end, bool heed_stop)
{
    try {
        for (apply_verdicts(); handler.busy() && m_clock.now() < end; apply_verdicts()) {
            try {
                wait(handler, {.deadline = std::min(handler.wake_at(), end), .heed_stop = heed_stop});
            } catch (amqp::Failure const&) { // what the handler is at comes to its end all the same
                m_at.channel.reset();
                handler.forget();
            }
            handler.advance(m_waits, m_verdicts);
        }
    } catch (std::exception const& error) {
        tell_loss(error.what());
    } catch (base::Interrupted const&) {
    }
}

} // namespace rmqha::messaging
