#pragma once

#include "base/clock.hpp"
#include "config/node.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::base {
class Stop;
}

namespace rmqha::failover {

/// What an administrator has a server take, as all do who come over the runtime socket; from most to least.
enum class Traffic { ready, drain, maintenance };

/// A server line of HAProxy's, as "show servers state" tells it.
struct HaproxyServer {
    std::string backend;
    std::string name;
    std::string address; ///< IP address
    std::string host;    ///< the name in the configuration that was resolved; empty when that is an address
    std::uint16_t port = 0;
    int initial_weight = 1; ///< as configured, 0 to 256
    Traffic traffic = Traffic::ready;
};

/// Reads the answer to "show servers state". Throws Error(protocol) when it is none. Pure.
std::vector<HaproxyServer> parse_servers(std::string const& text);

/// The servers that stand for the node: of its port, and its host by name or as one of `addresses` (what that name
/// resolves to). Pure.
std::vector<HaproxyServer> servers_of(config::Node const& node, std::vector<std::string> const& addresses,
                                      std::vector<HaproxyServer> const& servers);

/// HAProxy's runtime API: a Unix socket ("/run/haproxy/admin.sock") or "host:port", level admin. Commands go out one to
/// a connection. Thread-safe.
class Haproxy {
public:
    explicit Haproxy(std::string place) : m_place(std::move(place)) {}

    std::string const& place() const noexcept { return m_place; }
    /// Throws Error(usage) when it is neither a path nor host:port.
    void check_place() const;
    /// Throws Error: unavailable, timeout, protocol, all naming the place; Interrupted.
    std::vector<HaproxyServer> servers(base::TimePoint deadline, base::Stop const& stop) const;
    /// Makes the server so; `maintenance` ends its connections too, so that clients come to another. Throws as above,
    /// and Error(denied) when the socket does not allow it.
    void set(HaproxyServer const& server, Traffic traffic, base::TimePoint deadline, base::Stop const& stop) const;
    /// Percent of the weight in its configuration, 0 to 100, rounded up: a server that weighs 0 takes no traffic.
    void set_weight(HaproxyServer const& server, int percent, base::TimePoint deadline, base::Stop const& stop) const;

private:
    std::string ask(std::string const& command, base::TimePoint deadline, base::Stop const& stop) const;
    void order(std::string const& command, base::TimePoint deadline, base::Stop const& stop) const;

    std::string m_place;
};

} // namespace rmqha::failover
