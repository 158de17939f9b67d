#pragma once

#include "http/transport.hpp"

namespace rmqha::http {

/// Opens the tunnels of the requests. A fault that may be the tunnel's is FaultKind::tunnel, never the node's; a GET
/// that met one is sent once more, through a tunnel that was opened again.
std::unique_ptr<Transport> with_tunnels(std::unique_ptr<Transport> direct);

/// RabbitMQ also answers 401 when the user only lacks a permission, and then spells it "not_authorised", with an s.
/// 3.8 always spells it so, and gives the reason "Login failed".
bool is_login_refused(Result const& result);

/// Sends the current password or token. If that is refused and another can be had, it repeats the request.
std::unique_ptr<Transport> with_renewed_logins(std::unique_ptr<Transport> inner);

} // namespace rmqha::http
