#include "logs/pattern.hpp"
#include "logs/words.hpp"

#include <array>

namespace rmqha::logs {
namespace {

/// The message's first line tells who: "closing AMQP connection <0.1.0> (10.0.0.5:4711 -> 10.0.0.1:5672):"
bool take_client(Message const& message, Event& event)
{
    event.subject = client_address(message.head);
    return true;
}

/// "PLAIN login refused: user 'guest' - invalid credentials"
bool take_login(Message const& message, Event& event)
{
    event.subject = "user \"" + std::string(between(message.line, "user '", "'")) + '"';
    return message.line.find("user '") != std::string_view::npos;
}

/// "failed to negotiate connection parameters: negotiated frame_max = 4096 is lower than the minimum allowed value ..."
bool take_negotiation(Message const& message, Event& event)
{
    event.detail = first_words(between(message.line, ": negotiated ", "\n"));
    return take_client(message, event) && !event.detail.empty();
}

constexpr std::array k_client_patterns{
    Pattern{"client unexpectedly closed TCP connection", "", Kind::client_vanished, take_client},
    Pattern{"missed heartbeats from client", "", Kind::heartbeat_missed, take_client},
    Pattern{"{handshake_timeout,", "", Kind::handshake_timeout, take_client},
    Pattern{"PLAIN login refused: ", "", Kind::login_refused, take_login},
    Pattern{"AMQPLAIN login refused: ", "", Kind::login_refused, take_login},
    Pattern{"EXTERNAL login refused: ", "", Kind::login_refused, take_login},
    Pattern{"failed to negotiate connection parameters: ", "", Kind::negotiation_refused, take_negotiation},
};

} // namespace

std::span<Pattern const> client_patterns()
{
    return k_client_patterns;
}

} // namespace rmqha::logs
