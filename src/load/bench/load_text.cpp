#include "bench/load_text.hpp"

#include "base/error.hpp"
#include "base/units.hpp"
#include "bench/stamp.hpp"

#include <utility>

namespace rmqha::bench {

using base::Error;
using base::ExitCode;

namespace {

/// "A..B" as both, anything else as itself and nothing.
std::pair<std::string, std::optional<std::string>> ends_of(std::string const& text)
{
    constexpr std::string_view k_to = "..";
    auto const at = text.find(k_to);
    return at == std::string::npos ? std::pair{text, std::optional<std::string>{}}
                                   : std::pair{text.substr(0, at), std::optional(text.substr(at + k_to.size()))};
}

std::size_t parse_body_size(std::string const& text, std::string const& option)
{
    constexpr std::uint64_t k_most = 64U << 20U;
    auto const size = base::parse_size(text);
    if (!size || *size < Stamp::k_size || *size > k_most) {
        throw Error(ExitCode::usage, fmt::format("{}: \"{}\" is not a message size", option, text),
                    fmt::format("Give a size (100, 4KiB), several to use in turn (100,4KiB) or a range (100..4KiB). "
                                "The minimum is {} bytes, for the sequence number and timestamp; the maximum is 64MiB.",
                                Stamp::k_size));
    }
    return *size;
}

double parse_messages(std::string const& text, std::int64_t least, std::string const& option)
{
    constexpr std::int64_t k_most = 100'000'000;
    auto const rate = base::parse_integer(text, least, k_most);
    if (!rate) {
        throw Error(ExitCode::usage, fmt::format("{}: \"{}\" is not a number of messages per second", option, text),
                    "Write 5000, or 0..50000 with --ramp 60s for a rate that grows.");
    }
    return static_cast<double>(*rate);
}

} // namespace

BodySizes parse_body_sizes(std::string const& text, std::string const& option)
{
    auto const [first, last] = ends_of(text);
    if (last) {
        std::vector<std::size_t> const ends{parse_body_size(first, option), parse_body_size(*last, option)};
        if (ends.front() > ends.back()) {
            throw Error(ExitCode::usage, fmt::format("{}: \"{}\" starts above its end", option, text),
                        "Write the smaller one first.");
        }
        return {.sizes = ends, .random = true};
    }
    BodySizes sizes{.sizes = {}};
    for (std::size_t at = 0; at <= text.size();) {
        auto const comma = std::min(text.find(',', at), text.size());
        sizes.sizes.push_back(parse_body_size(text.substr(at, comma - at), option));
        at = comma + 1;
    }
    return sizes;
}

Rate parse_rate(std::string const& text, base::Duration ramp, std::string const& option)
{
    auto const [first, last] = ends_of(text);
    if (!last) {
        return {.from = 0, .to = parse_messages(first, 1, option), .ramp = ramp};
    }
    if (ramp == base::Duration::zero()) {
        throw Error(ExitCode::usage, fmt::format("{}: \"{}\" needs a ramp time", option, text), "Add --ramp 60s.");
    }
    return {.from = parse_messages(first, 0, option), .to = parse_messages(*last, 1, option), .ramp = ramp};
}

} // namespace rmqha::bench
