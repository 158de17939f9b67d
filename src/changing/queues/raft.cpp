#include "queues/raft.hpp"

#include "session/management.hpp"

namespace rmqha::queues {

std::vector<management::RaftMember> raft_of(session::Management& api, management::Queue const& queue)
{
    if (queue.type != "quorum") {
        return {};
    }
    constexpr base::milliseconds k_patience{2'000};
    auto const answer = management::read_raft(api.get(members_path_of(queue) + "/status", k_patience));
    auto const* const members = management::value_of(answer);
    return members != nullptr ? *members : std::vector<management::RaftMember>{};
}

} // namespace rmqha::queues
