#include "site/holder.hpp"

#include "base/error.hpp"
#include "site/copy_headers.hpp"

namespace rmqha::site {
namespace {

constexpr std::uint16_t k_window = 2000;

} // namespace

Holder::Holder(std::unique_ptr<amqp::Channel> channel, std::string queue, base::Clock const& clock)
    : m_channel(std::move(channel)), m_queue(std::move(queue)), m_clock(clock)
{
    m_channel->listen(this);
    m_channel->set_prefetch(k_window, deadline());
    subscribe();
}

Holder::~Holder()
{
    m_channel->listen(nullptr);
    m_channel->close(m_clock.now() + std::chrono::milliseconds(200));
}

base::TimePoint Holder::deadline() const
{
    return m_clock.now() + std::chrono::seconds(20);
}

/// With one window at a time, the broker never reads a whole backlog into memory. A consumer is only cancelled when all
/// that it holds may go: if its node dies, a quorum queue does not take back the messages of a cancelled one.
void Holder::subscribe()
{
    if (!m_consumer.empty()) {
        m_full.push_back({m_consumer, m_last});
    }
    m_subscribed_at = m_last;
    m_consumer = m_channel->consume(m_queue, {}, deadline());
}

bool Holder::receive()
{
    bool const received = m_channel->pump({.deadline = m_clock.now()});
    if (m_cancelled) {
        base::fail(base::ExitCode::unavailable, "the broker cancelled the consumer of queue \"{}\"", m_queue);
    }
    if (m_last - std::max(m_subscribed_at, m_trimmed) >= k_window && held() < k_most_held) {
        subscribe();
        return true;
    }
    return received;
}

void Holder::on_delivery(amqp::Delivery&& delivery)
{
    auto const& properties = delivery.properties;
    if (std::exchange(m_priority, properties.priority) != properties.priority) {
        m_last_of_other_priority = m_last;
    }
    m_distinct += !delivery.redelivered && is_first_copy(properties) ? 1U : 0U;
    m_added += !delivery.redelivered && !came_by_link(properties) ? 1U : 0U;
    m_traits.add(properties);
    m_last = delivery.delivery_tag;
    if (auto const now = m_clock.now(); m_marks.empty() || m_marks.back().time < now) {
        m_marks.push_back({now + std::chrono::seconds(1)});
    }
    m_marks.back().tag = m_last;
}

void Holder::on_cancel(std::string const& /*consumer_tag*/)
{
    m_cancelled = true;
}

std::uint64_t Holder::trim(base::TimePoint before)
{
    auto const earlier = m_trimmed;
    for (; !m_marks.empty() && m_marks.front().time < before; m_marks.pop_front()) {
        m_finished = m_marks.front().tag;
    }
    for (; !m_full.empty() && m_full.front().last <= m_finished; m_full.pop_front()) {
        m_channel->cancel(m_full.front().consumer, deadline());
        m_channel->ack(m_trimmed = m_full.front().last, true);
    }
    if (m_full.empty() && m_finished > m_trimmed) { // only the newest consumer may get more, so that order is kept
        m_channel->ack(m_trimmed = m_finished, true);
    }
    if (held() == 0) {
        m_traits = {};
    }
    return m_trimmed - earlier;
}

std::optional<std::uint64_t> Holder::waiting()
{
    auto const state = m_channel->declare_queue({.name = m_queue, .passive = true}, deadline());
    return state.consumers == 0 ? std::nullopt : std::optional<std::uint64_t>(state.messages);
}

} // namespace rmqha::site
