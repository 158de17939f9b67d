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
constexpr auto* k_token_header = "rmqha-token";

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

std::string token_in(amqp::Delivery const& delivery)
{
    auto const& headers = delivery.properties.headers;
    auto const header = std::ranges::find(headers, k_token_header, &amqp::Field::name);
    auto const* const text = header == headers.end() ? nullptr : std::get_if<std::string>(&header->value.data);
    return text != nullptr ? *text : delivery.body;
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

void TokenWriter::publish(amqp::Table headers, std::string const& body)
{
    static std::string const exchange;
    static std::string const key = management::k_failover_queue;
    amqp::Properties properties;
    properties.delivery_mode = 2;
    properties.content_type = k_token_type;
    properties.headers = std::move(headers);
    m_channel->publish(
        {.exchange = exchange, .routing_key = key, .mandatory = true, .properties = properties, .body = body});
    ++m_published;
}

std::optional<Written> TokenWriter::confirmation(base::TimePoint deadline, std::function<bool()> const& gives_up)
{
    for (bool is_last = false; m_answered < m_published && !gives_up() && !is_last;) {
        is_last = m_clock.now() >= deadline; // what is there already is taken all the same
        m_channel->pump({.deadline = deadline});
    }
    if (m_answered < m_published) {
        return std::nullopt;
    }
    return Written{m_refused ? Written::Outcome::refused : Written::Outcome::confirmed};
}

Written TokenWriter::write(std::string const& body, base::TimePoint deadline)
{
    keep_alive(); // an alarm may have ended
    if (!is_blocked()) {
        publish({}, body);
        if (auto const written = confirmation(deadline, [this] { return is_blocked(); }); written || !is_blocked()) {
            return written.value_or(Written{Written::Outcome::silent});
        }
    }
    return m_post(m_node, body, deadline);
}

Written TokenWriter::write_once(std::string const& body, base::TimePoint deadline)
{
    publish({{k_token_header, {body}}}, "");
    return confirmation(deadline, [] { return false; }).value_or(Written{Written::Outcome::blocked});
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
