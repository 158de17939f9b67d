#include "deploy/names.hpp"

#include "base/error.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::deploy {

void require_name(std::string const& what, std::string const& text, std::string_view more)
{
    constexpr std::string_view k_letters = "abcdefghijklmnopqrstuvwxyz0123456789-";
    bool const good =
        !text.empty() && text.size() <= 253 && text.front() != '-' && text.front() != '.' && text.back() != '-' &&
        std::ranges::all_of(text, [&](char letter) { return k_letters.contains(letter) || more.contains(letter); });
    if (!good) {
        throw base::Error(base::ExitCode::usage, fmt::format("{} \"{}\": not a valid name", what, text),
                          fmt::format("Use lower-case letters, digits and hyphens{}.",
                                      more.empty() ? "" : fmt::format(", or any of {}", more)));
    }
}

} // namespace rmqha::deploy
