#pragma once

#include "health/report.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::health {

/// What a Nagios plugin may print of `text`: one line, and nothing that begins performance data.
std::string plugin_text(std::string_view text);

/// One figure of the performance data.
struct Perfdatum {
    std::string label;
    std::optional<double> value; ///< nothing: not known, written U
    std::string unit{};          ///< "", "%", "s", "B"
    std::string warning{};       ///< a range as Nagios writes them, "80:" being below 80
    std::string critical{};
    std::optional<double> min{};
    std::optional<double> max{};
};

/// 'label'=value[UOM];warn;crit;min;max, without what is not known at the end; quoted where the label needs it.
std::string to_text(Perfdatum const& datum);

/// The figures of the chosen checks. Pure.
std::vector<Perfdatum> perfdata_of(Report const& report);

} // namespace rmqha::health
