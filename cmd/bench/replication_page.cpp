#include "cmd/bench/replication_page.hpp"

#include "base/units.hpp"
#include "bench/figures.hpp"
#include "output/table.hpp"

#include <fmt/format.h>

namespace rmqha::cmd {

using output::Align;

std::string bench_replication_page(bench::Replication const& replication, output::Layout layout)
{
    output::Table table({{"ROUND"},
                         output::Table::nodes("LEADER", true),
                         {"NEW REPLICA", Align::left, true},
                         {"MESSAGES", Align::right},
                         {"CAUGHT UP IN", Align::right},
                         {"PER SECOND", Align::right},
                         {"MB/S", Align::right}});
    auto const add = [&](std::string const& name, bench::CatchUp const& round) {
        table.add({name, round.leader, round.replica, base::format_count(round.messages),
                   bench::format_latency(round.time), bench::format_figure({round.messages_per_s(), bench::Unit::rate}),
                   fmt::format("{:.1f}", round.bytes_per_s() / 1e6)});
    };
    for (std::size_t i = 0; i < replication.rounds.size(); ++i) {
        add(std::to_string(i + 1), replication.rounds[i]);
    }
    if (replication.rounds.size() > 1) {
        add("median", median_of(replication));
    }
    return table.render(layout);
}

} // namespace rmqha::cmd
