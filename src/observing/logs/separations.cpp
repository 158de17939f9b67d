#include "logs/losses.hpp"

#include <algorithm>

namespace rmqha::logs {
namespace {

constexpr auto k_one_partition = std::chrono::minutes(10);

std::pair<std::string, std::string> pair_of(std::string const& left, std::string const& right)
{
    return left < right ? std::pair(left, right) : std::pair(right, left);
}

} // namespace

std::vector<Separation> separations_of(Facts const& facts, std::vector<Loss> const& losses)
{
    struct Part {
        Time time;
        std::pair<std::string, std::string> pair;
        std::string hung;
        bool confirmed = false;
        bool at_start = false;
    };
    std::vector<Part> parts;
    for (auto const& loss : losses) {
        if (loss.fate == Fate::cut_off || loss.fate == Fate::hung) {
            for (auto const& by : loss.mutual) {
                parts.push_back({loss.first, pair_of(loss.node, by), loss.fate == Fate::hung ? loss.node : "", false});
            }
        }
    }
    for (auto const& episode : facts.timeline) {
        bool const at_start = episode.kind == Kind::partition_at_start;
        if (at_start || episode.kind == Kind::partition || episode.kind == Kind::partial_partition) {
            for (auto const& subject : episode.subjects()) {
                parts.push_back({episode.first, pair_of(facts.node_of(episode), subject), "", true, at_start});
            }
        }
    }
    std::stable_sort(parts.begin(), parts.end(),
                     [](Part const& left, Part const& right) { return left.time < right.time; });
    std::vector<Separation> separations;
    for (auto const& part : parts) {
        if (separations.empty() || part.time > separations.back().last + k_one_partition) {
            separations.push_back({.first = part.time, .last = part.time});
        }
        auto& separation = separations.back();
        separation.last = part.time;
        separation.confirmed = separation.confirmed || part.confirmed;
        separation.at_start = separation.at_start && part.at_start;
        separation.pairs.insert(part.pair);
        if (!part.hung.empty()) {
            separation.hung.insert(part.hung);
        }
    }
    return separations;
}

std::vector<std::vector<std::string>> sides_of(Separation const& separation)
{
    std::set<std::string> nodes;
    for (auto const& [left, right] : separation.pairs) {
        nodes.insert({left, right});
    }
    std::vector<std::vector<std::string>> sides;
    while (!nodes.empty()) {
        std::vector<std::string> side{*nodes.begin()};
        nodes.erase(nodes.begin());
        for (std::size_t i = 0; i < side.size(); ++i) {
            for (auto it = nodes.begin(); it != nodes.end();) {
                if (separation.pairs.contains(pair_of(side[i], *it))) {
                    ++it;
                } else {
                    side.push_back(*it);
                    it = nodes.erase(it);
                }
            }
        }
        std::sort(side.begin(), side.end());
        sides.push_back(std::move(side));
    }
    std::stable_sort(sides.begin(), sides.end(),
                     [](auto const& left, auto const& right) { return left.size() > right.size(); });
    return sides;
}

} // namespace rmqha::logs
