#include "agents/clocks.hpp"

#include "base/error.hpp"
#include "base/units.hpp"

#include <utility>

namespace rmqha::agents {

using namespace std::chrono_literals;

namespace {

constexpr auto k_answer_time = 15s;

/// A connection with a queue of its own, which `listener` is told of.
std::unique_ptr<amqp::Channel> open(Reach const& reach, base::Stop& stop, std::string const& queue,
                                    amqp::Listener& listener)
{
    auto channel = reach.declare({.name = queue, .durable = false, .exclusive = true}, stop);
    channel->listen(&listener);
    channel->consume(queue, {.no_ack = true}, reach.clock.now() + k_answer_time);
    return channel;
}

std::string time_text(base::TimePoint time)
{
    return std::to_string(time.time_since_epoch().count());
}

} // namespace

ClockTeller::ClockTeller(Reach const& reach, base::Stop& stop)
    : m_clock(reach.clock), m_stop(stop), m_queue(unique_queue_name()), m_channel(open(reach, stop, m_queue, *this))
{
}

void ClockTeller::on_delivery(amqp::Delivery&& delivery)
{
    m_asked.push_back(std::move(delivery));
}

void ClockTeller::serve(base::TimePoint until)
{
    if (!m_channel) {
        m_clock.sleep_until(until, m_stop);
        return;
    }
    try {
        m_channel->pump({.deadline = until});
        for (auto const& question : std::exchange(m_asked, {})) {
            auto const answer = time_text(m_clock.now());
            amqp::Properties properties;
            properties.correlation_id = question.properties.correlation_id;
            m_channel->publish({.exchange = "",
                                .routing_key = question.properties.reply_to.value_or(""),
                                .properties = properties,
                                .body = answer});
            m_channel->pump({.deadline = base::TimePoint::min()});
        }
    } catch (amqp::Failure const&) {
        m_channel.reset();
    }
}

ClockAsker::ClockAsker(Reach const& reach, base::Stop& stop)
    : m_clock(reach.clock), m_queue(unique_queue_name()), m_channel(open(reach, stop, m_queue, *this))
{
}

void ClockAsker::on_delivery(amqp::Delivery&& delivery)
{
    m_answer = std::move(delivery);
}

std::optional<ClockReading> ClockAsker::ask(std::string const& queue)
{
    constexpr int k_questions = 50;
    auto const end = m_clock.now() + 3s;
    std::optional<ClockReading> best;
    try {
        for (int i = 0; i < k_questions && m_clock.now() < end; ++i) {
            auto const asked = m_clock.now();
            if (auto const told = answer_to(queue, asked, end)) {
                auto const half = (m_clock.now() - asked) / 2;
                if (!best || half < best->error) {
                    best = {.ahead = *told - (asked + half), .error = half};
                }
            }
        }
    } catch (amqp::Failure const&) { // what there is must do
    }
    return best;
}

std::optional<base::TimePoint> ClockAsker::answer_to(std::string const& queue, base::TimePoint asked,
                                                     base::TimePoint deadline)
{
    amqp::Properties properties;
    properties.reply_to = m_queue;
    properties.correlation_id = time_text(asked);
    m_channel->publish({.exchange = "", .routing_key = queue, .properties = properties, .body = ""});
    m_answer.reset();
    while (!m_answer || m_answer->properties.correlation_id != properties.correlation_id) {
        if (m_clock.now() >= deadline) {
            return std::nullopt;
        }
        m_channel->pump({.deadline = deadline});
    }
    auto const told = base::parse_integer(m_answer->body, INT64_MIN, INT64_MAX);
    return told ? std::optional(base::TimePoint(base::Duration(*told))) : std::nullopt;
}

} // namespace rmqha::agents
