#include "zones/round_trips.hpp"

#include "base/error.hpp"
#include "base/json.hpp"
#include "erlang/eval.hpp"
#include "runner/question.hpp"
#include "runner/tool.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::zones {
namespace {

/// A pair for each two of `all`; `output` has those of the `probed` nodes.
std::vector<RoundTrip> read_round_trips(std::string const& output, std::set<std::string> const& all,
                                        std::set<std::string> const& probed)
{
    auto const start = std::min(output.rfind('['), output.size()); // warnings may come first
    auto const times = base::parsed_json<nlohmann::json>(output.substr(start));
    if (!times.is_array() || times.size() != 1 + probed.size() * (probed.size() - 1) / 2) {
        throw base::Error(base::ExitCode::protocol, "rabbitmqctl eval: its output is not a list of round trips");
    }
    std::vector<RoundTrip> pairs;
    std::size_t index = 0;
    for (auto from = all.begin(); from != all.end(); ++from) {
        for (auto to = std::next(from); to != all.end(); ++to) {
            pairs.push_back({.from = *from, .to = *to});
            if (probed.contains(*from) && probed.contains(*to) && times[++index].is_number_unsigned()) {
                pairs.back().median = std::chrono::microseconds(times[index].get<std::int64_t>());
            }
        }
    }
    return pairs;
}

} // namespace

std::vector<std::string> round_trip_command(std::set<std::string> const& nodes)
{
    return erlang::eval_command(erlang::k_round_trips, {erlang::list({nodes.begin(), nodes.end()})});
}

RoundTrips measure_round_trips(health::Snapshot const& snapshot, runner::Runner& runner, base::TimePoint deadline,
                               base::Stop const& stop)
{
    auto const& members = snapshot.members.known();
    auto probed = snapshot.running; // a call to any other node would try to connect to it
    std::erase_if(probed, [&](auto const& node) { return !members.contains(node); });
    auto const job = runner::question(round_trip_command(probed), deadline);
    std::string problem;
    for (auto const& node : probed) {
        try {
            return {.pairs = read_round_trips(runner::run_well(runner, node, job, stop), members, probed)};
        } catch (base::Error const& error) {
            problem = problem.empty() ? error.what() : problem;
        }
    }
    return {.problem = problem.empty() ? "no node is known to run" : problem};
}

} // namespace rmqha::zones
