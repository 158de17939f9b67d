#include "logs/pattern.hpp"
#include "logs/words.hpp"

#include <algorithm>
#include <array>

namespace rmqha::logs {
namespace {

constexpr std::size_t k_longest_reason = 300;

/// The message's first line tells who: "closing AMQP connection <0.1.0> (10.0.0.5:4711 -> 10.0.0.1:5672):"
bool take_client(Message const& message, Event& event)
{
    event.subject = client_address(message.head);
    return true;
}

/// "PLAIN login refused: user 'guest' - invalid credentials"
bool take_login(Message const& message, Event& event)
{
    event.user = between(message.line, "user '", "'");
    event.host = client_address(message.head);
    event.subject = "user \"" + event.user + '"';
    event.detail = first_words(message.line);
    return message.line.find("user '") != std::string_view::npos;
}

/// "failed to negotiate connection parameters: negotiated frame_max = 4096 is lower than the minimum allowed value ..."
bool take_negotiation(Message const& message, Event& event)
{
    event.detail = first_words(between(message.line, ": negotiated ", "\n"));
    return take_client(message, event) && !event.detail.empty();
}

/// "Channel error on connection <0.1.0> (10.0.0.5:4711 -> 10.0.0.1:5672, vhost: '/', user: 'shop'), channel 1:", and in
/// the next line "operation basic.consume caused a channel exception not_found: no queue 'q' in vhost '/'".
bool take_refusal(Message const& message, Event& event)
{
    auto const joined = message.line.find(":, ");
    auto const reason = joined != std::string_view::npos ? message.line.substr(joined + 3) : message.rest;
    event.detail = first_words(reason.substr(std::min(reason.find_first_not_of(' '), reason.size())), k_longest_reason);
    for (std::string_view const filler : {"operation ", "caused a channel exception ", "caused a connection exception "}) {
        if (auto const at = event.detail.find(filler); at != std::string::npos) {
            event.detail.erase(at, filler.size());
        }
    }
    event.host = client_address(message.line);
    event.user = between(message.line, "user: '", "'");
    event.user = event.user.empty() ? between(reason, "user '", "'") : event.user;
    // The broker closes connections when it is told to, and channels whose consumers time out.
    return !event.detail.empty() && event.detail.find("connection_forced") == std::string::npos &&
           event.detail.find("acknowledgement on channel") == std::string::npos;
}

/// "TLS server: In state certify at ssl_handshake.erl:2138 generated SERVER ALERT: Fatal - Unknown CA"
bool take_tls_notice(Message const& message, Event& event)
{
    auto const alert = between(message.line, "Fatal - ", "\n");
    event.detail = "TLS handshake failed: " + std::string(alert.substr(0, alert.find_first_of("\\\""))) +
                   (message.line.find("CLIENT ALERT") != std::string_view::npos ? ", says the client" : "");
    return true;
}

/// "{tls_alert,{unknown_ca,"NOTICE"}} error during handshake for protocol 'amqp/ssl' and peer 10.0.0.5:4711"
bool take_tls_alert(Message const& message, Event& event)
{
    auto const peer = between(message.from, " and peer ", "\n");
    event.host = peer.substr(0, peer.rfind(':'));
    event.detail = "TLS handshake failed: " + std::string(between(message.line, "{tls_alert,{", ","));
    return message.line.find("Fatal - ") == std::string_view::npos || take_tls_notice(message, event);
}

/// "{bad_header,<<22,3,1,2,0,1,0,1>>}" is the beginning of a TLS handshake.
bool take_wrong_protocol(Message const& message, Event& event)
{
    bool const is_tls = message.line.starts_with("TLS") || message.line.find("<<22,3,") != std::string_view::npos;
    event.detail = is_tls ? "TLS client on a port without TLS" : "another protocol on the AMQP port: " + first_words(message.line);
    event.host = client_address(message.head);
    return true;
}

/// The line is the reason.
bool take_line(Message const& message, Event& event)
{
    event.detail = first_words(message.line, k_longest_reason);
    event.user = between(message.line, "user '", "'");
    return true;
}

/// "HTTP access denied: user 'ops' - invalid credentials", or "... - Not management user".
bool take_http_denial(Message const& message, Event& event)
{
    bool const is_login = message.line.find("invalid credentials") != std::string_view::npos;
    event.kind = is_login ? Kind::login_refused : Kind::client_refused;
    return is_login ? take_login(message, event) : take_line(message, event);
}

constexpr std::array k_client_patterns{
    Pattern{"Channel error on connection ", "", Kind::client_refused, take_refusal},
    Pattern{"Error on AMQP connection ", "", Kind::client_refused, take_refusal},
    Pattern{"{tls_alert,{", "", Kind::client_refused, take_tls_alert},
    Pattern{"TLS server: In state ", "Fatal - ", Kind::client_refused, take_tls_notice},
    Pattern{"TLS client detected on non-TLS", "", Kind::client_refused, take_wrong_protocol},
    Pattern{"{bad_header,", "", Kind::client_refused, take_wrong_protocol},
    Pattern{"MQTT connection failed: ", "", Kind::client_refused, take_line},
    Pattern{"HTTP access denied: ", "", Kind::login_refused, take_http_denial},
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
