#include "logs/members.hpp"

#include "logs/utf8.hpp"

#include <algorithm>
#include <charconv>

namespace rmqha::logs {
namespace {

/// The four hexadecimal digits at the beginning; nothing when there are others.
std::optional<std::uint32_t> hexadecimal(std::string_view text)
{
    constexpr std::size_t k_digits = 4;
    std::uint32_t unit = 0;
    auto const digits = text.substr(0, k_digits);
    auto const [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), unit, 16);
    return error == std::errc{} && end == digits.data() + k_digits ? std::optional(unit) : std::nullopt;
}

/// Takes "\\u00e9" or "\\ud83d\\ude00", behind its backslash, off the front.
void take_letter(std::string_view& text, std::string& to)
{
    auto unit = hexadecimal(text.substr(1)).value_or(k_no_letter);
    text.remove_prefix(std::min<std::size_t>(5, text.size()));
    if (is_first_half(unit) && text.starts_with("\\u")) {
        if (auto const second = hexadecimal(text.substr(2))) {
            unit = letter_of(unit, *second);
            text.remove_prefix(6);
        }
    }
    append_utf8(to, unit);
}

std::string unescaped(std::string_view text)
{
    std::string plain;
    plain.reserve(text.size());
    for (auto at = text.find('\\'); at != std::string_view::npos && at + 1 < text.size(); at = text.find('\\')) {
        plain += text.substr(0, at);
        text.remove_prefix(at + 1);
        auto const letter = text.front();
        if (letter == 'u') {
            take_letter(text, plain);
            continue;
        }
        constexpr std::string_view k_names = "nrtbf";
        constexpr std::string_view k_meanings = "\n\r\t\b\f";
        auto const known = k_names.find(letter);
        plain += known == std::string_view::npos ? letter : k_meanings[known];
        text.remove_prefix(1);
    }
    return plain += text;
}

std::string text_of_bytes(std::string_view list)
{
    std::string text;
    while (!list.empty()) {
        unsigned byte = 0;
        auto const [end, error] = std::from_chars(list.data(), list.data() + list.size(), byte);
        if (error == std::errc{} && byte < 256) {
            text += static_cast<char>(static_cast<unsigned char>(byte));
        }
        auto const length = std::max<std::size_t>(1, static_cast<std::size_t>(end - list.data()));
        list.remove_prefix(std::min(length, list.size()));
    }
    return text;
}

} // namespace

Members::Members(std::string_view line) : m_rest(line)
{
    skip_blanks();
    if (m_rest.starts_with('{')) {
        m_rest.remove_prefix(1);
    } else {
        m_rest = {};
    }
}

std::optional<Members::Member> Members::next()
{
    skip_blanks();
    if (m_rest.starts_with(',')) {
        m_rest.remove_prefix(1);
        skip_blanks();
    }
    if (!m_rest.starts_with('"')) {
        return std::nullopt;
    }
    auto const name = take_string();
    skip_blanks();
    if (!m_rest.starts_with(':')) {
        return std::nullopt;
    }
    m_rest.remove_prefix(1);
    skip_blanks();
    auto const value = take_value();
    return value.empty() ? std::nullopt : std::optional(Member{name.substr(1, name.size() - 2), value});
}

void Members::skip_blanks()
{
    m_rest.remove_prefix(std::min(m_rest.find_first_not_of(" \t\r"), m_rest.size()));
}

/// With its quotes; to the end when it has no second one.
std::string_view Members::take_string()
{
    std::size_t at = 1;
    while (at < m_rest.size() && m_rest[at] != '"') {
        at += m_rest[at] == '\\' ? 2U : 1U;
    }
    auto const text = m_rest.substr(0, at + 1);
    m_rest.remove_prefix(text.size());
    return text;
}

std::string_view Members::take_value()
{
    if (m_rest.starts_with('"')) {
        return take_string();
    }
    auto const from = m_rest;
    std::size_t depth = 0;
    while (!m_rest.empty()) {
        auto const letter = m_rest.front();
        if (letter == '"') {
            take_string();
            continue;
        }
        if (depth == 0 && (letter == ',' || letter == '}')) {
            break;
        }
        depth += letter == '{' || letter == '[' ? 1U : 0U;
        m_rest.remove_prefix(1);
        if ((letter == '}' || letter == ']') && --depth == 0) {
            break;
        }
    }
    auto const value = from.substr(0, from.size() - m_rest.size());
    return value.substr(0, value.find_last_not_of(" \t\r") + 1);
}

std::string text_of(std::string_view value)
{
    if (value.starts_with('"')) {
        value.remove_prefix(1);
        return unescaped(value.ends_with('"') ? value.substr(0, value.size() - 1) : value);
    }
    if (value.starts_with('[')) {
        return text_of_bytes(value.substr(1));
    }
    return value == "null" ? std::string() : std::string(value);
}

} // namespace rmqha::logs
