#include "health/dead_queues.hpp"

#include "health/members.hpp"
#include "management/queue_checks.hpp"

#include <algorithm>
#include <set>

namespace rmqha::health {
namespace {

std::vector<management::Queue*> mirrored_without_length(Answers const& answers, std::vector<management::Queue>& queues)
{
    constexpr std::size_t k_most = 20;
    std::set<management::QueueKey> counted;
    if (auto const* const statistics = answers.cluster.statistics ? value_of(*answers.cluster.statistics) : nullptr) {
        for (auto const& queue : *statistics) {
            if (queue.consumers) { // a dead queue keeps an old sample of its messages
                counted.emplace(queue.vhost, queue.name);
            }
        }
    }
    auto const running = running_members(answers.nodes);
    std::vector<management::Queue*> found;
    for (auto& queue : queues) {
        auto const measures = [&](NodeAnswers const& node) {
            return value_of(node.depths) != nullptr && value_of(node.depths)->contains({queue.vhost, queue.name});
        };
        if (found.size() < k_most && queue.type == "classic" && queue.mirrors && !queue.policy.empty() &&
            queue.state == "running" && running.contains(queue.leader) && management::has_address(queue.name) &&
            !counted.contains({queue.vhost, queue.name}) && std::ranges::none_of(answers.nodes, measures)) {
            found.push_back(&queue);
        }
    }
    return found;
}

} // namespace

void find_dead_queues(Answers& answers, Asker& asker)
{
    auto& listed = answers.cluster.queues;
    auto* const queues = listed ? std::get_if<std::vector<management::Queue>>(&*listed) : nullptr;
    if (queues == nullptr || one_hangs(answers.nodes)) {
        return;
    }
    auto const suspects = mirrored_without_length(answers, *queues);
    std::vector<std::string> paths;
    std::ranges::transform(suspects, std::back_inserter(paths), [](auto const* queue) { // this calls its process
        return management::queue_path(queue->vhost, queue->name) + "?disable_stats=true&enable_queue_totals=true";
    });
    asker.ask_each(paths, [&](std::size_t i, http::Result const& result) {
        if (auto const* const response = std::get_if<http::Response>(&result);
            response != nullptr && response->status == 500) {
            suspects[i]->state = "down";
        }
    });
}

} // namespace rmqha::health
