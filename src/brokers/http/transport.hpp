#pragma once

#include "base/advice.hpp"
#include "base/clock.hpp"
#include "base/connection_options.hpp"
#include "base/tunnel.hpp"

#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace rmqha::base {
class Stop;
}

namespace rmqha::http {

struct Route {
    std::shared_ptr<base::Tunnel> tunnel{}; ///< null: straight to the host of the URL
    base::Tunnel::Target target{};          ///< host and port of the URL
    base::Tunnel::Entry entry{};            ///< filled in by the transport
};

struct Request {
    std::string method = "GET";
    std::string url{};               ///< http or https, already percent-encoded
    std::string body{};              ///< sent as content_type when not empty
    base::Credentials credentials{}; ///< Basic or Bearer; not sent when the user is empty
    std::string bearer_token{};      ///< sent in place of them when not empty
    base::TlsOptions tls{};
    base::milliseconds connect_timeout{3000};
    std::string content_type = "application/json";
    Route route{};
};

struct Response {
    int status = 0;
    std::string body;
    base::Duration took{};
    std::optional<int>
        certificate_days_left{}; ///< whole days until the server's expires, negative after; none without TLS
    std::string refusal{};       ///< of a 401: see base::SecretSource::why_refused()
};

/// Why there is no response. `tunnel` says nothing about the server, nor whether the request has reached it.
enum class FaultKind { unknown_host, refused, timed_out, tls, protocol, lost, tunnel };

/// What callers act on, beyond the kind.
enum class FaultDetail {
    none,
    certificate,   ///< tls: the server's certificate, or its key, is at fault
    not_connected, ///< timed_out: before the connection, with its TLS handshake, was made
};

struct Fault {
    FaultKind kind = FaultKind::lost;
    std::string reason; ///< "refused", "no answer within 2.0s", ...: lower case, no final stop, no URL
    base::Duration took{};
    base::Advice hint{}; ///< for a tunnel
    FaultDetail detail = FaultDetail::none;
};

/// The reason of a Fault, and what helps.
inline constexpr auto k_too_large = "answer larger than 128 MiB";
inline constexpr auto k_too_large_hint =
    "The cluster has too many objects to list at once. Commands about one vhost or one queue ask only for those.";

using Result = std::variant<Response, Fault>;

/// Speaks HTTP. One of the four seams: curl in the program, recorded answers in unit tests.
class Transport {
public:
    Transport() = default;
    Transport(Transport const&) = delete;
    Transport& operator=(Transport const&) = delete;
    virtual ~Transport() = default;

    /// Sends all requests at once and returns a result for each, in their order, at `deadline` at the latest (what has
    /// not answered by then is a Fault timed_out). Throws Interrupted. Not thread-safe: one Transport per thread.
    virtual std::vector<Result> perform(std::vector<Request> const& requests, base::TimePoint deadline,
                                        base::Stop const& stop) = 0;
    /// Closes the connections that it has kept. A node that shuts down waits 5 s for an idle one.
    virtual void disconnect() {}
};

/// The real one, over curl_multi: HTTP/1.1, redirects not followed, a body above 128 MiB is a Fault. Keeps connections
/// open; when a kept one turns out closed (RabbitMQ 4 closes idle ones after 5 s) the request is sent again on a new
/// one. POST and DELETE are sent once, on a new one. Goes straight to the node or by the request's route, past
/// http_proxy and its like: a health answer from behind a proxy would be about the proxy, and credentials stay between
/// the two ends. Has the layers of layers.hpp, which may exceed the deadline to test a tunnel or to renew a login.
std::unique_ptr<Transport> make_curl_transport();

/// Loads libcurl ahead of the first transport. Throws as make_curl_transport().
void load_curl();

} // namespace rmqha::http
