#pragma once

#include <optional>
#include <string_view>

namespace rmqha::logs {

enum class Level { debug, info, notice, warning, error, critical, alert, emergency };

/// The level that a word names, in any form that log.file.formatter.level_format has: info, INFO, inf, noti, EMGC.
std::optional<Level> level_of(std::string_view word);

/// What stands before a message: "2026-01-31 12:00:00.123456+00:00 [info] <0.123.0>". From 3.9 on before each line of
/// it, up to 3.8 before the first alone.
struct Prefix {
    std::string_view text;  ///< all of it, without the blank that follows
    std::string_view stamp; ///< for parse_stamp, which has not seen it yet
    Level level = Level::info;
};

/// The prefix that a line begins with; nothing when it begins with none, such as a further line of a message. Looks at
/// the first bytes of the line only.
std::optional<Prefix> parse_prefix(std::string_view line);

} // namespace rmqha::logs
