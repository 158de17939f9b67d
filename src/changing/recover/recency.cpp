#include "recover/recency.hpp"

#include "base/last_line.hpp"
#include "base/units.hpp"
#include "recover/look.hpp"
#include "recover/stall.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <sstream>

namespace rmqha::recover {
namespace {

using namespace std::chrono_literals;

/// By how much its data is older than the newest; 0 if by a second at most.
std::chrono::seconds lag_of(Facts const& facts, Node const& node)
{
    if (!node.last_write) {
        return std::chrono::seconds::max();
    }
    auto lag = 0s;
    for (auto const& other : facts.nodes) {
        lag = other.last_write ? std::max(lag, *other.last_write - *node.last_write) : lag;
    }
    return lag > 1s ? lag : 0s;
}

} // namespace

base::Told<std::chrono::seconds> last_write_of(runner::Runner& runner, Node const& node, base::Clock const& clock,
                                               base::TimePoint deadline, base::Stop const& stop)
{
    auto const output_of = [&](std::vector<std::string> argv) {
        return run_on_files(runner, node, std::move(argv), deadline, stop).value_or(base::Finished{}).output;
    };
    // Each write of a Raft group goes through a WAL, and each of Mnesia through its log.
    std::istringstream lines(output_of({"find", node.places.data + "/.", "-maxdepth", "3", "(", "-name", "*.wal", "-o",
                                        "-name", "LATEST.LOG", ")", "-exec", "stat", "-c", "%Y", "{}", "+"}));
    auto const times = std::views::istream<std::int64_t>(lines) | std::ranges::to<std::vector>();
    if (times.empty()) {
        return std::nullopt;
    }
    auto const now = [&] { return std::chrono::floor<std::chrono::seconds>(clock.wall().time_since_epoch()); };
    auto const before = now();
    std::chrono::seconds const there(
        base::parse_integer(base::last_line(output_of({"date", "+%s"})), 0, INT64_MAX).value_or(before.count()));
    auto const skew = there - std::clamp(there, before - 1s, now() + 1s);
    return std::chrono::seconds(std::ranges::max(times)) - skew;
}

std::vector<std::string> by_recency(Facts const& facts)
{
    auto names = facts.nodes | std::views::transform(&Node::name) | std::ranges::to<std::vector>();
    std::ranges::stable_sort(names, {}, [&](auto const& name) { return lag_of(facts, facts.node(name)); });
    return names;
}

bool must_start_in_order(Facts const& facts)
{
    return std::ranges::count_if(facts.nodes,
                                 [&](Node const& node) { return node.last_write && lag_of(facts, node) > 0s; }) > 1;
}

std::string advantage_of(Facts const& facts, Node const& node, std::vector<std::string> const& others,
                         std::chrono::seconds margin)
{
    for (auto const& name : others) {
        auto const& other = facts.node(name).last_write;
        if (node.last_write && other && *node.last_write > *other + margin) {
            return fmt::format("its data is {} newer than that of {}", base::format_duration(*node.last_write - *other),
                               name);
        }
    }
    return {};
}

bool has_newer_majority(Facts const& facts, Step const& step, std::size_t booting, std::size_t size)
{
    return step.code == "start" && !facts.node(step.node).outlived_by && must_start_in_order(facts) &&
           2 * booting > size;
}

std::optional<Wait> wait_for_newer(Facts const& facts, Step const& step)
{
    if (step.code != "start" || facts.serving().empty()) {
        return std::nullopt;
    }
    for (auto const& node : facts.nodes) {
        if (must_start_in_order(facts) && classify(facts, node).process == Process::starting && !node.life.awaits) {
            return Wait{node.name, node.name + " is starting", progress_of_boots(facts)};
        }
    }
    if (facts.settled || !facts.census) {
        return std::nullopt;
    }
    // Whatever the ages, which a run that continues another does not know.
    auto const electing = facts.census->where([&](ReplicaGroup const& group) {
        auto const voters = std::ranges::count(group.members, Replica::State::electing, &Replica::state);
        return group.on(step.node) != nullptr && !group.has_leader() && 2 * voters > std::ssize(group.members);
    });
    if (electing.empty()) {
        return std::nullopt;
    }
    return Wait{facts.serving().front()->name, "there is no leader yet for " + labels_of(electing),
                Progress("electing")};
}

} // namespace rmqha::recover
