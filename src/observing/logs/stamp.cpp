#include "logs/stamp.hpp"

#include <algorithm>
#include <charconv>
#include <ctime>

namespace rmqha::logs {
namespace {

using namespace std::chrono;

/// The number that `length` digits from `at` on make; -1 when there are other letters.
int number_at(std::string_view text, std::size_t at, std::size_t length)
{
    int number = 0;
    if (at + length > text.size()) {
        return -1;
    }
    for (char const letter : text.substr(at, length)) {
        if (letter < '0' || letter > '9') {
            return -1;
        }
        number = number * 10 + (letter - '0');
    }
    return number;
}

/// Takes ".123456" off the front; the digits beyond microseconds are dropped.
std::optional<microseconds> take_fraction(std::string_view& text)
{
    if (!text.starts_with('.')) {
        return microseconds(0);
    }
    text.remove_prefix(1);
    auto const length = std::min(text.find_first_not_of("0123456789"), text.size());
    auto const used = std::min<std::size_t>(length, 6);
    auto fraction = number_at(text, 0, used);
    if (length == 0 || fraction < 0) {
        return std::nullopt;
    }
    for (auto digits = used; digits < 6; ++digits) {
        fraction *= 10;
    }
    text.remove_prefix(length);
    return microseconds(fraction);
}

/// Since 1970: seconds, also with a fraction, or microseconds.
std::optional<Time> parse_epoch(std::string_view text)
{
    constexpr std::size_t k_fewest_digits = 9;      // from 1973 on
    constexpr std::size_t k_digits_of_seconds = 11; // until the year 5138
    std::int64_t number = 0;
    auto const [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc{} || number < 0) {
        return std::nullopt;
    }
    auto const digits = static_cast<std::size_t>(end - text.data());
    if (digits < k_fewest_digits) {
        return std::nullopt;
    }
    text.remove_prefix(digits);
    if (digits > k_digits_of_seconds) {
        return text.empty() ? std::optional(Time(microseconds(number))) : std::nullopt;
    }
    auto const fraction = take_fraction(text);
    return fraction && text.empty() ? std::optional(Time(seconds(number) + *fraction)) : std::nullopt;
}

} // namespace

seconds LocalZone::ahead_at(local_seconds local)
{
    auto const hour = floor<hours>(local);
    if (m_hour != hour) {
        year_month_day const date(floor<days>(local));
        hh_mm_ss const clock(local - floor<days>(local));
        std::tm fields{};
        fields.tm_year = static_cast<int>(date.year()) - 1900;
        fields.tm_mon = static_cast<int>(static_cast<unsigned>(date.month())) - 1;
        fields.tm_mday = static_cast<int>(static_cast<unsigned>(date.day()));
        fields.tm_hour = static_cast<int>(clock.hours().count());
        fields.tm_min = static_cast<int>(clock.minutes().count());
        fields.tm_sec = static_cast<int>(clock.seconds().count());
        fields.tm_isdst = -1; // the library knows
        auto const utc = std::mktime(&fields);
        m_ahead = local.time_since_epoch() - seconds(utc);
        m_hour = hour;
    }
    return m_ahead;
}

std::optional<Time> parse_stamp(std::string_view text, LocalZone& zone)
{
    constexpr std::size_t k_whole_seconds = 19; // of "2026-01-31 12:00:00"
    if (text.size() < k_whole_seconds || text[4] != '-') {
        return parse_epoch(text);
    }
    auto const hour = number_at(text, 11, 2);
    auto const minute = number_at(text, 14, 2);
    auto const second = number_at(text, 17, 2);
    year_month_day const date(year(number_at(text, 0, 4)), month(static_cast<unsigned>(number_at(text, 5, 2))),
                              day(static_cast<unsigned>(number_at(text, 8, 2))));
    if (!date.ok() || static_cast<int>(date.year()) < 1970 || hour < 0 || hour > 23 || minute < 0 || minute > 59 ||
        second < 0 || second > 60 || text[7] != '-' || text[13] != ':' || text[16] != ':' ||
        (text[10] != ' ' && text[10] != 'T')) {
        return std::nullopt;
    }
    auto const local = local_days(date) + hours(hour) + minutes(minute) + seconds(second);
    text.remove_prefix(k_whole_seconds);
    auto const fraction = take_fraction(text);
    if (!fraction) {
        return std::nullopt;
    }
    seconds ahead{0};
    if (text.empty()) {
        ahead = zone.ahead_at(local);
    } else if (text != "Z" && text != "z") {
        bool const colon = text.size() == 6 && text[3] == ':';
        auto const zone_hours = number_at(text, 1, 2);
        auto const zone_minutes = number_at(text, colon ? 4 : 3, 2);
        if ((!colon && text.size() != 5) || (text[0] != '+' && text[0] != '-') || zone_hours < 0 || zone_minutes < 0) {
            return std::nullopt;
        }
        ahead = hours(zone_hours) + minutes(zone_minutes);
        ahead = text[0] == '-' ? -ahead : ahead;
    }
    return Time(local.time_since_epoch() - ahead + *fraction);
}

} // namespace rmqha::logs
