#include "flow/logins.hpp"

#include "base/encoding.hpp"
#include "flow/answers.hpp"

namespace rmqha::flow {
namespace {

/// Nothing unless all nodes report them.
std::optional<std::uint64_t> failed_logins(Cluster const& cluster, Ask const& ask)
{
    std::vector<std::string> paths;
    paths.reserve(cluster.running.size());
    for (auto const& node : cluster.running) {
        paths.push_back(k_logins_path + base::percent_encoded(node));
    }
    std::uint64_t sum = 0;
    for (auto const& result : ask(paths)) {
        auto const answer = read_failed_logins(result);
        if (value_of(answer) == nullptr) {
            return std::nullopt;
        }
        sum += *value_of(answer);
    }
    return sum;
}

} // namespace

bool examine_logins(Cluster const& cluster, Request const& request, Ask const& ask)
{
    constexpr std::uint64_t k_least_failures = 5;
    constexpr std::uint64_t k_fair_share = 10; // the probes of a load balancer end that way, too
    constexpr int k_looks = 6;
    constexpr auto k_pause = std::chrono::milliseconds(500);
    auto const* const totals = value_of(cluster.totals);
    if (totals == nullptr || totals->unopened < k_least_failures || !request.pause) {
        return false;
    }
    auto const before = failed_logins(cluster, ask);
    if (!before || *before < std::max(k_least_failures, totals->unopened_total / k_fair_share)) {
        return false;
    }
    for (int look = 0; look < k_looks && request.pause(k_pause); ++look) {
        if (failed_logins(cluster, ask) > before) {
            return true;
        }
    }
    return false;
}

} // namespace rmqha::flow
