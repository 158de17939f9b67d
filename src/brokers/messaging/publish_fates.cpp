#include "amqp/property_list.hpp"
#include "base/units.hpp"
#include "messaging/last_words.hpp"
#include "messaging/publish_run.hpp"

#include <algorithm>
#include <utility>

namespace rmqha::messaging {

namespace {

/// RabbitMQ 3.10 keeps nacking on a channel whose first publish met a quorum queue within 0.2 s of its leader's death,
/// until that node is back, and takes 1 to 4 ms for each; a channel made once there is a new leader is served
/// (measured; other versions are not harmed). That takes 0.1 to 0.6 s, on a busy machine longer: every pause until then
/// is time lost, and so is every message but the first.
constexpr auto k_election = std::chrono::seconds(3);
constexpr base::Duration k_usual_election = std::chrono::milliseconds(600);
constexpr base::Duration k_pause_in_election = std::chrono::milliseconds(25);
constexpr base::Duration k_longest_publish_pause = std::chrono::milliseconds(500);
constexpr auto k_calm = std::chrono::seconds(10); ///< without a nack: the next one is another story
constexpr base::milliseconds k_publish_farewell = std::chrono::seconds(3);
constexpr auto k_nacked = "rejected by the broker (basic.nack): its queue is full or has no leader";
constexpr auto k_lasting_publish =
    std::chrono::minutes(1); ///< a connection that held so long was a good one, even if idle

/// Until a message is sent again, when nacks have lasted so long. Of several queues that it goes to, those that do not
/// refuse it get a copy each time: what takes longer than an election is asked less and less often.
base::Duration pause_after_nack(base::Duration lasted)
{
    return lasted < k_usual_election ? k_pause_in_election : std::min(lasted / 4, k_longest_publish_pause);
}

std::string why(amqp::Returned const& returned)
{
    auto const code = fmt::format("{} {}", returned.reply_code, returned.reply_text);
    if (!returned.exchange.empty() &&
        std::ranges::count(returned.properties.headers, "x-delay", &amqp::Field::name) > 0) {
        return fmt::format(
            "exchange \"{}\" returned it ({}). An x-delayed-message exchange does that although it keeps "
            "the message: do not send it again, and use --no-mandatory",
            returned.exchange, code);
    }
    return returned.exchange.empty() ? fmt::format("no such queue: \"{}\" ({})", returned.routing_key, code)
                                     : fmt::format("exchange \"{}\" routes the key \"{}\" to no queue ({})",
                                                   returned.exchange, returned.routing_key, code);
}

} // namespace

void PublishRun::on_confirm(amqp::Confirm const& confirm)
{
    auto const now = m_clock.now();
    if (confirm.positive) {
        end_silence(now);
        m_last_confirm = now;
    }
    m_probing = false;
    auto const oldest = m_window.oldest_tag();
    m_window.confirm(confirm.tag, confirm.multiple, [&](Slot slot) { resolve(slot, confirm.positive, now); });
    if (m_window.oldest_tag() != oldest) {
        m_oldest_since = now;
    }
}

void PublishRun::end_silence(base::TimePoint now)
{
    m_ledger.longest_silence = std::max(m_ledger.longest_silence, now - m_last_confirm);
    if (now - m_last_confirm >= k_noted_silence && m_observer.silence) {
        m_observer.silence(m_last_confirm, now);
    }
}

void PublishRun::on_return(amqp::Returned&& returned)
{
    // A return carries no tag; it comes before its message's confirm. Equal messages are interchangeable.
    auto const properties_of = [](Message const& sent) {
        return sent.encoded_properties.empty() ? sent.properties : amqp::decoded(sent.encoded_properties);
    };
    auto const similar = [&](Pending const& pending) {
        auto const& sent = pending.message;
        return sent.routing_key == returned.routing_key && sent.exchange == returned.exchange &&
               sent.body == returned.body &&
               (!sent.encoded_properties.empty() || sent.properties.message_id == returned.properties.message_id);
    };
    auto const without_bcc = [](amqp::Properties properties) { // the broker takes it away
        std::erase_if(properties.headers, [](amqp::Field const& field) { return field.name == "BCC"; });
        return properties;
    };
    auto const came_back = without_bcc(returned.properties);
    auto slot = m_window.find([&](Pending const& pending) {
        return similar(pending) && without_bcc(properties_of(pending.message)) == came_back;
    });
    if (!slot) { // it may also add headers
        slot = m_window.find(similar);
    }
    if (slot) {
        m_window.at(*slot).returned = why(returned);
    }
}

void PublishRun::on_blocked(std::string const& reason)
{
    m_blocked_reason = reason;
    m_blocked_since = m_clock.now();
    if (m_observer.blocked) {
        m_observer.blocked(true);
    }
    note(fmt::format("the broker blocks publishers ({}); waiting up to {}", reason,
                     base::format_duration(m_options.blocked_timeout)));
}

void PublishRun::on_unblocked()
{
    if (m_blocked_since) {
        auto const now = m_clock.now();
        m_timers_from = now; // the messages under way have only now a chance to be confirmed
        note(fmt::format("no longer blocked after {}", base::format_duration(now - *m_blocked_since)));
        end_block();
        if (m_observer.blocked) {
            m_observer.blocked(false);
        }
    }
}

void PublishRun::end_block()
{
    if (m_blocked_since) {
        m_ledger.blocked += m_clock.now() - *m_blocked_since;
        m_blocked_since.reset();
    }
}

void PublishRun::resolve(Slot slot, bool positive, base::TimePoint now)
{
    auto& pending = m_window.at(slot);
    if (positive) {
        settle(slot, pending.returned ? Fate::returned : Fate::confirmed, pending.returned.value_or(""));
        return;
    }
    pending.first_nack = pending.first_nack.value_or(now);
    // Neither a block nor an outage counts: meanwhile it could not be tried.
    if (now - std::max(*pending.first_nack, m_timers_from) >= m_options.nack_timeout) {
        settle(slot, Fate::nacked, k_nacked);
        return;
    }
    pending.nacked = true;
    m_unsent.push_back(slot);
    m_nacked_since = now - m_last_nack >= k_calm ? now : m_nacked_since;
    m_last_nack = now;
    m_probing = now - m_nacked_since < k_election;
    m_fresh_channel_at = now + pause_after_nack(now - m_nacked_since);
}

void PublishRun::settle(Slot slot, Fate fate, std::string const& reason)
{
    auto& count = fate == Fate::confirmed  ? m_ledger.confirmed
                  : fate == Fate::nacked   ? m_ledger.nacked
                  : fate == Fate::returned ? m_ledger.returned
                  : fate == Fate::refused  ? m_ledger.refused
                                           : m_ledger.unknown;
    ++count;
    m_ledger.not_sent += fate == Fate::unknown && reason == k_not_sent ? 1U : 0U;
    m_closes_in_row = 0;
    if (fate == Fate::confirmed) {
        m_refused_in_row = 0;
    } else {
        if (m_ledger.first_failure.empty()) {
            m_ledger.first_failure = reason;
        }
        if (m_observer.failed) {
            m_observer.failed(m_window.at(slot).message, fate, reason);
        }
    }
    if (m_checkpoint != nullptr) {
        m_checkpoint->settled(m_window.at(slot).sequence, fate == Fate::confirmed);
    }
    if (m_observer.settled) {
        m_observer.settled(m_window.at(slot).sequence, fate, reason);
    }
    m_window.release(slot);
}

void PublishRun::refuse(Slot slot, base::ExitCode code, std::string const& reason)
{
    m_ledger.refusal = m_ledger.refused == 0 ? code : m_ledger.refusal;
    m_ledger.alike += code == m_ledger.refusal ? 1U : 0U;
    settle(slot, Fate::refused, reason);
}

void PublishRun::resend_unconfirmed()
{
    m_fresh_channel_at.reset();
    auto const again = m_window.restart();
    m_unsent.insert(m_unsent.end(), again.begin(), again.end());
    std::ranges::sort(m_unsent, {}, [&](Slot slot) { return m_window.at(slot).sequence; });
    for (auto const slot : again) {
        m_window.at(slot).returned.reset();
    }
}

void PublishRun::recover(amqp::Failure const& failure)
{
    if (failure.kind() == amqp::FailureKind::channel_closed) {
        recover_channel(failure);
        return;
    }
    m_connector.lost(m_at.node, failure);
    m_at.channel.reset();
    m_channel_gone = false;
    end_block();
    ++m_ledger.losses;
    m_probing = true;
    if (m_window.in_flight() == 0 && (!m_lost_at || m_connected_at > *m_lost_at)) {
        m_lost_at = m_clock.now();
    }
    resend_unconfirmed();
    auto const progress = m_ledger.read - m_window.used(); // messages with a fate
    bool const fruitful =
        progress > std::exchange(m_progress_at_loss, progress) || m_clock.now() - m_connected_at >= k_lasting_publish;
    m_fruitless = fruitful ? 1 : m_fruitless + 1;
    bool const too_often = m_options.connection_attempts != 0 && m_fruitless > m_options.connection_attempts;
    if (failure.retry() == amqp::Retry::never || too_often) {
        give_up({failure.code(), fmt::format("{}: {}", config::label(m_at.node), failure.what()), failure.hint()});
    }
    if (m_fruitless > 1) {
        m_clock.sleep_until(m_clock.now() + m_options.retry_delay, m_stop);
    }
}

void PublishRun::give_up(base::Error const& error) const
{
    bool const tells_of_none = error.code() == base::ExitCode::denied || error.code() == base::ExitCode::data;
    throw base::Error(tells_of_none && m_ledger.confirmed > 0 ? base::ExitCode::partial : error.code(), error.what(),
                      error.hint());
}

void PublishRun::recover_channel(amqp::Failure const& failure)
{
    int const most_alike = m_ledger.confirmed == 0 ? 3 : 100; // where others are taken, it may be some messages' fault
    if (!m_options.confirms && failure.retry() == amqp::Retry::never) {
        throw base::Error(failure.code(), failure.what(), failure.hint());
    }
    if (failure.retry() == amqp::Retry::never && m_window.in_flight() == 1) {
        auto const culprit = m_window.restart().front();
        refuse(culprit, failure.code(), failure.what());
        m_refused_in_row = failure.what() == m_last_refusal ? m_refused_in_row + 1 : 1;
        m_last_refusal = failure.what();
        if (m_options.one_target && m_refused_in_row >= most_alike) {
            give_up(failure);
        }
    } else {
        resend_unconfirmed();
        if (m_isolating > 0) { // what others had gone past is not the culprit
            auto const since = m_sent_at - patience();
            std::ranges::stable_partition(m_unsent, [&](Slot slot) { return m_window.at(slot).sent_at > since; });
        }
        m_isolating = 1;
        if (failure.retry() != amqp::Retry::never) {
            note(fmt::format("{}; trying again", failure.what()));
            m_clock.sleep_until(m_clock.now() + m_options.retry_delay, m_stop);
        }
    }
    constexpr int k_most_closes = 10; // two suffice to find a culprit; more without a fate lead nowhere
    if (++m_closes_in_row > k_most_closes) {
        give_up(failure);
    }
    m_channel_gone = true;
}

void PublishRun::await_reader()
{
    if (m_options.confirms || !m_at.channel) {
        return;
    }
    for (;;) {
        try { // a question that is answered once all before it has been read
            m_at.channel->set_prefetch(1, std::min(m_options.deadline, m_clock.now() + m_options.confirm_timeout));
            return;
        } catch (amqp::Failure const& failure) {
            if (failure.kind() != amqp::FailureKind::timed_out || !m_blocked_since) {
                throw_if_late(m_clock.now());
                throw base::Error(
                    failure.code(),
                    fmt::format("{} may not have received every message: {}", config::label(m_at.node), failure.what()),
                    "Remove --no-confirm to have lost messages sent again.");
            }
        }
        while (m_blocked_since) { // it reads on afterwards
            m_at.channel->pump({.deadline = next_event(m_clock.now())});
            check_timers(m_clock.now());
        }
    }
}

void PublishRun::collect_last_confirms()
{
    bool const hurried = m_stop.requested(); // else the input is at fault, or the time
    auto const deadline =
        last_words_by(m_clock.now(), hurried ? k_publish_farewell : m_options.confirm_timeout, m_options.deadline);
    try {
        while (m_at.channel && !m_blocked_since && m_window.in_flight() > 0 && m_clock.now() < deadline) {
            m_at.channel->pump({.deadline = deadline, .heed_stop = !hurried});
        }
    } catch (amqp::Failure const&) {     // no more will come
    } catch (base::Interrupted const&) { // what was the matter before is told all the same
    }
}

void PublishRun::finish()
{
    auto open = m_window.restart();
    open.insert(open.end(), m_unsent.begin(), m_unsent.end());
    m_unsent.clear();
    std::ranges::sort(open, {}, [&](Slot slot) { return m_window.at(slot).sequence; });
    if (!open.empty() && m_options.confirms) {
        end_silence(m_clock.now());
    }
    for (auto const slot : open) {
        auto const& pending = m_window.at(slot);
        if (pending.nacked) {
            settle(slot, Fate::nacked, k_nacked);
        } else {
            settle(slot, Fate::unknown, pending.sendings > 0 ? "no answer from the broker" : k_not_sent);
        }
    }
    end_block();
    if (m_at.channel) {
        m_at.channel->close(last_words_by(m_clock.now(), k_publish_farewell, m_options.deadline));
        m_at.channel.reset();
    }
}

void PublishRun::finish_left_over(Source& source)
{
    if (m_observer.failed) { // else nobody keeps it, and who reads the pipe next may want it
        source.include_ready();
    }
    auto slot = m_window.take();
    while (source.left_over(m_window.at(slot).message)) {
        m_window.at(slot).sequence = ++m_ledger.read;
        settle(slot, Fate::unknown, k_not_sent);
        slot = m_window.take();
    }
    m_window.release(slot);
}

void PublishRun::save_checkpoint_if_possible() const
{
    try {
        m_checkpoint->save(m_source_ended);
    } catch (base::Error const& error) {
        note(error.what());
    }
}

} // namespace rmqha::messaging
