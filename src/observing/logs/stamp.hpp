#pragma once

#include <chrono>
#include <optional>
#include <string_view>

namespace rmqha::logs {

/// When something was logged. RabbitMQ tells microseconds from 3.9 on, milliseconds before.
using Time = std::chrono::sys_time<std::chrono::microseconds>;

/// How far ahead of UTC the local time of this process (TZ) is: RabbitMQ 3.8 logs local times without their zone. Asks
/// once for each hour. Not thread-safe.
class LocalZone {
public:
    std::chrono::seconds ahead_at(std::chrono::local_seconds local);

private:
    std::optional<std::chrono::local_time<std::chrono::hours>> m_hour;
    std::chrono::seconds m_ahead{0};
};

/// Reads what RabbitMQ begins its lines with: "2026-01-31 12:00:00.123456+00:00" (or with T, Z or +0000; without a zone
/// it is local time), or seconds or microseconds since 1970. Nothing when it is no such time.
std::optional<Time> parse_stamp(std::string_view text, LocalZone& zone);

} // namespace rmqha::logs
