#include "logs/prefix.hpp"

#include <array>
#include <cstring>

namespace rmqha::logs {
namespace {

constexpr std::size_t k_longest_stamp = 40;
constexpr std::size_t k_longest_level = 9; // "emergency"
constexpr std::size_t k_longest_pid = 40;  // "<0.1234567.0>", and with room

struct Name {
    std::string_view name;
    Level level;
};
/// Source: rabbit_logger_fmt_helpers.erl; lager, up to 3.8, has the full names alone.
constexpr std::array k_names{
    Name{"info", Level::info},      Name{"warning", Level::warning}, Name{"error", Level::error},
    Name{"notice", Level::notice},  Name{"debug", Level::debug},     Name{"warn", Level::warning},
    Name{"erro", Level::error},     Name{"noti", Level::notice},     Name{"dbug", Level::debug},
    Name{"inf", Level::info},       Name{"wrn", Level::warning},     Name{"err", Level::error},
    Name{"ntc", Level::notice},     Name{"dbg", Level::debug},       Name{"critical", Level::critical},
    Name{"crit", Level::critical},  Name{"crt", Level::critical},    Name{"alert", Level::alert},
    Name{"alrt", Level::alert},     Name{"alt", Level::alert},       Name{"emergency", Level::emergency},
    Name{"emgc", Level::emergency}, Name{"emg", Level::emergency}};

/// Where `letter` is within `length` bytes from `from` on; npos when it is not.
std::size_t find_near(std::string_view line, char letter, std::size_t from, std::size_t length)
{
    if (from >= line.size()) {
        return std::string_view::npos;
    }
    length = std::min(length, line.size() - from);
    auto const* const found = static_cast<char const*>(std::memchr(line.data() + from, letter, length));
    return found == nullptr ? std::string_view::npos : static_cast<std::size_t>(found - line.data());
}

} // namespace

std::optional<Level> level_of(std::string_view word)
{
    std::array<char, k_longest_level> lower{};
    if (word.size() > lower.size()) {
        return std::nullopt;
    }
    for (std::size_t i = 0; i < word.size(); ++i) {
        lower[i] = word[i] >= 'A' && word[i] <= 'Z' ? static_cast<char>(word[i] - 'A' + 'a') : word[i];
    }
    std::string_view const name(lower.data(), word.size());
    for (auto const& known : k_names) {
        if (known.name == name) {
            return known.level;
        }
    }
    return std::nullopt;
}

std::optional<Prefix> parse_prefix(std::string_view line)
{
    constexpr auto npos = std::string_view::npos;
    if (line.empty() || line[0] < '0' || line[0] > '9') { // most lines that have none
        return std::nullopt;
    }
    auto const open = find_near(line, '[', 0, k_longest_stamp);
    if (open == npos || open < 2 || line[open - 1] != ' ') {
        return std::nullopt;
    }
    auto const close = find_near(line, ']', open + 1, k_longest_level + 1);
    if (close == npos || line.substr(close + 1, 2) != " <") {
        return std::nullopt;
    }
    auto const end = find_near(line, '>', close + 3, k_longest_pid);
    if (end == npos || (end + 1 < line.size() && line[end + 1] != ' ')) {
        return std::nullopt;
    }
    auto const level = level_of(line.substr(open + 1, close - open - 1));
    if (!level) {
        return std::nullopt;
    }
    return Prefix{line.substr(0, end + 1), line.substr(0, open - 1), *level};
}

} // namespace rmqha::logs
