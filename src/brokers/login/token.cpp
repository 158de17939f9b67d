#include "login/token.hpp"

#include "base/encoding.hpp"
#include "base/error.hpp"
#include "base/json.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::login {

std::optional<Claims> claims_of(std::string const& text)
{
    constexpr double k_latest = 9e9; // seconds since 1970; the clock ends soon after
    if (std::ranges::count(text, '.') != 2) {
        return std::nullopt;
    }
    auto payload = text.substr(text.find('.') + 1, text.rfind('.') - text.find('.') - 1);
    std::ranges::replace(payload, '-', '+');
    std::ranges::replace(payload, '_', '/');
    payload.append((4 - payload.size() % 4) % 4, '=');
    auto const json = base::parsed_json<nlohmann::json>(base::from_base64(payload).value_or(""));
    if (!json.is_object()) {
        return std::nullopt;
    }
    Claims claims;
    if (auto const subject = json.find("sub"); subject != json.end() && subject->is_string()) {
        claims.subject = subject->get<std::string>();
    }
    if (auto const end = json.find("exp"); end != json.end() && end->is_number()) {
        claims.expires =
            WallTime(std::chrono::seconds(static_cast<std::int64_t>(std::clamp(end->get<double>(), 0.0, k_latest))));
    }
    return claims;
}

Secret token_in(std::string const& line, std::string const& origin)
{
    constexpr std::string_view k_scheme = "Bearer ";
    auto text = line.substr(0, line.find_last_not_of(" \t") + 1);
    text.erase(0, text.find_first_not_of(" \t"));
    text.erase(0, text.starts_with(k_scheme) ? k_scheme.size() : 0);
    if (text.empty() ||
        !std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~' && c != '{' && c != '"'; })) {
        throw base::Error(base::ExitCode::config, fmt::format("{}: this is not a token", origin),
                          "The first line must be the access token alone, without JSON or quotes around it.");
    }
    return {.text = text, .expires = claims_of(text).value_or(Claims{}).expires};
}

base::Duration time_to_renewal(Secret const& token, WallTime now)
{
    using namespace std::chrono_literals;
    if (!token.expires) {
        return 1min;
    }
    auto const left = *token.expires - now;
    return left > 0s ? std::clamp<base::Duration>(left / 3 * 2, 1s, 1h) : std::clamp<base::Duration>(-left, 1s, 30s);
}

} // namespace rmqha::login
