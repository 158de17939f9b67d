#include "queues/members.hpp"

#include <algorithm>
#include <string_view>

namespace rmqha::queues {

namespace {

bool names_contain(std::vector<std::string> const& list, std::string const& one)
{
    return std::ranges::find(list, one) != list.end();
}

void add_raft(std::vector<Copy>& copies, std::vector<management::RaftMember> const& raft)
{
    for (auto& copy : copies) {
        auto const found = std::ranges::find(raft, copy.node, &management::RaftMember::node);
        if (found == raft.end()) {
            continue;
        }
        bool const plain = has_vote(*found) || !takes_part(*found); // the membership of a dead one is "unknown"
        copy.raft = plain ? found->state : found->state + ", " + found->membership;
        copy.lag = lag_of(raft, copy.node);
    }
}

} // namespace

std::optional<std::uint64_t> committed(std::vector<management::RaftMember> const& raft)
{
    auto const leader = std::ranges::find(raft, "leader", &management::RaftMember::state);
    return leader == raft.end() ? std::nullopt : leader->commit_index;
}

bool has_caught_up(std::vector<management::RaftMember> const& raft, std::string const& node, std::uint64_t entry)
{
    auto const member = std::ranges::find(raft, node, &management::RaftMember::node);
    return member != raft.end() && has_vote(*member) && member->last_applied && *member->last_applied >= entry;
}

std::optional<std::uint64_t> lag_of(std::vector<management::RaftMember> const& raft, std::string const& node)
{
    auto const goal = committed(raft);
    auto const member = std::ranges::find(raft, node, &management::RaftMember::node);
    if (!goal || member == raft.end() || !member->last_applied) {
        return std::nullopt;
    }
    // Each is asked on its own: a follower may be ahead by then.
    return *goal - std::min(*goal, *member->last_applied);
}

std::vector<Copy> copies(health::Queue const& queue, std::set<std::string> const& running,
                         std::vector<management::RaftMember> const& raft)
{
    bool const has_members = !queue.members.empty();
    std::vector<std::string> nodes = has_members ? queue.members : queue.mirrors.known();
    if (!queue.leader.empty() && !names_contain(nodes, queue.leader)) {
        nodes.push_back(queue.leader);
    }
    std::ranges::sort(nodes, [&](std::string const& a, std::string const& b) {
        return std::pair(a != queue.leader, std::string_view(a)) < std::pair(b != queue.leader, std::string_view(b));
    });
    std::vector<Copy> result;
    for (auto const& node : nodes) {
        Copy copy{.node = node, .role = {}, .state = {}, .raft = {}, .lag = {}};
        bool const leads = node == queue.leader;
        bool const alone = nodes.size() == 1 && !has_members && queue.type != "stream";
        copy.role = leads && alone ? "only copy" : leads ? "leader" : has_members ? "member" : "mirror";
        if (!queue.reaches(node, running)) {
            copy.state = "node down";
        } else if (has_members) {
            copy.state = !queue.online || names_contain(*queue.online, node) ? "online" : "offline";
        } else {
            copy.state = leads                                        ? "online"
                         : names_contain(queue.synchronised_mirrors, node) ? "synchronised"
                                                                      : "unsynchronised";
        }
        result.push_back(std::move(copy));
    }
    add_raft(result, raft);
    return result;
}

} // namespace rmqha::queues
