#include "transfer/late_safety_copy.hpp"

#include "output/console.hpp"
#include "session/amqp.hpp"
#include "transfer/address.hpp"

namespace rmqha::transfer {

LateSafetyCopy::LateSafetyCopy(session::Session& session, messaging::ConsumeOptions& options)
    : m_session(session), m_queue(options.queue), m_prefetch(options.prefetch)
{
    options.guard = options.acknowledges() ? this : nullptr;
}

void LateSafetyCopy::delivered(amqp::Delivery const& delivery)
{
    if (!delivery.redelivered || returns_of(delivery.properties.headers) == 0) {
        return;
    }
    if (!m_copy) {
        QueueFacts facts{.queue = {.name = m_queue, .type = "quorum"}, .vhost = m_session.settings().vhost};
        try {
            session::Amqp amqp(m_session, {.command = "consume", .quiet = true, .unstoppable = true});
            facts = inspect_queue(m_session, amqp, m_queue);
        } catch (base::Error const& error) {
            m_session.console.detail(error.what());
        }
        m_copy.emplace(
            m_session, facts,
            SafetyCopy::Options{.in_flight = m_prefetch, .accepted = {SafetyCopy::k_key}, .puts_back = false});
    }
    m_copy->delivered(delivery);
}

void LateSafetyCopy::acknowledged(std::uint64_t tag, bool multiple)
{
    if (m_copy) {
        m_copy->acknowledged(tag, multiple);
    }
}

void LateSafetyCopy::secure()
{
    if (m_copy) {
        m_copy->secure();
    }
}

void LateSafetyCopy::returned(bool by_nack)
{
    if (m_copy) {
        m_copy->returned(by_nack);
    }
}

Dropped LateSafetyCopy::finish() noexcept
{
    return m_copy ? m_copy->finish() : Dropped{};
}

} // namespace rmqha::transfer
