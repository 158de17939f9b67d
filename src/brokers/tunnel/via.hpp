#pragma once

#include "base/tunnel.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

/// Ways to nodes that this host cannot reach directly: ssh, SOCKS and HTTP proxies, kubectl.
namespace rmqha::tunnel {

/// What --via names.
struct Via {
    enum class Kind { ssh, socks5, http, kubectl };

    Kind kind = Kind::ssh;
    std::string host{};     ///< without brackets
    std::uint16_t port = 0; ///< 0: from the ssh configuration
    std::string user{};
    std::string password{};     ///< of a proxy
    std::string ssh_config{};   ///< empty: the user's
    std::string kube_context{}; ///< empty: the current one
    std::string kube_namespace{};
};

/// Reads ssh://[USER@]HOST[:PORT], socks5:// or http://[USER:PASSWORD@]HOST[:PORT], or "kubectl". Throws Error(usage),
/// which never holds the password. Pure.
Via parse_via(std::string_view text);

/// See base::Tunnel::label(). Pure.
std::string label(Via const& via);

/// "host:port", with brackets around IPv6; without the port if that is 0.
std::string authority(std::string const& host, std::uint16_t port);

/// The pod to which "kubectl" forwards the ports of this host. Pure.
std::string pod_of(std::string const& host);

/// Opens nothing yet. Its processes end with it, and with this process however that ends.
std::shared_ptr<base::Tunnel> make_tunnel(Via const& via);

} // namespace rmqha::tunnel
