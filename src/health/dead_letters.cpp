#include "health/dead_letters.hpp"

#include "health/members.hpp"
#include "management/dead_letters.hpp"
#include "management/queue_checks.hpp"

#include <algorithm>
#include <map>

namespace rmqha::health {
namespace {

using HeldMessages = std::map<management::QueueKey, std::uint64_t>;

/// Messages that are neither ready nor unacknowledged, of the queues that have some.
HeldMessages held_messages(Answers const& answers)
{
    HeldMessages held;
    auto const note = [&](management::QueueKey const& key, std::uint64_t all, std::uint64_t accounted_for) {
        if (all > accounted_for) {
            held[key] = all - accounted_for;
        }
    };
    auto const& statistics = answers.cluster.statistics;
    if (auto const* const queues = statistics ? value_of(*statistics) : nullptr) {
        for (auto const& queue : *queues) {
            if (queue.messages && queue.messages_ready && queue.messages_unacknowledged) {
                note({queue.vhost, queue.name}, *queue.messages,
                     *queue.messages_ready + *queue.messages_unacknowledged);
            }
        }
    }
    for (NodeAnswers const& node : answers.nodes) {
        if (auto const* const depths = value_of(node.depths)) {
            for (auto const& [key, depth] : *depths) {
                if (depth.messages_unacknowledged) {
                    note(key, depth.messages, depth.messages_ready + *depth.messages_unacknowledged);
                }
            }
        }
    }
    return held;
}

} // namespace

void ask_for_dead_letters(Answers& answers, Asker& asker)
{
    constexpr std::size_t k_at_once = 100;
    auto const held = held_messages(answers);
    auto& told = answers.cluster.dead_letters;
    if (one_hangs(answers.nodes)) { // statistics come from every node
        for (auto const& [key, count] : held) {
            told.emplace(key, kept_waiting());
        }
        return;
    }
    for (auto next = held.begin(); next != held.end();) {
        std::vector<std::string> paths;
        for (auto one = next; one != held.end() && paths.size() < k_at_once; ++one) {
            paths.push_back(management::path_of("/api/queues", one->first.first, one->first.second));
        }
        for (auto const& result : asker.ask(paths)) {
            told.emplace(next->first, management::read_dead_letters(result, next->second));
            ++next;
        }
    }
}

} // namespace rmqha::health
