#include "queues/move_guard.hpp"

#include "base/advice.hpp"
#include "queues/members.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::queues {
namespace {

struct MoveObstacle {
    std::string reason{};                   ///< empty: there is none
    std::optional<std::int64_t> position{}; ///< of a member that is behind
};

MoveObstacle move_obstacle(MemberProgress const& now, std::set<std::string> const& expected,
                           std::optional<std::int64_t> goal)
{
    if (now.members.empty()) {
        return {"the progress of its members is not reported; a node may be down"};
    }
    if (!now.leader || !goal) {
        return {"it has no leader"};
    }
    if (now.members.size() != expected.size() ||
        !std::ranges::all_of(expected, [&](auto const& node) { return now.members.contains(node); })) {
        return {"its members have changed since the plan was made"};
    }
    for (auto const& [node, position] : now.members) {
        if (!position || *position < *goal) {
            return {fmt::format("its member on {} has not caught up", node), position};
        }
    }
    return {};
}

} // namespace

MemberProgress progress_of(std::vector<management::RaftMember> const& raft)
{
    MemberProgress progress;
    if (auto const index = committed(raft)) {
        progress.leader = static_cast<std::int64_t>(*index);
    }
    for (auto const& member : raft) {
        auto& position = progress.members[member.node];
        if (takes_part(member) && has_vote(member) && member.last_applied) {
            position = static_cast<std::int64_t>(*member.last_applied);
        }
    }
    return progress;
}

MemberProgress progress_of(std::vector<StreamReplica> const& replicas)
{
    MemberProgress progress;
    for (auto const& replica : replicas) {
        progress.members[replica.node] = replica.offset;
        if (replica.writes) {
            progress.leader = replica.offset;
        }
    }
    return progress;
}

void await_members_in_sync(session::Session& session, ExpectedMembers const& expected,
                           std::function<MemberProgress()> const& ask)
{
    constexpr auto k_stall_timeout = std::chrono::seconds(30);
    auto& clock = session.clock;
    std::optional<std::int64_t> goal;
    std::optional<std::int64_t> position;
    for (auto moved = clock.now();;) {
        auto const now = ask();
        goal = goal ? goal : now.leader;
        auto const obstacle = move_obstacle(now, expected.members, goal);
        if (obstacle.reason.empty()) {
            return;
        }
        if (obstacle.position != position) {
            position = obstacle.position;
            moved = clock.now();
        }
        if (bool const late = clock.now() >= expected.deadline; late || clock.now() - moved >= k_stall_timeout) {
            throw base::Error(
                late ? base::ExitCode::timeout : base::ExitCode::no,
                fmt::format("{}: not spread over the zones: {}", expected.subject, obstacle.reason),
                base::advice(
                    "Check it with `{}`, then run the same command again. With --ignore-zones, no member is moved.",
                    base::command("rmqha queue status")));
        }
        clock.sleep_until(clock.now() + std::chrono::milliseconds(500), session.stop);
    }
}

} // namespace rmqha::queues
