#include "bench/verdict.hpp"

#include "base/error.hpp"
#include "base/spelling.hpp"
#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

namespace rmqha::bench {
namespace {

using base::Error;
using base::ExitCode;
using Comparison = Assertion::Comparison;

struct Sign {
    std::string_view text;
    Comparison comparison;
};
/// The longer ones first, so that "<=" is no "<".
constexpr std::array k_signs{Sign{"<=", Comparison::at_most}, Sign{">=", Comparison::at_least},
                             Sign{"==", Comparison::equal},   Sign{"!=", Comparison::unequal},
                             Sign{"<", Comparison::less},     Sign{">", Comparison::more},
                             Sign{"=", Comparison::equal}};

struct Factor {
    std::string_view unit;
    double factor;
};
constexpr std::array k_durations{Factor{"ns", 1},   Factor{"us", 1e3}, Factor{"µs", 1e3},
                                 Factor{"ms", 1e6}, Factor{"s", 1e9},  Factor{"m", 60e9}};
constexpr std::array k_numbers{Factor{"", 1}, Factor{"k", 1e3}, Factor{"M", 1e6}};

template <std::size_t N>
std::optional<double> parse_number(std::string_view text, std::array<Factor, N> const& units)
{
    double value = 0;
    auto const* const end = text.data() + text.size();
    auto const [rest, error] = std::from_chars(text.data(), end, value, std::chars_format::fixed);
    if (error != std::errc{} || !(value >= 0)) {
        return std::nullopt;
    }
    auto const* const unit =
        std::ranges::find(units, std::string_view(rest, static_cast<std::size_t>(end - rest)), &Factor::unit);
    return unit == units.end() ? std::nullopt : std::optional(value * unit->factor);
}

std::string_view trimmed(std::string_view text)
{
    auto const first = text.find_first_not_of(' ');
    return first == std::string_view::npos ? std::string_view{}
                                           : text.substr(first, text.find_last_not_of(' ') - first + 1);
}

bool holds(double value, Comparison comparison, double wanted)
{
    switch (comparison) {
    case Comparison::less:
        return value < wanted;
    case Comparison::at_most:
        return value <= wanted;
    case Comparison::more:
        return value > wanted;
    case Comparison::at_least:
        return value >= wanted;
    case Comparison::equal:
        return value == wanted;
    case Comparison::unequal:
        break;
    }
    return value != wanted;
}

/// Rates are compared as they are shown, in whole messages a second: a run that keeps its rate is a few messages short
/// of it, those under way at the end.
double compared(Figure const& figure)
{
    return figure.unit == Unit::rate ? std::round(figure.value) : figure.value;
}

} // namespace

Assertion parse_assertion(std::string const& text)
{
    return parse_assertion(
        text, {.names = figure_names(),
               .unit_of = unit_of,
               .more = ", any other percentile, and the latency of one step: confirm.p99, consume.p99, delay.p99"});
}

Assertion parse_assertion(std::string const& text, Vocabulary const& vocabulary)
{
    auto const at = text.find_first_of("<>=!");
    auto const rest = std::string_view(text).substr(std::min(at, text.size()));
    auto const* const sign =
        std::ranges::find_if(k_signs, [&](auto const& each) { return rest.starts_with(each.text); });
    if (sign == k_signs.end()) {
        throw Error(ExitCode::usage, fmt::format("\"{}\" is not an assertion", text),
                    "Write a metric, a comparison and a number: p99<20ms, rate>=20000, lost==0.");
    }
    std::string const figure(trimmed(std::string_view(text).substr(0, at)));
    auto const unit = vocabulary.unit_of(figure);
    if (!unit) {
        throw Error(ExitCode::usage, fmt::format("\"{}\": unknown metric \"{}\"", text, figure),
                    fmt::format("Use {}{}.{}", fmt::join(vocabulary.names, ", "), vocabulary.more,
                                base::did_you_mean(figure, vocabulary.names)));
    }
    auto const number = trimmed(rest.substr(sign->text.size()));
    auto const wanted = *unit == Unit::duration ? parse_number(number, k_durations) : parse_number(number, k_numbers);
    if (!wanted) {
        throw Error(
            ExitCode::usage,
            fmt::format("\"{}\": \"{}\" is not a {}", text, number, *unit == Unit::duration ? "duration" : "number"),
            *unit == Unit::duration ? "Durations are written with their unit: 500us, 20ms, 1.5s."
                                    : "Write numbers without a unit, with k or M if you like: 20000, 20k, 1.5M.");
    }
    return {.text = text, .figure = figure, .comparison = sign->comparison, .wanted = {*wanted, *unit}};
}

std::vector<std::string> broken_assertions(Result const& result, std::vector<Assertion> assertions)
{
    if (figure_of(result, "lost") && !std::ranges::contains(assertions, "lost", &Assertion::figure)) {
        assertions.push_back(parse_assertion("lost==0"));
    }
    return broken_assertions(assertions, [&](std::string_view name) { return figure_of(result, name); });
}

std::vector<std::string> broken_assertions(std::vector<Assertion> const& assertions,
                                           std::function<std::optional<Figure>(std::string_view name)> const& figure_of)
{
    std::vector<std::string> broken;
    for (auto const& assertion : assertions) {
        auto const figure = figure_of(assertion.figure);
        if (!figure) {
            broken.push_back(fmt::format("{}: not measured", assertion.text));
        } else if (!holds(compared(*figure), assertion.comparison, assertion.wanted.value)) {
            broken.push_back(fmt::format("{}: {}", assertion.text, format_figure(*figure)));
        }
    }
    return broken;
}

std::vector<std::string> regressions(Result const& result, Result const& baseline, double tolerance)
{
    std::vector<std::string> worse;
    for (std::string const name :
         {"rate", "consume_rate", "confirm.p50", "confirm.p99", "consume.p50", "consume.p99"}) {
        auto const before = figure_of(baseline, name);
        if (!before || before->value <= 0) {
            continue;
        }
        auto const now = figure_of(result, name);
        if (!now) {
            worse.push_back(fmt::format("{}: not measured; the baseline has {}", name, format_figure(*before)));
            continue;
        }
        auto const more = now->value / before->value - 1;
        if ((before->unit == Unit::rate ? -more : more) > tolerance) {
            worse.push_back(fmt::format("{}: {} is {:.0f} % {} than {} before", name, format_figure(*now),
                                        std::abs(more) * 100, more > 0 ? "more" : "less", format_figure(*before)));
        }
    }
    auto const lost = figure_of(result, "lost");
    auto const lost_before = figure_of(baseline, "lost");
    auto const before = lost_before ? format_figure(*lost_before) : "an unknown number";
    if (!lost && lost_before) {
        worse.push_back(fmt::format("lost: not measured; the baseline has {}", before));
    } else if (lost && lost->value > (lost_before ? lost_before->value : 0)) {
        worse.push_back(fmt::format("lost: {} messages, {} before", format_figure(*lost), before));
    }
    return worse;
}

std::vector<std::string> differing_settings(Result const& one, Result const& other)
{
    std::vector<std::string> names;
    for (auto const& setting : one.settings) {
        if (std::ranges::find(other.settings, setting) == other.settings.end()) {
            names.push_back(setting.name);
        }
    }
    for (auto const& setting : other.settings) {
        if (std::ranges::find(one.settings, setting.name, &Setting::name) == one.settings.end()) {
            names.push_back(setting.name);
        }
    }
    return names;
}

} // namespace rmqha::bench
