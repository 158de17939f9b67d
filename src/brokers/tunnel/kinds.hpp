#pragma once

#include "base/advice.hpp"

// Internal to src/tunnel.

#include "tunnel/via.hpp"

#include <chrono>
#include <vector>

namespace rmqha::tunnel {

/// A tunnel that does not answer a test within this time is broken.
inline constexpr std::chrono::seconds k_probe_time{2};

std::shared_ptr<base::Tunnel> make_proxy_tunnel(Via const& via);
std::shared_ptr<base::Tunnel> make_ssh_tunnel(Via const& via);
std::shared_ptr<base::Tunnel> make_pod_tunnel(Via const& via);

/// kubectl, with its context and namespace.
std::vector<std::string> kubectl_words(Via const& via);

/// An error of the tunnel itself.
base::TunnelError broken(std::string const& label, std::string const& reason, base::Advice hint);

} // namespace rmqha::tunnel
