#include "health/raft_status.hpp"

#include "health/members.hpp"
#include "health/queues.hpp"

#include <algorithm>
#include <iterator>

namespace rmqha::health {

std::vector<RaftStatus> ask_for_raft_status(std::vector<management::Queue*> const& queues, Asker& asker)
{
    std::vector<std::string> paths;
    std::ranges::transform(queues, std::back_inserter(paths),
                           [](auto const* queue) { return management::members_path_of(*queue) + "/status"; });
    std::vector<RaftStatus> statuses;
    std::ranges::transform(asker.ask(paths), std::back_inserter(statuses), management::read_raft);
    return statuses;
}

RaftMetrics::RaftMetrics(Answers& answers)
{
    auto const names = names_of(answers, members_told(answers));
    for (std::size_t i = 0; i < names.size(); ++i) {
        auto& raft = answers.nodes[i].raft;
        if (auto* const logs = raft ? std::get_if<management::RaftLogs>(&*raft) : nullptr) {
            m_logs[names[i]] = logs;
        }
    }
}

bool RaftMetrics::lack_member_of(management::Queue const& queue) const
{
    return std::ranges::any_of(taking_part(queue), [&](std::string const& node) {
        auto const logs = m_logs.find(node);
        return logs != m_logs.end() && !logs->second->contains({queue.vhost, queue.name});
    });
}

void RaftMetrics::complete(management::Queue const& queue, std::vector<management::RaftMember> const& status)
{
    for (auto const& member : status) {
        auto const logs = m_logs.find(member.node);
        if (logs != m_logs.end() && member.last_applied && member.commit_index) {
            (*logs->second)[{queue.vhost, queue.name}] = {.applied = *member.last_applied,
                                                          .committed = *member.commit_index};
        }
    }
}

} // namespace rmqha::health
