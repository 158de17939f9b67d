#include "drill/zone.hpp"

#include "base/error.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::drill {

std::vector<std::string> zone_to_break(zones::Layout const& layout, std::string const& zone)
{
    auto const nodes = zones::nodes_in(layout, zone);
    if (!layout.unknown.empty()) {
        throw base::Error(base::ExitCode::no, "--zone: " + layout.unknown_text(),
                          fmt::format("No fault was injected. First {}.", zones::k_zone_remedy));
    }
    std::vector<std::string> all;
    for (auto const& entry : layout.nodes) {
        all.insert(all.end(), entry.second.begin(), entry.second.end());
    }
    if (std::ranges::count(critical_zones(all, layout), zone) > 0) {
        throw base::Error(base::ExitCode::no,
                          fmt::format(R"(--zone: zone "{}" has {} of {} nodes, so the others are no majority)", zone,
                                      nodes.size(), all.size()),
                          "No fault was injected. See what its loss would cost: " +
                              base::command("rmqha monitor audit"));
    }
    return {nodes.begin(), nodes.end()};
}

} // namespace rmqha::drill
