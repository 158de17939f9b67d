#include "session/amqp.hpp"

#include "base/advice.hpp"
#include "session/connection.hpp"
#include "session/other_session.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::session {

Amqp::Amqp(Session& session, AmqpOptions options)
    : m_session(session), m_options(std::move(options)), m_vhost(session.settings().vhost)
{
}

void Amqp::use_vhost(std::string const& vhost)
{
    if (vhost != m_vhost) {
        disconnect();
        m_connector.reset();
        m_vhost = vhost;
    }
}

client::Connector& Amqp::connector()
{
    if (!m_connector) {
        OtherSession there(m_session, {.vhost = m_vhost, .context = {}},
                           m_options.unstoppable ? m_never : m_session.stop);
        m_connector.emplace(m_options.quiet ? make_quiet_connector(there, m_options.command, there.stop, {})
                                            : make_connector(there, m_options.command));
    }
    return *m_connector;
}

void Amqp::connect(base::TimePoint deadline)
{
    if (m_connect_error && m_options.fails_fast) {
        throw base::Error(*m_connect_error);
    }
    try {
        auto connected = connector().connect(deadline);
        m_version = connected.server ? connected.server->version : "";
        m_channel = std::move(connected.channel);
    } catch (base::Error const& error) {
        m_connect_error = error;
        throw;
    }
}

std::optional<amqp::Failure> Amqp::attempt(Request const& request)
{
    connector(); // the time for typing a password does not count
    auto const end = m_options.unstoppable ? base::k_never : m_session.deadline(base::milliseconds::max());
    for (int attempts = 1;; ++attempts) {
        auto const deadline = std::min<base::TimePoint>(end, m_session.clock.now() + m_options.timeout);
        try {
            if (!m_channel) {
                connect(deadline);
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
                attempts >= m_options.attempts) {
                throw base::Error(failure.code(), failure.what(), failure.hint());
            }
        } catch (base::Error const&) { // a late answer must not be taken for that to the next request
            m_channel.reset();
            throw;
        }
    }
}

void Amqp::call(std::string const& subject, Request const& request)
{
    try {
        for (int attempts = 1; auto const refusal = attempt(request); ++attempts) {
            if (refusal->retry() == amqp::Retry::never || attempts >= m_options.attempts) {
                throw base::Error(refusal->code(), refusal->what(), refusal->hint());
            }
            disconnect();
        }
    } catch (base::Error const& error) {
        throw base::Error(error.code(), subject.empty() ? error.what() : fmt::format("{}: {}", subject, error.what()),
                          error.hint());
    }
}

std::optional<amqp::QueueState> Amqp::find_queue(std::string const& queue)
{
    std::optional<amqp::QueueState> state;
    auto const refusal = attempt([&](amqp::Channel& channel, base::TimePoint deadline) {
        state = channel.declare_queue({.name = queue, .passive = true}, deadline);
    });
    if (refusal && refusal->cause() != amqp::Cause::no_queue) {
        throw base::Error(refusal->code(), refusal->what(), refusal->hint());
    }
    return state;
}

amqp::QueueState Amqp::queue_state(std::string const& queue)
{
    if (auto state = find_queue(queue)) {
        return *std::move(state);
    }
    throw base::Error(base::ExitCode::no, fmt::format(R"(queue "{}" in vhost "{}": no such queue)", queue, m_vhost),
                      base::advice("See `{}`, or create it with `{}`.", base::command("rmqha queue list"),
                                   base::command("rmqha queue declare")));
}

bool Amqp::try_delete_queue(std::string const& queue)
{
    bool is_sent = false;
    try {
        return !attempt([&](amqp::Channel& channel, base::TimePoint deadline) {
            if (std::exchange(is_sent, true)) { // by now it may be a new queue
                throw base::Error(base::ExitCode::unavailable, "the connection was lost");
            }
            channel.delete_queue(queue, deadline);
        });
    } catch (base::Error const&) {
        if (is_sent) {
            throw;
        }
        return false;
    }
}

void Amqp::disconnect() noexcept
{
    if (auto const channel = std::move(m_channel)) {
        channel->close(m_session.clock.now() + std::chrono::seconds(1));
    }
    bool const is_unreachable = m_connect_error && (m_connect_error->code() == base::ExitCode::unavailable ||
                                                    m_connect_error->code() == base::ExitCode::timeout);
    if (!is_unreachable) { // another login may do better
        m_connect_error.reset();
    }
}

} // namespace rmqha::session
