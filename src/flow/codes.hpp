#pragma once

#include <algorithm>
#include <array>
#include <string_view>

namespace rmqha::flow {

inline constexpr char const* k_consumer_stuck = "CONSUMER-STUCK";
inline constexpr char const* k_consumer_prefetch = "CONSUMER-PREFETCH";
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

inline constexpr std::array<std::string_view, 12> k_codes{
    k_consumer_stuck,      k_consumer_prefetch, k_queue_full, k_queue_poison, k_queue_disk,   k_message_old,
    k_messages_unroutable, k_messages_dropped,  k_stream_lag, k_link_down,    k_link_stalled, k_logins_failing};

inline bool is_flow_code(std::string_view code)
{
    return std::ranges::find(k_codes, code) != k_codes.end();
}

} // namespace rmqha::flow
