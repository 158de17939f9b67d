#include "tunnel/handshake.hpp"

#include "amqp/transport.hpp"
#include "base/encoding.hpp"
#include "base/units.hpp"
#include "base/wait.hpp"
#include "tunnel/kinds.hpp"

#include <fmt/format.h>
#include <sys/socket.h>

#include <cerrno>
#include <map>

namespace rmqha::tunnel {

namespace {

using Cause = base::TunnelError::Cause;

constexpr char k_socks_version = 5;
constexpr char k_no_login = 0;
constexpr char k_password_login = 2;
constexpr char k_ipv4 = 1;
constexpr char k_host_name = 3;

std::string with_length(std::string const& text)
{
    return static_cast<char>(text.size()) + text;
}

} // namespace

Handshake::Handshake(base::Fd connected, Via const& via, base::Advice hint, base::TimePoint deadline,
                     base::Stop const& stop)
    : m_socket(std::move(connected)), m_via(via), m_hint(std::move(hint)), m_deadline(deadline), m_stop(stop)
{
}

void Handshake::fail(std::string const& reason) const
{
    throw broken(label(m_via), reason, m_hint);
}

/// A new socket has room for far more than is ever sent here.
void Handshake::send(std::string const& bytes)
{
    if (::send(m_socket.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL) != std::ssize(bytes)) {
        fail("it closed the connection");
    }
}

std::string Handshake::receive(std::size_t count, Awaited awaited)
{
    std::string bytes(count, '\0');
    for (std::size_t filled = 0; filled < count;) {
        if (!base::wait_readable(m_socket.get(), m_deadline, m_stop)) {
            if (awaited == Awaited::node) {
                throw base::TunnelError(Cause::node_silent, "connecting timed out");
            }
            fail("it does not answer");
        }
        auto const got = ::recv(m_socket.get(), &bytes[filled], count - filled, 0);
        if (got == 0 || (got < 0 && errno != EAGAIN && errno != EINTR)) {
            // That is all the answer that ssh gives, also as somebody's SOCKS proxy.
            if (awaited == Awaited::node && (m_via.kind == Via::Kind::ssh || m_via.kind == Via::Kind::socks5)) {
                throw base::TunnelError(Cause::node_refused, m_via.kind == Via::Kind::ssh
                                                                 ? "connection refused, or no route from the ssh server"
                                                                 : "connection refused, or no route from the proxy");
            }
            fail("it closed the connection");
        }
        filled += got > 0 ? static_cast<std::size_t>(got) : 0;
    }
    return bytes;
}

void Handshake::greet_socks()
{
    bool const has_login = m_via.kind == Via::Kind::socks5 && !m_via.user.empty();
    send(k_socks_version +
         with_length(has_login ? std::string{k_no_login, k_password_login} : std::string{k_no_login}));
    auto const choice = receive(2, Awaited::proxy);
    if (choice[0] != k_socks_version) {
        fail("it is no SOCKS 5 proxy");
    }
    if (choice[1] == k_no_login) {
        return;
    }
    if (choice[1] != k_password_login || !has_login) {
        fail(has_login ? "it accepts no login by password" : "it requires a login");
    }
    send('\1' + with_length(m_via.user) + with_length(m_via.password));
    if (receive(2, Awaited::proxy)[1] != 0) {
        fail("it refused the user or the password");
    }
}

void Handshake::connect_socks(base::Tunnel::Target const& target)
{
    constexpr char k_connect = 1;
    constexpr char k_not_allowed = 2;
    static std::map<char, char const*> const k_about_node{
        {1, "the proxy cannot connect, or does not know the host name"},
        {3, "cannot connect: network is unreachable"},
        {4, "cannot connect: no route to host"},
        {5, "connection refused"},
        {6, "connecting timed out"}};
    if (target.host.size() > UINT8_MAX) {
        fail("the host name is too long for SOCKS");
    }
    send(std::string{k_socks_version, k_connect, 0, k_host_name} + with_length(target.host) +
         static_cast<char>(target.port >> 8U) + static_cast<char>(target.port));
    auto const reply = receive(4, Awaited::node);
    if (auto const known = k_about_node.find(reply[1]); known != k_about_node.end()) {
        throw base::TunnelError(Cause::node_refused, known->second);
    }
    if (reply[1] != 0) {
        fail(fmt::format("it {} connect to {} (SOCKS reply {})", reply[1] == k_not_allowed ? "may not" : "cannot",
                         authority(target.host, target.port), static_cast<int>(reply[1])));
    }
    std::size_t const address = reply[3] == k_ipv4        ? 4
                                : reply[3] == k_host_name ? static_cast<unsigned char>(receive(1, Awaited::proxy)[0])
                                                          : 16;
    receive(address + 2, Awaited::proxy);
}

int Handshake::http_status(std::string const& request, Awaited awaited)
{
    constexpr std::size_t k_longest_head = 16384;
    constexpr std::string_view k_version = "HTTP/1.";
    auto const login = m_via.user.empty() ? std::string()
                                          : fmt::format("Proxy-Authorization: Basic {}\r\n",
                                                        base::to_base64(m_via.user + ":" + m_via.password));
    send(request + login + "\r\n");
    auto head = receive(k_version.size(), awaited);
    while (head.starts_with(k_version) && !head.ends_with("\n\r\n") && !head.ends_with("\n\n") &&
           head.size() < k_longest_head) {
        head += receive(1, Awaited::proxy);
    }
    auto const status = base::parse_integer(head.substr(std::min(k_version.size() + 2, head.size()), 3), 100, 599);
    if (!status || head.size() >= k_longest_head) {
        fail("it is no HTTP proxy");
    }
    return static_cast<int>(*status);
}

void Handshake::connect_http(base::Tunnel::Target const& target)
{
    auto const where = authority(target.host, target.port);
    auto const status = http_status(fmt::format("CONNECT {0} HTTP/1.1\r\nHost: {0}\r\n", where), Awaited::node);
    if (status == 401 || status == 407) {
        fail(m_via.user.empty() ? "it requires a login" : "it refused the user or the password");
    }
    if (status >= 500 && status != 501) { // tinyproxy answers 500, Squid 503
        throw base::TunnelError(Cause::node_refused, fmt::format("the proxy cannot connect (HTTP status {})", status));
    }
    if (status / 100 != 2) {
        fail(fmt::format("it does not allow CONNECT to {} (HTTP status {})", where, status));
    }
}

void Handshake::ping_http()
{
    http_status(fmt::format("OPTIONS * HTTP/1.1\r\nHost: {}\r\nMax-Forwards: 0\r\n", authority(m_via.host, m_via.port)),
                Awaited::proxy);
}

base::Fd connect_to(std::string const& host, std::uint16_t port, base::TimePoint deadline, base::Stop const& stop)
{
    return amqp::connect_any(amqp::resolve(host, port, deadline, stop), deadline, stop);
}

} // namespace rmqha::tunnel
