#include "transfer/control.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::transfer {

Control::Control(client::Connector& connector, base::TimePoint deadline) : m_connector(connector), m_deadline(deadline)
{
}

std::optional<amqp::Failure> Control::attempt(Request const& request)
{
    constexpr auto k_timeout = std::chrono::seconds(20);
    constexpr int k_attempts = 3;
    for (int attempts = 1;; ++attempts) {
        auto const deadline = std::min(m_deadline, std::chrono::steady_clock::now() + k_timeout);
        try {
            if (!m_channel) {
                auto connected = m_connector.connect(deadline);
                m_version = connected.server ? connected.server->version : "";
                m_channel = std::move(connected.channel);
            } else if (m_closed) {
                m_channel->reopen(deadline);
            }
            m_closed = false;
            request(*m_channel, deadline);
            return std::nullopt;
        } catch (amqp::Failure const& failure) {
            if (failure.kind() == amqp::FailureKind::channel_closed) {
                m_closed = true;
                return failure;
            }
            m_channel.reset();
            if (failure.retry() == amqp::Retry::never || failure.kind() == amqp::FailureKind::timed_out ||
                attempts == k_attempts) {
                throw base::Error(failure.code(), failure.what(), failure.hint());
            }
        }
    }
}

amqp::QueueState Control::queue_state(std::string const& queue, std::string const& vhost)
{
    amqp::QueueState state;
    auto const refusal = attempt([&](amqp::Channel& channel, base::TimePoint deadline) {
        state = channel.declare_queue({.name = queue, .passive = true, .arguments = {}}, deadline);
    });
    if (refusal && refusal->cause() == amqp::Cause::no_queue) {
        throw base::Error(base::ExitCode::no, fmt::format(R"(queue "{}" in vhost "{}": no such queue)", queue, vhost),
                          "See `rmqha queue list`, or create it with `rmqha queue declare`.");
    }
    if (refusal) {
        throw base::Error(refusal->code(), refusal->what(), refusal->hint());
    }
    return state;
}

void Control::disconnect() noexcept
{
    if (auto const channel = std::move(m_channel)) {
        channel->close(std::chrono::steady_clock::now() + std::chrono::seconds(1));
    }
}

} // namespace rmqha::transfer
