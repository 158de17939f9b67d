#pragma once

#include <cstdint>
#include <string>

namespace rmqha::logs {

// UTF-16, as Windows and JSON's escapes have it, to UTF-8. All pure.

inline constexpr std::uint32_t k_no_letter = 0xFFFD; ///< stands for what is none

/// Whether a unit is the first half of a letter beyond the first 65,536.
constexpr bool is_first_half(std::uint32_t unit)
{
    return unit >= 0xD800 && unit < 0xDC00;
}

/// The letter that two halves make.
constexpr std::uint32_t letter_of(std::uint32_t first, std::uint32_t second)
{
    return 0x10000 + ((first & 0x3FF) << 10) + (second & 0x3FF);
}

void append_utf8(std::string& text, std::uint32_t letter);

} // namespace rmqha::logs
