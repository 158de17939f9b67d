#include "transfer/expiry_guard.hpp"

#include "output/console.hpp"

#include <fmt/format.h>

#include <tuple>

namespace rmqha::transfer {

ExpiryGuard::ExpiryGuard(session::Session& session)
    : m_session(session),
      m_amqp(session,
             {.command = "renewing x-expires", .timeout = std::chrono::seconds(3), .quiet = true, .unstoppable = true})
{
}

ExpiryGuard::~ExpiryGuard()
{
    m_renewing.reset();
    try {
        renew();
    } catch (base::Error const& error) {
        m_session.console.warn_incomplete(
            fmt::format("x-expires was not renewed, so a queue may be deleted soon: {}", error.what()));
    }
}

void ExpiryGuard::keep(std::string const& queue, std::optional<topology::QueueBehavior> const& behavior)
{
    if (behavior && behavior->expires) {
        keep(queue);
    }
}

void ExpiryGuard::keep(std::string const& queue)
{
    std::scoped_lock const lock(m_mutex);
    m_queues.insert(queue);
    if (!m_renewing) {
        m_amqp.connector(); // it asks the session, which the other thread may not
        m_renewing.emplace(std::chrono::milliseconds(500), [this] { renew(); });
    }
}

void ExpiryGuard::renew()
{
    std::scoped_lock const lock(m_mutex);
    for (auto const& queue : m_queues) {
        std::ignore = m_amqp.find_queue(queue);
    }
}

} // namespace rmqha::transfer
