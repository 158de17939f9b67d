#pragma once

#include "base/clock.hpp"
#include "base/fd.hpp"
#include "serve/http.hpp"

#include <memory>
#include <string>

namespace rmqha::serve {

/// Both in PEM.
struct ServerTls {
    std::string certificate; ///< with its chain
    std::string key;
};

struct HttpLimits {
    unsigned clients = 200;                                  ///< at once; one more, and the longest idle goes
    base::milliseconds head_time = std::chrono::seconds(10); ///< for the head of a request, however it trickles in
};

/// Serves HTTP/1.1, or HTTPS (TLS 1.2 and 1.3), from one thread of its own until it is destroyed. A client that says or
/// takes nothing for 30 s is let go, and holds up nobody meanwhile.
class HttpServer {
public:
    /// `socket` listens. Without `tls` it is HTTP. Throws Error(config) when certificate and key are of no use, and
    /// Error(unavailable) when the server cannot be started.
    HttpServer(base::Fd socket, Handler handler, ServerTls const* tls = nullptr, HttpLimits const& limits = {});
    HttpServer(HttpServer const&) = delete;
    HttpServer& operator=(HttpServer const&) = delete;
    ~HttpServer();

private:
    struct Daemon;
    std::unique_ptr<Daemon> m_daemon;
};

} // namespace rmqha::serve
