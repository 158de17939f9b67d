#include "cmd/bench/latency_table.hpp"

#include "bench/figures.hpp"
#include "output/table.hpp"

#include <fmt/format.h>

#include <utility>

namespace rmqha::cmd {

std::string LatencyTable::render(output::Layout layout) const
{
    std::vector<output::Table::Column> columns{{heading}};
    for (double const share : shares) {
        columns.push_back({fmt::format("P{:g}", 100 * share), output::Align::right});
    }
    columns.push_back({"MAX", output::Align::right});
    output::Table table(std::move(columns));
    for (auto const& [what, histogram] : rows) {
        if (!histogram.empty()) {
            std::vector<output::Cell> cells{what};
            for (double const share : shares) {
                cells.emplace_back(bench::format_latency(histogram.percentile(share)));
            }
            cells.emplace_back(bench::format_latency(histogram.percentile(1)));
            table.add(std::move(cells));
        }
    }
    return table.empty() ? "" : "\n" + table.render(layout);
}

} // namespace rmqha::cmd
