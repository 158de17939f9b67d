#include "failover/token_writer.hpp"

#include "base/json.hpp"
#include "management/fields.hpp"
#include "management/own_queues.hpp"
#include "management/problem.hpp"
#include "management/request.hpp"
#include "session/network.hpp"
#include "session/session.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace rmqha::failover {
namespace {

constexpr auto* k_token_type = "application/json";

/// The broker answers once the queue has confirmed the message.
Written written_by(http::Result const& result)
{
    using Outcome = Written::Outcome;
    if (auto const problem = management::problem_in(result)) {
        return {problem->kind == management::Problem::Kind::silent ? Outcome::silent : Outcome::blocked,
                problem->reason};
    }
    auto const answer = base::parsed_json<nlohmann::json>(std::get<http::Response>(result).body);
    return {management::truth(answer, "routed") == true ? Outcome::confirmed : Outcome::refused};
}

} // namespace

PostToken make_token_poster(session::Session& session)
{
    std::shared_ptr<http::Transport> const transport = session.network.make_transport();
    return [&session, transport](config::Node const& node, std::string const& body, base::TimePoint deadline) {
        auto const& settings = session.settings();
        nlohmann::json const message{{"routing_key", management::k_failover_queue},
                                     {"properties", {{"delivery_mode", 2}, {"content_type", k_token_type}}},
                                     {"payload", body},
                                     {"payload_encoding", "string"}};
        auto const request = management::write(
            node, {session.credentials(), settings.tls, settings.connection_timeout},
            {.method = "POST",
             .path = management::path_of("/api/exchanges", settings.vhost, "amq.default") + "/publish",
             .body = base::json_text(message)});
        return written_by(transport->perform({request}, deadline, session.stop).front());
    };
}

TokenWriter::TokenWriter(std::unique_ptr<amqp::Channel> channel, config::Node node, base::Clock const& clock,
                         PostToken post)
    : m_channel(std::move(channel)), m_node(std::move(node)), m_clock(clock), m_post(std::move(post))
{
    m_channel->listen(this);
}

TokenWriter::~TokenWriter()
{
    m_channel->listen(nullptr);
}

void TokenWriter::on_confirm(amqp::Confirm const& confirm)
{
    if (confirm.tag >= m_answered) {
        m_answered = confirm.tag;
        m_refused = !confirm.positive;
    }
}

Written TokenWriter::write(std::string const& body, base::TimePoint deadline)
{
    keep_alive(); // an alarm may have ended
    if (!m_channel->blocked()) {
        static std::string const exchange;
        static std::string const key = management::k_failover_queue;
        amqp::Properties properties;
        properties.delivery_mode = 2;
        properties.content_type = k_token_type;
        m_channel->publish(
            {.exchange = exchange, .routing_key = key, .mandatory = true, .properties = properties, .body = body});
        ++m_published;
        for (bool is_last = false; m_answered < m_published && !m_channel->blocked() && !is_last;) {
            is_last = m_clock.now() >= deadline; // what is there already is taken all the same
            m_channel->pump({.deadline = deadline});
        }
        if (m_answered == m_published) {
            return {m_refused ? Written::Outcome::refused : Written::Outcome::confirmed};
        }
        if (!m_channel->blocked()) {
            return {Written::Outcome::silent};
        }
    }
    return m_post(m_node, body, deadline);
}

void TokenWriter::keep_alive()
{
    m_channel->pump({.deadline = m_clock.now()});
}

void TokenWriter::close(base::TimePoint deadline) noexcept
{
    if (!m_channel->blocked()) { // else the broker would not answer
        m_channel->close(deadline);
    }
}

} // namespace rmqha::failover
