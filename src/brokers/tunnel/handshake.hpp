#pragma once

#include "base/advice.hpp"

// Internal to src/tunnel.

#include "tunnel/via.hpp"

namespace rmqha::tunnel {

/// Asks a proxy for a connection, and reads no byte beyond its answer. All functions throw base::TunnelError.
class Handshake {
public:
    /// `via` and `stop` must outlive it. Errors of the proxy get `hint`.
    Handshake(base::Fd connected, Via const& via, base::Advice hint, base::TimePoint deadline, base::Stop const& stop);

    /// SOCKS 5 (RFC 1928), with user and password (RFC 1929) if there are any.
    void greet_socks();
    /// After greet_socks(). The proxy resolves the name.
    void connect_socks(base::Tunnel::Target const& target);
    /// CONNECT (RFC 9110, section 9.3.6).
    void connect_http(base::Tunnel::Target const& target);
    /// A request that an HTTP proxy answers by itself, with whatever status.
    void ping_http();

    /// The socket, which now leads to the target.
    base::Fd release() { return std::move(m_socket); }

private:
    enum class Awaited { proxy, node }; ///< whose silence it would be

    void send(std::string const& bytes);
    std::string receive(std::size_t count, Awaited awaited);
    int http_status(std::string const& request, Awaited awaited);
    [[noreturn]] void fail(std::string const& reason) const;

    base::Fd m_socket;
    Via const& m_via;
    base::Advice m_hint;
    base::TimePoint m_deadline;
    base::Stop const& m_stop;
};

/// A non-blocking socket. Throws base::Error with the reason alone.
base::Fd connect_to(std::string const& host, std::uint16_t port, base::TimePoint deadline, base::Stop const& stop);

} // namespace rmqha::tunnel
