#include "zones/pods.hpp"

#include "base/error.hpp"

#include <future>

namespace rmqha::zones {

Layout layout_with_pods(health::Snapshot const& snapshot, runner::Runner& runner, base::TimePoint deadline,
                        base::Stop const& stop)
{
    std::map<std::string, std::future<std::string>> answers;
    for (auto const& node : snapshot.members ? *snapshot.members : snapshot.running) {
        answers[node] = std::async(std::launch::async, [&, node] { return runner.zone(node, deadline, stop); });
    }
    std::map<std::string, std::string> of_pods;
    std::string problem;
    for (auto& [node, answer] : answers) {
        try {
            of_pods[node] = answer.get();
        } catch (base::Error const& error) {
            problem = std::string("Kubernetes did not report the zones of the pods: ") + error.what();
        }
    }
    auto layout = layout_of(snapshot, of_pods);
    layout.kubernetes_problem = problem;
    return layout;
}

} // namespace rmqha::zones
