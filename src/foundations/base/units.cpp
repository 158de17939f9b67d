#include "base/units.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cmath>

namespace rmqha::base {

namespace {

struct Unit {
    std::string_view name;
    double factor;
};

constexpr std::array k_time_units{Unit{"ms", 1}, Unit{"s", 1e3}, Unit{"m", 60e3}, Unit{"h", 3600e3},
                                  Unit{"d", 86400e3}, Unit{"D", 86400e3}}; // max-age spells days "D"
/// In small letters. A letter alone counts by 1000, as RabbitMQ reads it since 3.13.
constexpr std::array k_size_units{Unit{"", 1},
                                  Unit{"b", 1},
                                  Unit{"k", 1e3},
                                  Unit{"kb", 1e3},
                                  Unit{"m", 1e6},
                                  Unit{"mb", 1e6},
                                  Unit{"g", 1e9},
                                  Unit{"gb", 1e9},
                                  Unit{"t", 1e12},
                                  Unit{"tb", 1e12},
                                  Unit{"kib", 1024.0},
                                  Unit{"mib", 1048576.0},
                                  Unit{"gib", 1073741824.0},
                                  Unit{"tib", 1099511627776.0}};

struct Quantity {
    double value = 0; ///< in units of factor 1
    double factor = 1;
};

template <std::size_t N>
std::optional<Quantity> parse_with_unit(std::string_view text, std::array<Unit, N> const& units)
{
    auto const digits = text.find_first_not_of("0123456789.");
    auto const number = text.substr(0, digits);
    auto const name = digits == std::string_view::npos ? std::string_view{} : text.substr(digits);
    double value = 0;
    auto const [end, error] =
        std::from_chars(number.data(), number.data() + number.size(), value, std::chars_format::fixed);
    if (number.empty() || error != std::errc{} || end != number.data() + number.size()) {
        return std::nullopt;
    }
    for (auto const& unit : units) {
        if (unit.name == name) {
            return Quantity{value * unit.factor, unit.factor};
        }
    }
    return std::nullopt;
}

} // namespace

std::optional<milliseconds> parse_duration(std::string_view text)
{
    constexpr double k_thousand_days = 1000 * 86400e3;
    constexpr std::string_view k_number = "0123456789.";
    double total = 0;
    double last_factor = k_thousand_days;
    do { // "1h30m": parts, each of a smaller unit than the one before
        auto const unit = std::min(text.find_first_not_of(k_number), text.size());
        auto const end = std::min(text.find_first_of(k_number, unit), text.size());
        auto const part = parse_with_unit(text.substr(0, end), k_time_units);
        if (!part || part->factor >= last_factor) {
            return std::nullopt;
        }
        total += part->value;
        last_factor = part->factor;
        text.remove_prefix(end);
    } while (!text.empty());
    return total > k_thousand_days ? std::nullopt : std::optional(milliseconds(std::llround(total)));
}

std::optional<std::uint64_t> parse_size(std::string_view text)
{
    std::string small(text);
    std::ranges::transform(small, small.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    auto const size = parse_with_unit(small, k_size_units);
    constexpr double k_most = 9.2e18;
    // "100.000" is a hundred thousand to many who write it, and there is no part of a byte.
    bool const part_of_byte = size && size->factor == 1 && text.find('.') != std::string_view::npos;
    if (!size || size->value > k_most || part_of_byte) {
        return std::nullopt;
    }
    return static_cast<std::uint64_t>(std::llround(size->value));
}

std::optional<double> parse_percent(std::string_view text)
{
    auto const share = parse_with_unit(text, std::array{Unit{"%", 0.01}});
    return share ? std::optional(share->value) : std::nullopt;
}

std::optional<std::int64_t> parse_integer(std::string_view text, std::int64_t low, std::int64_t high)
{
    std::int64_t value = 0;
    auto const [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (text.empty() || error != std::errc{} || end != text.data() + text.size() || value < low || value > high) {
        return std::nullopt;
    }
    return value;
}

std::string format_duration(Duration duration)
{
    using namespace std::chrono;
    if (duration < Duration::zero()) {
        return "-" + format_duration(-duration);
    }
    auto const ms = duration_cast<std::chrono::duration<double, std::milli>>(duration).count();
    if (ms < 9.95) {
        return fmt::format("{:.1f}ms", ms);
    }
    if (ms < 999.5) {
        return fmt::format("{:.0f}ms", ms);
    }
    if (ms < 59'950) {
        return fmt::format("{:.1f}s", ms / 1000);
    }
    auto const total = std::llround(ms / 1000);
    auto const two = [](long long high, char const* high_unit, long long low, char const* low_unit) {
        return low == 0 ? fmt::format("{}{}", high, high_unit)
                        : fmt::format("{}{}{}{}", high, high_unit, low, low_unit);
    };
    if (total < 3600) {
        return two(total / 60, "m", total % 60, "s");
    }
    if (total < 86400) {
        return two(total / 3600, "h", total % 3600 / 60, "m");
    }
    return two(total / 86400, "d", total % 86400 / 3600, "h");
}

double in_ms(Duration duration)
{
    return std::chrono::duration<double, std::milli>(duration).count();
}

std::string format_size(std::uint64_t bytes)
{
    constexpr std::array k_names{"KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};
    if (bytes < 1024) {
        return fmt::format("{} B", bytes);
    }
    auto value = static_cast<double>(bytes) / 1024;
    std::size_t name = 0;
    while (value >= 1023.95 && name + 1 < k_names.size()) {
        value /= 1024;
        ++name;
    }
    return fmt::format("{:.1f} {}", value, k_names.at(name));
}

std::string format_count(std::uint64_t count)
{
    auto text = std::to_string(count);
    for (auto at = static_cast<std::ptrdiff_t>(text.size()) - 3; at > 0; at -= 3) {
        text.insert(static_cast<std::size_t>(at), ",");
    }
    return text;
}

std::string counted(std::uint64_t count, std::string_view noun)
{
    return fmt::format("{} {}{}", format_count(count), noun, count == 1 ? "" : "s");
}

std::optional<std::chrono::system_clock::time_point> parse_time(std::string_view text)
{
    using namespace std::chrono;
    auto const take = [&text](std::size_t digits, std::int64_t high) -> std::optional<std::int64_t> {
        auto const part = text.substr(0, digits);
        auto const all_digits = part.find_first_not_of("0123456789") == std::string_view::npos;
        text.remove_prefix(part.size());
        return part.size() == digits && all_digits ? parse_integer(part, 0, high) : std::nullopt;
    };
    auto const skip = [&text](std::string_view any_of) -> char {
        if (text.empty() || any_of.find(text.front()) == std::string_view::npos) {
            return '\0';
        }
        char const found = text.front();
        text.remove_prefix(1);
        return found;
    };
    auto const years = take(4, 9999);
    auto const months = skip("-") != '\0' ? take(2, 12) : std::nullopt;
    auto const days_of_month = skip("-") != '\0' ? take(2, 31) : std::nullopt;
    if (!years || !months || !days_of_month) {
        return std::nullopt;
    }
    year_month_day const date(year(static_cast<int>(*years)), month(static_cast<unsigned>(*months)),
                              day(static_cast<unsigned>(*days_of_month)));
    if (!date.ok() || *years < 1970) {
        return std::nullopt;
    }
    constexpr auto k_last_date = year(2261) / December / 31; // a time_point counts nanoseconds, up to 2262-04-11
    system_clock::time_point time = sys_days(std::min(date, k_last_date));
    if (text.empty()) {
        return time;
    }
    auto const hour = skip("Tt ") != '\0' ? take(2, 23) : std::nullopt;
    auto const minute = skip(":") != '\0' ? take(2, 59) : std::nullopt;
    auto const second = skip(":") != '\0' ? take(2, 60) : std::nullopt; // 60: a leap second
    if (!hour || !minute || !second) {
        return std::nullopt;
    }
    time += hours(*hour) + minutes(*minute) + seconds(*second);
    if (skip(".") != '\0') {
        auto const length = std::min(text.find_first_not_of("0123456789"), text.size());
        auto const digits = text.substr(0, std::min<std::size_t>(length, 3));
        auto const fraction = parse_integer(digits, 0, 999);
        if (!fraction) {
            return std::nullopt;
        }
        constexpr std::array k_scale{1000, 100, 10, 1};
        time += milliseconds(*fraction * k_scale.at(digits.size()));
        text.remove_prefix(length);
    }
    char const zone = skip("Zz+-");
    if (zone == '+' || zone == '-') {
        auto const zone_hours = take(2, 23);
        auto const zone_minutes = skip(":") != '\0' ? take(2, 59) : std::nullopt;
        if (!zone_hours || !zone_minutes) {
            return std::nullopt;
        }
        auto const ahead = hours(*zone_hours) + minutes(*zone_minutes);
        time += zone == '+' ? -ahead : ahead;
    }
    return zone != '\0' && text.empty() ? std::optional(time) : std::nullopt;
}

std::string format_time(std::chrono::system_clock::time_point time)
{
    auto const whole = std::chrono::floor<milliseconds>(time);
    auto const ms = (whole.time_since_epoch() % std::chrono::seconds(1)).count();
    return fmt::format("{:%Y-%m-%dT%H:%M:%S}.{:03}Z", fmt::gmtime(std::chrono::system_clock::to_time_t(whole)), ms);
}

} // namespace rmqha::base
