#include "cmd/bench/compare_page.hpp"

#include "output/table.hpp"

#include <array>

namespace rmqha::cmd {
namespace {

using output::Align;
using output::Cell;
using output::Style;

constexpr std::array k_figures{"rate", "consume_rate", "p50", "p99", "publish_gap", "lost", "cpu_per_million"};

} // namespace

std::string bench_compare_page(std::vector<bench::Candidate> const& candidates, output::Layout layout)
{
    output::Table table({{"", Align::left, true},
                         {"RATE", Align::right},
                         {"CONSUMED", Align::right},
                         {"P50", Align::right},
                         {"P99", Align::right},
                         {"GAP", Align::right},
                         {"LOST", Align::right},
                         {"CPU/M", Align::right}});
    for (auto const& candidate : candidates) {
        std::vector<Cell> medians{candidate.name};
        std::vector<Cell> least{Cell("  least", Style::faint)};
        std::vector<Cell> most{Cell("  most", Style::faint)};
        for (std::string_view const name : k_figures) {
            auto const spread = bench::spread_of(candidate, name);
            bool const bad = name == "lost" && spread && spread->high.value > 0;
            medians.emplace_back(spread ? format_figure(spread->median) : "-", bad ? Style::bad : Style::plain);
            least.emplace_back(spread ? format_figure(spread->low) : "", Style::faint);
            most.emplace_back(spread ? format_figure(spread->high) : "", Style::faint);
        }
        table.add(std::move(medians));
        if (candidate.rounds.size() > 1) {
            table.add(std::move(least));
            table.add(std::move(most));
        }
    }
    auto text = table.render(layout);
    auto const conclusions = bench::conclusions(candidates);
    text += conclusions.empty() ? "" : "\n";
    for (auto const& conclusion : conclusions) {
        text += conclusion + "\n";
    }
    return text;
}

} // namespace rmqha::cmd
