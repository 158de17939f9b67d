#include "logs/pattern.hpp"
#include "logs/refusals.hpp"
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
    event.vhost = between(message.head, "vhost: '", "'");
    event.user = between(message.head, "user: '", "'");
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
    event.vhost = between(message.line, "vhost: '", "'");
    event.user = between(message.line, "user: '", "'");
    event.user = event.user.empty() ? between(reason, "user '", "'") : event.user;
    if (event.detail.find("send_failed") != std::string::npos && event.detail.find("timeout") != std::string::npos) {
        event.kind = Kind::send_timeout;
        event.subject = event.host;
    }
    // The broker closes connections when it is told to, and channels whose consumers time out. An error "while
    // terminating" follows the one that ended the connection.
    return !event.detail.empty() && event.detail.find("connection_forced") == std::string::npos &&
           message.line.find("error while terminating") == std::string_view::npos &&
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
    event.detail = is_tls ? "TLS client on a port without TLS" : k_other_protocol + first_words(message.line);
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

/// "HTTP access denied: user 'ops' - invalid credentials", or "... - Not management user"; MQTT and STOMP are alike.
bool take_denial(Message const& message, Event& event)
{
    bool const is_login = message.line.find("invalid credentials") != std::string_view::npos ||
                          message.line.ends_with("authentication failed");
    event.kind = is_login ? Kind::login_refused : Kind::client_refused;
    return is_login ? take_login(message, event) : take_line(message, event);
}

/// "{'v1_0.error',{symbol,<<"amqp:not-found">>},{utf8,<<"no queue 'q' in vhost '/'">>},undefined}", over many lines.
bool take_amqp10_error(Message const& message, Event& event)
{
    auto const text = between(between(message.from, "{utf8,", "\">>"), "<<\"", "\">>");
    if (text.find("login refused: ") != std::string_view::npos) {
        event.kind = Kind::login_refused;
        return take_login({.line = text, .head = message.head, .rest = {}, .from = text}, event);
    }
    bool const is_missing = message.from.find("amqp:not-found") != std::string_view::npos;
    event.detail = (is_missing ? "AMQP 1.0 not_found: " : "") + first_words(text.empty() ? message.from : text);
    event.host = client_address(message.head);
    event.user = between(text, "user '", "'");
    return true;
}

/// STOMP logs the error frame after a refused login, whose reason has a line of its own.
bool take_stomp_error(Message const& message, Event& event)
{
    event.detail = "STOMP: " + first_words(between(message.from, "Detail: ", "Server private"));
    return message.from.find("Access refused for user") == std::string_view::npos;
}

/// The line before it has the reason.
bool take_nothing(Message const& /*message*/, Event& /*event*/)
{
    return false;
}

constexpr std::array k_client_patterns{
    Pattern{"Channel error on connection ", "", Kind::client_refused, take_refusal},
    Pattern{"Error on AMQP connection ", "", Kind::client_refused, take_refusal},
    Pattern{"{tls_alert,{", "", Kind::client_refused, take_tls_alert},
    Pattern{"TLS server: In state ", "Fatal - ", Kind::client_refused, take_tls_notice},
    Pattern{"TLS client detected on non-TLS", "", Kind::client_refused, take_wrong_protocol},
    Pattern{"{bad_header,", "", Kind::client_refused, take_wrong_protocol},
    Pattern{"MQTT connection failed: ", "", Kind::client_refused, take_denial},
    Pattern{"Rejected MQTT connection ", "Reason Code 134", Kind::login_refused, take_nothing},
    Pattern{"STOMP login failed for ", "", Kind::login_refused, take_denial},
    Pattern{"STOMP error frame sent:", "", Kind::client_refused, take_stomp_error},
    Pattern{"HTTP access denied: ", "", Kind::login_refused, take_denial},
    Pattern{"user '", "' - invalid credentials", Kind::login_refused, take_login}, // of the stream protocol
    Pattern{"{handshake_error,waiting_", "", Kind::client_refused, take_amqp10_error},
    Pattern{"{handshake_error,starting,", "", Kind::client_refused, take_amqp10_error}, // up to 3.13
    Pattern{"Error on AMQP 1.0 connection ", "", Kind::client_refused, take_amqp10_error},
    Pattern{"Closing session for connection ", "", Kind::client_refused, take_amqp10_error},
    Pattern{"refusing link ", "", Kind::client_refused, take_amqp10_error},
    Pattern{"client unexpectedly closed TCP connection", "", Kind::client_vanished, take_client},
    Pattern{"missed heartbeats from client", "", Kind::heartbeat_missed, take_client},
    Pattern{"{writer,send_failed,", "timeout", Kind::send_timeout, take_client}, // up to 3.13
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
