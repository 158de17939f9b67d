#include "safety/stalled_members.hpp"

#include "base/clock.hpp"
#include "health/answers.hpp"
#include "health/questions.hpp"
#include "health/queues.hpp"
#include "health/raft_status.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>
#include <vector>

namespace rmqha::safety {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t k_suspicious_lag = 100; ///< entries; members of a busy queue are always some behind
constexpr auto k_between_looks = 1s;
constexpr auto k_time_to_move = 7s; ///< RabbitMQ 3.x reports these figures every 5 s

struct Suspect {
    health::Queue* queue;
    std::size_t node; ///< its place in the snapshot
    std::string name; ///< of that node
    std::uint64_t applied;
    base::Told<std::uint64_t> applied_now{};
};

std::vector<Suspect> members_behind(health::Snapshot& snapshot, health::Answers const& answers)
{
    std::vector<Suspect> suspects;
    for (health::Queue& queue : *snapshot.queues) {
        for (std::size_t i = 0; i < snapshot.nodes.size(); ++i) {
            auto const lag = queue.lags.find(snapshot.nodes[i].name);
            if (lag != queue.lags.end() && lag->second >= k_suspicious_lag) {
                auto const& logs = *value_of(*answers.nodes[i].raft); // else there is no lag
                suspects.push_back({&queue, i, lag->first, logs.at({queue.vhost, queue.name}).applied});
            }
        }
    }
    return suspects;
}

/// For members that are missing from the Raft metrics of their nodes.
void ask_queues(std::vector<Suspect*> const& suspects, health::Asker& asker)
{
    std::vector<management::Queue*> queues;
    std::ranges::transform(suspects, std::back_inserter(queues), &Suspect::queue);
    auto const statuses = health::ask_for_raft_status(queues, asker);
    for (std::size_t i = 0; i < suspects.size(); ++i) {
        if (auto const* const members = value_of(statuses[i])) {
            auto const member = std::ranges::find(*members, suspects[i]->name, &management::RaftMember::node);
            if (member != members->end()) {
                suspects[i]->applied_now = member->last_applied;
            }
        }
    }
}

/// Clears those that have moved, and those of which nothing is known any more.
void ask_again(std::vector<Suspect>& suspects, health::Answers const& answers, health::CollectOptions const& options,
               http::Transport& transport, base::Stop const& stop)
{
    std::map<std::size_t, management::Answer<management::RaftLogs>> told;
    health::Questions questions(options.access);
    for (auto const& suspect : suspects) {
        if (auto const [answer, is_new] = told.try_emplace(suspect.node); is_new) {
            questions.ask(answers.nodes[suspect.node].node, management::path::k_raft_indexes, answer->second,
                          management::read_raft_logs);
        }
    }
    questions.perform(transport, options.deadline, stop);
    std::vector<Suspect*> without_metrics;
    for (auto& suspect : suspects) {
        suspect.applied_now.reset();
        if (auto const* const logs = value_of(told.at(suspect.node))) {
            if (auto const now = logs->find({suspect.queue->vhost, suspect.queue->name}); now != logs->end()) {
                suspect.applied_now = now->second.applied;
            } else {
                without_metrics.push_back(&suspect);
            }
        }
    }
    health::Asker asker(answers, options, transport, stop);
    ask_queues(without_metrics, asker);
    std::erase_if(suspects, [](Suspect const& suspect) { return suspect.applied_now != suspect.applied; });
}

} // namespace

void leave_out_stalled_members(health::Snapshot& snapshot, health::Answers const& answers,
                               health::CollectOptions const& options, http::Transport& transport, base::Clock& clock,
                               base::Stop const& stop)
{
    auto suspects = members_behind(snapshot, answers);
    auto const until = clock.now() + k_time_to_move;
    while (!suspects.empty() && clock.now() < until) {
        if (clock.now() + k_between_looks >= options.deadline) {
            return; // too early to tell
        }
        clock.sleep_until(clock.now() + k_between_looks, stop);
        ask_again(suspects, answers, options, transport, stop);
    }
    for (auto const& suspect : suspects) {
        auto online = health::taking_part(*suspect.queue);
        std::erase(online, suspect.name);
        suspect.queue->online = std::move(online);
    }
}

} // namespace rmqha::safety
