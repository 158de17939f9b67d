#pragma once

#include "bench/figures.hpp"

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::bench {

/// What a result must be, in one figure: "p99<20ms", "rate>20000", "lost==0".
struct Assertion {
    enum class Comparison { less, at_most, more, at_least, equal, unequal };
    std::string text;   ///< as it was given
    std::string figure; ///< a name that unit_of() knows
    Comparison comparison = Comparison::less;
    Figure wanted;
};

/// The figures that a kind of result has.
struct Vocabulary {
    std::vector<std::string> names; ///< for who needs help: there may be more, as any percentile
    std::function<std::optional<Unit>(std::string_view name)> unit_of;
    std::string more; ///< the rest of the sentence that lists the names
};

/// Durations have a unit (us, ms, s, m); other numbers may have k or M. Throws Error(usage) that says what is wrong.
Assertion parse_assertion(std::string const& text, Vocabulary const& vocabulary);
/// Of the figures of a load.
Assertion parse_assertion(std::string const& text);

/// Those that do not hold, each in words with what it was instead. What was not measured does not hold either.
std::vector<std::string> broken_assertions(std::vector<Assertion> const& assertions,
                                           std::function<std::optional<Figure>(std::string_view name)> const& figure);
/// A loss is among them, unless an assertion says how many messages may be lost.
std::vector<std::string> broken_assertions(Result const& result, std::vector<Assertion> assertions);

/// In what a result is worse than an earlier one by more than the tolerance, a share of the earlier figure: rates,
/// medians and 99th percentiles; and lost messages by number.
std::vector<std::string> regressions(Result const& result, Result const& baseline, double tolerance);

/// Names of the settings in which two results differ: what makes a comparison doubtful, or is what it is about.
std::vector<std::string> differing_settings(Result const& one, Result const& other);

} // namespace rmqha::bench
