#include "release/version.hpp"

#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace rmqha::release {

std::string to_string(Series series)
{
    return fmt::format("{}.{}", series.major, series.minor);
}

std::string to_string(Version const& version)
{
    return version.patch ? fmt::format("{}.{}", to_string(version.series), *version.patch) : to_string(version.series);
}

std::optional<Version> parse_version(std::string_view text)
{
    std::array<int, 3> numbers{};
    std::size_t count = 0;
    while (count < numbers.size()) {
        auto const end = std::min(text.find_first_not_of("0123456789"), text.size());
        auto const number = base::parse_integer(text.substr(0, end), 0, 1000);
        if (!number) {
            return std::nullopt;
        }
        numbers.at(count++) = static_cast<int>(*number);
        text.remove_prefix(end);
        if (!text.starts_with('.')) {
            break;
        }
        text.remove_prefix(1);
    }
    bool const ends = text.empty() || (count == 3 && text.find_first_of("-+~.") == 0);
    if (count < 2 || !ends) {
        return std::nullopt;
    }
    return Version{{numbers[0], numbers[1]}, count == 3 ? std::optional(numbers[2]) : std::nullopt};
}

std::string series_text(std::string_view version)
{
    auto const parsed = parse_version(version);
    return parsed ? to_string(parsed->series) : std::string(version);
}

} // namespace rmqha::release
