#include "failover/leadership.hpp"

#include "base/error.hpp"
#include "base/stop.hpp"
#include "health/members.hpp"
#include "management/own_queues.hpp"
#include "release/features.hpp"

#include <algorithm>
#include <utility>

namespace rmqha::failover {

using namespace std::chrono_literals;

namespace {

constexpr auto k_join_time = 20s;  // a declaration without a majority takes the broker 15 s to refuse (measured)
constexpr auto k_rejoin_time = 4s; // what was asked while the queue had no leader is answered late: ask again
/// As long a node keeps the consumer of a client that it does not hear: two heartbeats of settings_to_join().
constexpr auto k_missed = 10s;

std::string problem_with(Written const& written)
{
    return written.outcome == Written::Outcome::silent
               ? "the node did not confirm the token in time: it hangs, or has no majority of the nodes"
           : written.outcome == Written::Outcome::refused
               ? "the controllers' queue has no leader"
               : "an alarm blocks publishers, and the token cannot be written through the management API either: " +
                     written.reason;
}

} // namespace

LeadershipTimes times_for(base::milliseconds detection)
{
    LeadershipTimes times;
    times.lease = std::clamp<base::milliseconds>(detection, 2s, times.lease);
    times.renewal = times.lease / 5;
    times.record = std::min(times.lease, times.record);
    return times;
}

config::Settings settings_to_join(config::Settings settings)
{
    settings.heartbeat = std::min<base::milliseconds>(settings.heartbeat, 5s);
    settings.connection_attempts = 1;
    settings.strategy = config::Strategy::health_based;
    return settings;
}

Leadership::Leadership(client::Connector& connector, base::Clock& clock, base::Stop const& stop, std::string holder,
                       PostToken post, LeadershipTimes const& times)
    : m_connector(connector),
      m_clock(clock),
      m_stop(stop),
      m_holder(std::move(holder)),
      m_post(std::move(post)),
      m_times(times)
{
}

Leadership::~Leadership()
{
    leave();
}

void Leadership::on_delivery(amqp::Delivery&& delivery)
{
    // What is no token is kept from others too, and forgotten with the next one written.
    m_held.push_back({delivery.delivery_tag, parse_token(token_in(delivery)).value_or(Token{})});
}

void Leadership::on_cancel(std::string const& /*consumer_tag*/)
{
    m_cancelled = true; // the queue was deleted, or its leader is gone
}

template <typename Done>
bool Leadership::pump_until(Done const& done, base::TimePoint deadline)
{
    while (!done()) {
        bool const last = m_clock.now() >= deadline; // what is there already is taken all the same
        m_writer->keep_alive();
        m_at.channel->pump({.deadline = std::min(deadline, m_clock.now() + 1s)});
        if (last) {
            return done();
        }
    }
    return true;
}

std::unique_ptr<amqp::Channel> Leadership::confirming_channel(base::TimePoint deadline)
{
    auto channel = m_connector.connect_to(m_at.node, deadline);
    channel->select_confirms(deadline);
    return channel;
}

Written Leadership::write(Token const& token, base::TimePoint deadline)
{
    auto const text = token_text(token);
    auto written = m_writer->write(text, deadline);
    if (written.outcome == Written::Outcome::blocked) {
        written.outcome =
            TokenWriter(confirming_channel(deadline), m_at.node, m_clock, m_post).write_once(text, deadline).outcome;
    }
    return written;
}

/// During an alarm a new token may cost a connection. Where that counts as no failed delivery, the old one is given
/// back instead: it returns to nobody but the active consumer, with a new lease.
void Leadership::renew()
{
    if (!m_writer->is_blocked() || m_held.size() != 1 || !m_at.server ||
        !release::is_known_to_have(m_at.server->version, release::Feature::uncounted_nacks)) {
        record(*m_token);
        return;
    }
    m_at.channel->reject(std::exchange(m_held, {}).front().tag, false, true);
    if (!pump_until([&] { return m_cancelled || !m_held.empty(); }, m_clock.now() + m_times.record) || m_cancelled) {
        return lose("the token did not come back in time: another controller is active");
    }
    m_recorded = m_clock.now();
}

void Leadership::join(base::TimePoint deadline)
{
    m_cancelled = false;
    m_held.clear();
    m_at = m_connector.connect(deadline);
    m_denied_since.reset();
    if (!std::exchange(m_reached, true) && m_clock.now() - m_recorded >= k_missed) {
        m_left.reset(); // it was we who were cut off: another may lead by now
    }
    auto& channel = *m_at.channel;
    channel.listen(this);
    amqp::QueueSpec spec{.name = management::k_failover_queue};
    spec.arguments = {{"x-queue-type", {"quorum"}}, {"x-single-active-consumer", {true}}};
    channel.declare_queue(spec, deadline);
    m_writer.emplace(confirming_channel(deadline), m_at.node, m_clock, m_post);
    if (auto const written =
            write({.number = 0, .holder = m_holder, .nodes = {}}, std::min(deadline, m_clock.now() + m_times.record));
        written.outcome != Written::Outcome::confirmed) {
        throw base::Error(base::ExitCode::unavailable, problem_with(written));
    }
    auto const version = m_at.server ? m_at.server->version : std::string();
    bool const has_lease = release::is_known_to_have(version, release::Feature::consumer_timeout_argument);
    m_stands_in =
        m_left && release::is_known_to_have(version, release::Feature::active_consumer_priority) && !has_lease;
    m_priority = m_stands_in ? m_priority + 1 : 0;
    amqp::ConsumeOptions consumer;
    if (has_lease) {
        consumer.arguments = {{"x-consumer-timeout", {m_times.lease.count()}}};
    } else if (m_stands_in) {
        consumer.arguments = {{"x-priority", {std::int64_t(m_priority)}}};
    }
    channel.consume(management::k_failover_queue, consumer, deadline);
    if (m_stands_in) {
        m_token = std::move(m_left);
    }
    m_left.reset();
    m_problem.clear();
}

void Leadership::lose(std::string problem)
{
    if (m_at.channel) {
        m_at.channel->listen(nullptr);
        m_at.channel.reset();
    }
    m_writer.reset();
    m_token.reset();
    m_stands_in = false;
    m_held.clear();
    m_problem = std::move(problem);
    m_next_try = m_clock.now() + m_times.pause;
}

void Leadership::lose(amqp::Failure const& failure)
{
    if (m_at.channel) {
        m_connector.lost(m_at.node, failure);
    }
    if (failure.kind() == amqp::FailureKind::heartbeat) {
        lose_touch(failure.what());
    } else {
        lose(std::string(failure.what()));
    }
}

void Leadership::lose_touch(std::string problem)
{
    bool const led = leading();
    if (led) {
        m_left = std::move(m_token);
        m_reached = false;
    }
    lose(std::move(problem));
    if (led) {
        m_next_try = m_clock.now();
    }
}

bool Leadership::is_younger(Token const& other) const
{
    return other.number >= m_token->number && other.holder != m_holder;
}

void Leadership::attend(base::TimePoint until)
{
    try {
        if (!m_at.channel) {
            if (m_clock.now() < m_next_try) {
                m_clock.sleep_until(std::min(until, m_next_try), m_stop);
            }
            if (m_clock.now() < m_next_try) {
                return;
            }
            join(m_clock.now() + (m_left ? k_rejoin_time : k_join_time));
        }
        bool const holds = leading() && !m_stands_in;
        pump_until([&] { return m_cancelled || (!holds && !m_held.empty()); }, until);
        if (m_cancelled) {
            return lose("the controllers' queue was deleted or has no leader");
        }
        if (!holds && !m_held.empty()) {
            take_lead();
        } else if (holds && std::ranges::any_of(m_held, [&](Held const& held) { return is_younger(held.token); })) {
            record(*m_token); // one who thought that it led wrote that, and did nothing
        } else if (holds && m_clock.now() - m_recorded >= m_times.renewal) {
            renew();
        }
    } catch (amqp::Failure const& failure) {
        lose(failure);
    } catch (base::Error const& error) {
        lose(std::string(error.what()));
        if (error.code() != base::ExitCode::denied) {
            m_denied_since.reset();
            return;
        }
        m_denied_since = m_denied_since.value_or(m_clock.now());
        if (m_clock.now() - *m_denied_since >= m_times.refusal) {
            throw;
        }
    }
}

/// Of all tokens that came the one of the highest number counts. It is written anew at once: that proves the lead, and
/// spares the message a delivery limit, which counts how often leaders went.
void Leadership::take_lead()
{
    pump_until([&] { return m_cancelled; }, m_clock.now() + m_times.together);
    auto const newest = std::ranges::max_element(m_held, {}, [](Held const& held) { return held.token.number; });
    if (!m_token || newest->token.number > m_token->number) {
        m_token = newest->token;
    }
    m_stands_in = false;
    record(*m_token);
}

bool Leadership::record(Token next)
{
    if (!leading()) {
        return false;
    }
    m_stop.throw_if_requested();
    try {
        auto const old = std::exchange(m_held, {});
        next.number = m_token->number + 1;
        for (Held const& held : old) {
            next.number = std::max(next.number, held.token.number + 1);
        }
        next.holder = m_holder;
        auto const deadline = m_clock.now() + m_times.record;
        if (auto const written = write(next, deadline); written.outcome != Written::Outcome::confirmed) {
            written.outcome == Written::Outcome::silent ? lose_touch(problem_with(written)) : lose(problem_with(written));
            return false;
        }
        // Safe once it is confirmed; and ours to act on once it has come back to us, which it does to nobody but the
        // one active consumer: who was taken for dead, and does not know, is confirmed all the same.
        auto const is_back = [&] {
            return std::ranges::any_of(m_held, [&](Held const& held) {
                return held.token.number == next.number && held.token.holder == m_holder;
            });
        };
        // With a consumer that goes before all others it comes back to us or to nobody.
        if (!pump_until([&] { return m_cancelled || m_stands_in || is_back(); }, deadline) || m_cancelled) {
            lose(m_cancelled ? "the controllers' queue was deleted or has no leader"
                             : "the token did not come back in time: another controller is active");
            return false;
        }
        for (Held const& held : old) {
            m_at.channel->ack(held.tag, false);
        }
        m_token = std::move(next);
        m_recorded = m_clock.now();
        return true;
    } catch (amqp::Failure const& failure) {
        lose(failure);
    } catch (base::Error const& error) { // of a new connection
        lose(std::string(error.what()));
    }
    return false;
}

void Leadership::leave() noexcept
{
    if (m_at.channel) {
        m_at.channel->listen(nullptr);
        m_at.channel->close(m_clock.now() + 2s);
        m_at.channel.reset();
    }
    if (m_writer) {
        m_writer->close(m_clock.now() + 2s);
        m_writer.reset();
    }
    m_token.reset();
    m_held.clear();
}

} // namespace rmqha::failover
