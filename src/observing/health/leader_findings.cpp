#include "base/advice.hpp"
#include "health/findings.hpp"

#include <fmt/format.h>

#include <map>

namespace rmqha::health {

void add_leader_findings(Snapshot const& snapshot, Rules const& rules, std::vector<Finding>& out)
{
    std::map<std::string, std::size_t> led;
    std::size_t total = 0;
    for (Queue const& queue : *snapshot.queues) {
        if (queue.rebalanced && snapshot.running.contains(queue.leader)) {
            ++led[queue.leader];
            ++total;
        }
    }
    if (snapshot.running.size() < 2 || total == 0) {
        return;
    }
    double const share = static_cast<double>(total) / static_cast<double>(snapshot.running.size());
    for (auto const& [node, count] : led) {
        double const more = static_cast<double>(count) - share;
        if (more >= rules.leaders_skew_queues && more * 100 > share * rules.leaders_skew_max) {
            out.push_back(
                {"LEADERS-SKEWED", Severity::warning, Object::of_node(node),
                 fmt::format("leads {} of {} replicated queues; an equal share is {:.1f} (allowed: up to {} % more)",
                             count, total, share, rules.leaders_skew_max),
                 base::command("rmqha queue rebalance"), "LEADERS-SKEWED", static_cast<double>(count),
                 share * (100 + rules.leaders_skew_max) / 100, "leaders"});
        }
    }
}

} // namespace rmqha::health
