#include "messaging/consume_run.hpp"

#include "amqp/property_list.hpp"
#include "base/stop.hpp"
#include "messaging/temporary_queue.hpp"
#include "release/features.hpp"

#include <poll.h>

#include <algorithm>
#include <utility>

namespace rmqha::messaging {

namespace {

constexpr std::size_t k_most_held = 64U << 20U;  ///< bytes of messages; beyond it nothing more is read
constexpr std::uint16_t k_most_prefetch = 65535; ///< of the protocol

} // namespace

ConsumeRun::ConsumeRun(client::Connector& connector, ConsumeOptions const& options,
                       std::function<void(std::string const&)> note, base::Stop& stop, base::Clock& clock)
    : m_connector(connector),
      m_options(options),
      m_note(std::move(note)),
      m_stop(stop),
      m_clock(clock),
      m_position(options.offset)
{
}

void ConsumeRun::run(Handler& handler)
{
    auto const started = m_clock.now();
    m_last_message = started;
    try {
        bool more = m_options.count != std::uint64_t{0};
        while (more) {
            try {
                m_stop.throw_if_requested();
                if (!m_at.channel) {
                    connect();
                }
                if (m_channel_gone && m_clock.now() >= m_reopen_at) {
                    m_at.channel->reopen(answer_by());
                    m_channel_gone = false;
                }
                // What has arrived is handed over first: the queue may be gone.
                if (!m_channel_gone && !m_subscribed && m_arrived.empty() && !enough_sent()) {
                    subscribe();
                }
                more = turn(handler);
            } catch (amqp::Failure const& failure) {
                // What was not to be acknowledged will not come again.
                if (!m_options.acknowledges() && !m_arrived.empty() && !hand_over(handler)) {
                    break;
                }
                throw_if_late(); // that no answer came by then is not the node's fault
                recover(failure, handler);
            }
            m_summary.elapsed = m_clock.now() - started;
        }
    } catch (...) {
        close(handler, true);
        m_summary.elapsed = m_clock.now() - started;
        throw;
    }
    bool const enough = m_options.count && m_done >= *m_options.count;
    if (enough) { // a command whose message came again with a new connection, and is done, may be at work still
        leave();
    }
    close(handler, enough);
    m_summary.elapsed = m_clock.now() - started;
}

void ConsumeRun::on_delivery(amqp::Delivery&& delivery)
{
    if (m_options.temporary != nullptr && m_options.temporary->intercepts(delivery)) {
        return;
    }
    if (m_options.temporary != nullptr && !m_options.temporary->selects(delivery)) {
        m_unselected.push_back(delivery.delivery_tag);
        return;
    }
    if (m_options.guard != nullptr) {
        m_options.guard->delivered(delivery);
    }
    m_arrived_bytes += delivery.body.size();
    if (m_options.poll) {
        --m_fetching;
        m_found_empty = false;
    }
    if (m_options.encoded_properties && m_options.offset) { // the place in a stream is a header
        delivery.properties = amqp::decoded(delivery.encoded_properties);
    }
    m_position.arrived(delivery);
    if (delivery.redelivered && m_held > 0 && --m_held == 0 && !m_returns_late) {
        m_not_idle_until = {};
    }
    m_newest = delivery.delivery_tag;
    m_arrived.push_back(std::move(delivery));
}

void ConsumeRun::on_empty()
{
    constexpr auto k_poll_interval = std::chrono::milliseconds(100);
    --m_fetching;
    m_found_empty = true;
    m_fetch_at = m_clock.now() + k_poll_interval;
}

void ConsumeRun::on_cancel(std::string const& /*consumer_tag*/)
{
    m_subscribed = false;
    m_alone = false;
    m_cancelled = true;
    ++m_summary.cancelled;
}

/// What is being handled was the cancelled consumer's. RabbitMQ 4.3 cancels the consumer of a quorum queue that holds a
/// message for too long, and then takes no acknowledgement of it: it comes again, as with the channels that earlier
/// versions close. What is left of a queue that is deleted, or whose node is gone, cannot be acknowledged either.
void ConsumeRun::heed_cancel(Handler const& handler)
{
    if (!std::exchange(m_cancelled, false)) {
        return;
    }
    auto const what = fmt::format("the broker ended the subscription to queue \"{}\"", m_options.queue);
    if (m_options.acknowledges() && handler.busy()) {
        throw amqp::Failure(amqp::FailureKind::cancelled,
                            what + " (deleted, its node is down, or a message was unacknowledged for too long)", 0,
                            "Acknowledge sooner, or raise consumer_timeout on the broker (default: 30 minutes).");
    }
    m_note(what + " (deleted, or its node is down); subscribing again");
}

/// Messages without a consumer: the queue is another of the same name, and the broker did not tell that the
/// subscription went with the old one. While others consume from it this does not show, nor does a message wait.
bool ConsumeRun::heed_answer()
{
    auto const answer = std::exchange(m_answer, std::nullopt);
    if (!answer) {
        return false;
    }
    m_counts_consumers = m_counts_consumers || m_position.in_queue() || answer->consumers > 0;
    if (m_subscribed && m_counts_consumers && answer->consumers == 0 && answer->messages > 0) {
        throw amqp::Failure(
            amqp::FailureKind::cancelled,
            fmt::format("the subscription to queue \"{}\" has ended (the queue was deleted and declared again)",
                        m_options.queue));
    }
    return true;
}

/// Messages that wait to go back take places of the prefetch, and the handler would have too little to do. They do not
/// count for a new subscription. That begins before the old one ends: some queues are deleted with their last consumer.
/// Where very many fail the fault is not theirs: then there is no hurry.
void ConsumeRun::look_past_paused(Handler const& handler)
{
    constexpr std::size_t k_most_paused = 100;
    auto const paused = handler.paused(m_passed);
    if (paused == 0 || !m_subscribed || m_options.exclusive || m_position.in_stream() || enough_sent()) {
        return;
    }
    if (prefetch() < paused + handler.parallel() && handler.paused(0) < k_most_paused) {
        auto const old = m_consumer_tag;
        m_passed = m_newest;
        subscribe();
        m_at.channel->cancel(old, answer_by());
    }
}

/// What is only looked at fills the prefetch too, and the rest of the queue would not be shown. Returns whether there
/// may be such a rest.
bool ConsumeRun::look_past_kept()
{
    bool const full = m_kept == k_most_prefetch;
    if (!m_subscribed || m_options.poll || m_options.prefetch != 0 ||
        (m_kept > 0 && !full && !m_position.in_stream())) {
        return false;
    }
    m_subscribed = false;
    m_at.channel->cancel(m_consumer_tag, answer_by());
    if (!full) { // a stream, which gives what comes from now on, refuses this
        m_at.channel->set_prefetch(0, answer_by());
        m_at.channel->consume(m_options.queue, {}, answer_by());
    }
    return full;
}

std::uint64_t ConsumeRun::most_kept() const
{
    constexpr std::uint64_t k_few = 200;
    constexpr std::uint64_t k_most_channels = 2000;
    return m_options.spreads_kept
               ? std::clamp<std::uint64_t>(m_options.count.value_or(0) / k_most_channels, k_few, k_most_prefetch / 2)
               : 0;
}

/// The next subscription begins after the last delivery of this one, so the order stays. A classic queue keeps it also
/// when the messages go back.
void ConsumeRun::spread_kept()
{
    if (most_kept() == 0 || m_kept < most_kept() || !m_subscribed || enough_sent()) {
        return;
    }
    unsubscribe(answer_by());
    m_kept = 0;
    try {
        m_options.spreads_kept = m_at.channel->open_next(answer_by());
    } catch (amqp::Failure const& failure) {
        if (failure.cause() != amqp::Cause::limit) {
            throw;
        }
        m_options.spreads_kept = false; // a limit of the user or the node, which has cost the connection
        throw amqp::Failure(amqp::FailureKind::lost, failure.what());
    }
}

/// A quorum queue without a leader gives nothing either. It ends no subscription before it has one again (measured),
/// and what it holds comes to the next. Returns whether there may be such messages. A subscription of which nothing
/// came is not followed by another: where every answer is late this would never end.
bool ConsumeRun::look_past_outage()
{
    constexpr auto k_late = std::chrono::seconds(1);
    if (!m_subscribed) {
        return false;
    }
    auto const asked = m_clock.now();
    unsubscribe(answer_by());
    bool const late = m_clock.now() - asked >= k_late;
    return !m_arrived.empty() || (late && m_last_message > m_subscribed_at);
}

void ConsumeRun::connect()
{
    m_at = m_connector.connect(m_options.deadline);
    m_summary.reconnects += std::exchange(m_connected_once, true) ? 1U : 0U;
    m_told = false;
    m_at.channel->listen(this);
    m_subscribed = false;
    if (m_options.temporary != nullptr ||
        (m_at.server && !release::has(m_at.server->version, release::Feature::streams))) {
        m_position.take_for_queue(); // an old broker has no streams, nor an objection to an offset
    }
}

void ConsumeRun::subscribe()
{
    auto const deadline = answer_by();
    if (m_options.temporary != nullptr && !m_declared) {
        m_options.queue = m_options.temporary->declare(*m_at.channel, deadline);
        m_declared = true;
    }
    if (m_options.poll) {
        if (m_options.exclusive) {
            check_alone(0, deadline);
        }
        m_subscribed = true;
        m_subscribed_at = m_last_message = m_clock.now();
        return;
    }
    auto arguments = m_options.arguments;
    if (auto offset = m_position.argument(m_clock.wall())) {
        arguments.push_back({"x-stream-offset", std::move(*offset)});
    }
    // Asked once on a channel: a subscription of ours that we cancelled counts as long as its messages are not back.
    bool const unsure = m_options.exclusive && !m_alone;
    if (unsure && m_clock.now() < m_haunted_until) {
        check_alone(0, deadline); // first: what a subscription in vain is sent may be dropped after some deliveries
    }
    m_at.channel->set_prefetch(prefetch(), deadline);
    m_consumer_tag = m_at.channel->consume(
        m_options.queue,
        {.no_ack = !m_options.acknowledges(), .exclusive = m_options.exclusive, .arguments = arguments}, deadline);
    if (!m_cancel_hint.empty()) {
        m_note(std::exchange(m_cancel_hint, {}).text());
    }
    m_subscribed = true;
    m_kept = 0;
    m_answer.reset();                                 // it was about the last subscription
    m_subscribed_at = m_last_message = m_clock.now(); // before it nothing could come: that was not idleness
    if (unsure) {
        check_alone(1, deadline);
        m_alone = true;
    }
}

/// What was on its way has arrived when this returns.
void ConsumeRun::unsubscribe(base::TimePoint deadline)
{
    if (!m_options.poll) {
        m_at.channel->cancel(m_consumer_tag, deadline);
    } else if (m_fetching > 0) {
        m_at.channel->declare_queue({.name = m_options.queue, .passive = true}, deadline);
    }
    m_subscribed = false;
}

base::TimePoint ConsumeRun::fetch()
{
    constexpr std::uint64_t k_most_at_once = 100;
    if (!m_options.poll || !m_subscribed) {
        return base::k_never;
    }
    if (m_found_empty && m_clock.now() < m_fetch_at) {
        return m_fetch_at;
    }
    auto const may_ask = [&] {
        auto const coming = m_fetching + m_arrived.size();
        return m_fetching < (m_found_empty ? 1 : k_most_at_once) && (!m_options.count || coming < missing()) &&
               (m_options.prefetch == 0 || coming + m_in_hand < m_options.prefetch);
    };
    for (; may_ask(); ++m_fetching) {
        m_at.channel->get(m_options.queue);
    }
    return base::k_never;
}

/// Throws when the queue has more consumers than `ours`, and has the broker take back what it has sent to those.
/// Quorum queues and streams let an exclusive consumer in beside others. The broker gives a quorum queue's leader 250
/// ms to tell how many there are, then says none: it is asked again. Of a stream it always says so, but at once; over a
/// slow link that cannot be told apart.
void ConsumeRun::check_alone(std::uint32_t ours, base::TimePoint deadline)
{
    constexpr auto k_given_up = std::chrono::milliseconds(250);
    std::uint32_t consumers = 0;
    bool given_up = true;
    for (int times = 0; times < 3 && consumers == 0 && given_up; ++times) {
        auto const asked = m_clock.now();
        consumers = m_at.channel->declare_queue({.name = m_options.queue, .passive = true}, deadline).consumers;
        given_up = m_clock.now() - asked >= k_given_up;
    }
    if (consumers > ours) {
        m_at.channel->reopen(deadline);
        auto const others = consumers - ours;
        throw amqp::Failure(amqp::FailureKind::channel_closed,
                            fmt::format("queue \"{}\": no exclusive access, as it has {} other {}", m_options.queue,
                                        others, others == 1 ? "consumer" : "consumers"),
                            k_access_refused, "Stop the other consumers, or omit --exclusive.");
    }
}

/// Never ask for more than is still wanted: the surplus would only be put back, marked as redelivered. Nor for all by a
/// 0, which a quorum queue takes for 2,000 (measured).
std::uint16_t ConsumeRun::prefetch() const
{
    std::uint64_t const most = most_kept() > 0           ? 2 * most_kept()
                               : m_options.prefetch == 0 ? k_most_prefetch
                                                         : m_options.prefetch;
    auto const wanted = m_options.count ? missing() - m_arrived.size() : most;
    return static_cast<std::uint16_t>(std::clamp<std::uint64_t>(wanted, 1, most));
}

void ConsumeRun::throw_if_late() const
{
    if (m_clock.now() >= m_options.deadline) {
        throw base::Error(base::ExitCode::timeout,
                          fmt::format("the deadline passed after {} messages", m_summary.received),
                          "Allow more time with --deadline, or end earlier with --count or --idle-timeout.");
    }
}

bool ConsumeRun::turn(Handler& handler)
{
    auto const now = m_clock.now();
    throw_if_late();
    acknowledge_unselected();
    bool const may_idle = m_options.idle_timeout && !handler.busy() && !m_channel_gone;
    auto const idle_until =
        may_idle ? std::max(m_last_message + *m_options.idle_timeout, m_not_idle_until) : base::k_never;
    bool const ended = now >= idle_until;
    bool const waits = !ended && (m_arrived.empty() || !wants_more()); // some come together with the consume-ok
    auto const reopen_at = m_channel_gone ? m_reopen_at : base::k_never;
    bool const still = m_subscribed && !m_options.poll && !handler.busy();
    auto const look_at = still ? std::max(m_last_message, m_looked_after) + m_options.look_after : base::k_never;
    auto const event = std::min({idle_until, m_options.deadline, handler.wake_at(), reopen_at, look_at, fetch()});
    bool const given = wait(handler, {.deadline = waits ? event : now, .linger = m_options.linger});
    if (m_options.guard != nullptr) {
        m_options.guard->secure();
        m_options.guard->require_secure();
    }
    heed_cancel(handler);
    bool const coming = !heed_answer() && given && !m_found_empty; // if only a part of a message
    if (coming || !m_arrived.empty() || handler.busy()) {
        m_last_message = m_clock.now();
    } else if (ended) {
        return look_past_loss() || look_past_kept() || look_past_outage();
    } else if (m_subscribed && m_clock.now() >= look_at) {
        m_at.channel->ask_for_queue(m_options.queue);
        m_looked_after = m_clock.now();
    }
    bool const more = hand_over(handler);
    look_past_paused(handler);
    if (more && m_kept == k_most_prefetch) {
        look_past_kept();
    } else if (more) {
        spread_kept();
    }
    return more;
}

bool ConsumeRun::wait(Handler const& handler, amqp::Wait wait)
{
    m_waits.clear();
    handler.add_waits(m_waits);
    if (!m_at.channel && m_waits.empty()) {
        m_clock.sleep_until(wait.deadline, wait.heed_stop ? m_stop : m_unheard);
        return false;
    }
    if (!m_at.channel) {
        m_waits.push_back({.fd = wait.heed_stop ? m_stop.fd() : -1, .events = POLLIN, .revents = 0});
        ::poll(m_waits.data(), m_waits.size(), base::poll_timeout(wait.deadline, m_clock.now()));
        m_waits.pop_back();
        if (wait.heed_stop) {
            m_stop.throw_if_requested();
        }
        return false;
    }
    wait.also = m_waits;
    wait.receive = handler.held() + m_arrived_bytes < k_most_held;
    return m_at.channel->pump(wait);
}

bool ConsumeRun::hand_over(Handler& handler)
{
    if (m_position.misplaced()) {
        throw base::Error(base::ExitCode::usage, fmt::format("--offset: queue \"{}\" is not a stream", m_options.queue),
                          "Omit --offset: other queues always deliver their oldest message first.");
    }
    for (; !m_arrived.empty() && wants_more(); m_arrived.pop_front()) {
        m_summary.redelivered += m_arrived.front().redelivered ? 1U : 0U;
        m_arrived_bytes -= m_arrived.front().body.size();
        ++m_in_hand;
        handler.take(std::move(m_arrived.front()));
    }
    bool const more = handler.advance(m_waits, m_verdicts);
    m_waits.clear();
    tell_broker(handler);
    return more && (!m_options.count || m_done < *m_options.count);
}

} // namespace rmqha::messaging
