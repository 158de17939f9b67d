#include "health/dead_letters.hpp"

#include "health/members.hpp"
#include "management/dead_letters.hpp"
#include "management/queue_checks.hpp"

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
    auto const* const queues = answers.cluster.queues ? value_of(*answers.cluster.queues) : nullptr;
    if (queues == nullptr) {
        return;
    }
    auto const held = held_messages(answers); // metrics also count queues that the user may not see
    std::vector<HeldMessages::const_iterator> open;
    std::vector<std::string> paths;
    for (auto const& queue : *queues) {
        if (auto const one = held.find({queue.vhost, queue.name}); one != held.end() && queue.type == "quorum") {
            open.push_back(one);
            paths.push_back(management::path_of("/api/queues", queue.vhost, queue.name));
        }
    }
    auto& letters = answers.cluster.dead_letters;
    if (one_hangs(answers.nodes)) { // statistics come from every node
        for (auto const& one : open) {
            letters.emplace(one->first, kept_waiting());
        }
        return;
    }
    asker.ask_each(paths, [&](std::size_t i, http::Result const& result) {
        auto answer = management::read_dead_letters(result, open[i]->second);
        auto const* const problem = problem_of(answer);
        if (problem == nullptr || problem->kind != management::Problem::Kind::not_supported) { // else just deleted
            letters.emplace(open[i]->first, std::move(answer));
        }
    });
}

} // namespace rmqha::health
