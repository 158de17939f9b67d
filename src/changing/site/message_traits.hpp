#pragma once

#include "amqp/message.hpp"
#include "base/clock.hpp"

namespace rmqha::site {

/// What some messages have that a move may not keep. Pure.
struct MessageTraits {
    bool has_user_id = false;
    bool has_amqp10_marks = false;
    base::milliseconds longest_ttl{};

    void add(amqp::Properties const& properties);
    void add(MessageTraits const& other);
    bool operator==(MessageTraits const&) const = default;
};

} // namespace rmqha::site
