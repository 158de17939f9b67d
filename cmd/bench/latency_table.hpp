#pragma once

#include "bench/histogram.hpp"
#include "output/layout.hpp"

#include <string>
#include <vector>

namespace rmqha::cmd {

/// Percentiles, a row for each histogram that has any.
struct LatencyTable {
    std::string heading;
    std::vector<double> shares; ///< the columns: 0.5 is P50; the greatest follows them
    struct Row {
        std::string what;
        bench::Histogram const& histogram;
    };
    std::vector<Row> rows;

    /// An empty line and the table; nothing without a row.
    std::string render(output::Layout layout) const;
};

} // namespace rmqha::cmd
