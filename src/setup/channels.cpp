#include "setup/channels.hpp"

#include "amqp/failure.hpp"
#include "client/connector.hpp"

#include <algorithm>

namespace rmqha::setup {
namespace {

base::TimePoint amqp_deadline(session::Session& session)
{
    constexpr base::milliseconds k_amqp_time = std::chrono::seconds(10);
    return std::min<base::TimePoint>(session.deadline(base::milliseconds::max()), session.clock.now() + k_amqp_time);
}

} // namespace

void Channels::open(std::string const& vhost)
{
    close();
    m_vhost = vhost;
    if (m_unreachable) {
        return;
    }
    auto settings = m_session.settings();
    settings.vhost = vhost;
    try {
        client::Connector connector(settings, {.dial = client::make_dial(settings, m_session.credentials(), "setup"),
                                               .clock = m_session.clock,
                                               .stop = m_session.stop});
        m_channel = connector.connect(amqp_deadline(m_session)).channel;
    } catch (base::Error const& error) {
        m_problem = error.what();
        m_unreachable = error.code() == base::ExitCode::unavailable || error.code() == base::ExitCode::timeout;
    }
}

std::optional<std::string> Channels::run(std::string const& vhost, Work const& work)
{
    if (m_vhost != vhost) {
        open(vhost);
    }
    if (!m_channel) {
        return m_problem;
    }
    try {
        work(*m_channel, amqp_deadline(m_session));
        return std::nullopt;
    } catch (base::Error const& error) {
        close();
        return error.what();
    }
}

void Channels::close() noexcept
{
    if (m_channel) {
        m_channel->close(m_session.clock.now() + std::chrono::seconds(1));
    }
    m_channel.reset();
    m_vhost.reset();
}

} // namespace rmqha::setup
