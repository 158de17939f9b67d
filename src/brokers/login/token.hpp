#pragma once

#include "base/clock.hpp"

#include <chrono>
#include <optional>
#include <string>

/// Logins that change while a command runs: tokens that expire, and passwords that are rotated.
namespace rmqha::login {

using WallTime = std::chrono::system_clock::time_point;

/// A password or a token.
struct Secret {
    std::string text;
    std::optional<WallTime> expires{}; ///< nothing: not known
};

/// What a JSON Web Token (RFC 7519) says of itself. Its signature is the broker's business.
struct Claims {
    std::string subject{};
    std::optional<WallTime> expires{};
};

/// Nothing if `text` is no such token. Pure.
std::optional<Claims> claims_of(std::string const& text);

/// The token in `line`, without spaces around it or "Bearer" before it. Throws Error(config), naming `origin`, if an
/// HTTP header cannot hold it. Pure.
Secret token_in(std::string const& line, std::string const& origin);

/// How long to wait before fetching the next token: until a third of this one's time is left, which is also the rule
/// after a fetch that failed or gave the same token. Pure.
base::Duration time_to_renewal(Secret const& token, WallTime now);

} // namespace rmqha::login
