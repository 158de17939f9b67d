#include "deploy/zones.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace rmqha::deploy {

std::vector<Zone> spread(int nodes, std::vector<std::string> const& zones)
{
    std::vector<Zone> result;
    result.reserve(zones.size());
    auto const count = static_cast<int>(zones.size());
    for (int i = 0; i < count; ++i) {
        result.push_back({zones[static_cast<std::size_t>(i)], nodes / count + (i < nodes % count ? 1 : 0)});
    }
    return result;
}

std::string survival(int nodes)
{
    auto const spare = (nodes - 1) / 2;
    if (spare == 0) {
        return fmt::format("{} cannot lose any: use 3.", nodes == 1 ? "One node" : "Two nodes");
    }
    auto const text =
        fmt::format("{} nodes keep serving when {} of them {} down.", nodes, spare, spare == 1 ? "is" : "are");
    return nodes % 2 == 1
               ? text
               : text + fmt::format(" So do {}, and an even number can split into halves that both stop.", nodes - 1);
}

std::string survival(std::vector<Zone> const& zones)
{
    int nodes = 0;
    std::vector<std::string> sizes;
    for (auto const& zone : zones) {
        nodes += zone.nodes;
        sizes.push_back(fmt::format("{} in {}", zone.nodes, zone.name));
    }
    std::vector<std::string> spared;
    std::vector<std::string> needed;
    for (auto const& zone : zones) {
        (nodes - zone.nodes > nodes / 2 ? spared : needed).push_back(zone.name);
    }
    auto text = fmt::format("{}: ", fmt::join(sizes, ", "));
    if (needed.empty()) {
        return text + "the cluster keeps serving when any one of these zones is lost.";
    }
    text += spared.empty() ? "the cluster stops serving when any of these zones is lost."
                           : fmt::format("the cluster keeps serving without {}, and stops without {}.",
                                         fmt::join(spared, " or "), fmt::join(needed, " or "));
    return text + " Three zones with as many nodes each can lose any one.";
}

} // namespace rmqha::deploy
