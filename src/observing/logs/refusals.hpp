#pragma once

#include "base/advice.hpp"
#include "logs/repeats.hpp"

#include <string>

/// What the broker's text for a refusal means. All of it is pure.
namespace rmqha::logs {

/// How the text begins for what is no AMQP client.
inline constexpr char const* k_other_protocol = "another protocol on the AMQP port: ";

inline constexpr char const* k_limit_the_prefetch =
    "give these consumers a prefetch limit (basic.qos): without one, the broker sends more than a busy consumer reads";

base::Advice remedy_for_refusal(std::string const& text);

/// Whether healthy clients cause it again and again: by asking whether a queue exists, waiting for an exclusive one, or
/// probing the port.
bool may_be_intended(std::string const& text);

/// `: user "shop" on 10.0.0.5`, of the first few; empty if none is known.
std::string clients_text(Repeat const& refusal);

} // namespace rmqha::logs
