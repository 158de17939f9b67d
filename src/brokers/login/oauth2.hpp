#pragma once

#include "config/settings.hpp"
#include "http/transport.hpp"
#include "login/token.hpp"

namespace rmqha::login {

/// Gets a token by the client credentials grant (RFC 6749, section 4.4); user and password of `client` are its ID and
/// secret. Throws Error: denied if the server refuses, else unavailable or protocol. Throws Interrupted.
Secret request_token(http::Transport& transport, config::TokenSettings const& settings, base::Credentials const& client,
                     base::TimePoint deadline, base::Stop const& stop);

} // namespace rmqha::login
