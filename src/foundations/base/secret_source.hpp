#pragma once

#include <string>

namespace rmqha::base {

class Stop;

inline constexpr char const* k_token_hint = "Get a token that the broker accepts; see TOKENS in rmqha(1).";

/// A password or token that may change while a command runs. Thread-safe.
class SecretSource {
public:
    SecretSource() = default;
    SecretSource(SecretSource const&) = delete;
    SecretSource& operator=(SecretSource const&) = delete;
    virtual ~SecretSource() = default;

    /// Never waits.
    virtual std::string current() const = 0;
    /// Call it when a broker has refused `secret`. True if current() is another one now. Throws Interrupted.
    virtual bool replace(std::string const& secret, Stop const& stop) = 0;
    /// "the token from file /run/token expired 3m ago"; empty for a password.
    virtual std::string why_refused(std::string const& secret) const = 0;
};

} // namespace rmqha::base
