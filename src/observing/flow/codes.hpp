#pragma once

#include "codes/table.hpp"

namespace rmqha::flow {

inline constexpr char const* k_consumer_stuck = "CONSUMER-STUCK";
inline constexpr char const* k_consumer_prefetch = "CONSUMER-PREFETCH";
inline constexpr char const* k_consumer_failing = "CONSUMER-FAILING";
inline constexpr char const* k_queue_full = "QUEUE-FULL";
inline constexpr char const* k_queue_poison = "QUEUE-POISON";
inline constexpr char const* k_queue_disk = "QUEUE-FILLS-DISK";
inline constexpr char const* k_message_old = "MESSAGE-OLD";
inline constexpr char const* k_messages_unroutable = "MESSAGES-UNROUTABLE";
inline constexpr char const* k_messages_dropped = "MESSAGES-DROPPED";
inline constexpr char const* k_stream_lag = "STREAM-LAG";
inline constexpr char const* k_link_down = "LINK-DOWN";
inline constexpr char const* k_link_stalled = "LINK-STALLED";
inline constexpr char const* k_logins_failing = "LOGINS-FAILING";
inline constexpr char const* k_limit_reached = "LIMIT-REACHED";

inline bool is_flow_code(std::string_view code)
{
    return codes::depends_on(code, codes::Fact::flow);
}

} // namespace rmqha::flow
