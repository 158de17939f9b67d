#pragma once

#include "queues/member_changer.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::queues {

/// How far the members of a quorum queue or stream are: log indexes or offsets.
struct MemberProgress {
    std::optional<std::int64_t> leader{};                         ///< nothing: it has none
    std::map<std::string, std::optional<std::int64_t>> members{}; ///< by node; nothing: it does not run, or has no vote
};
MemberProgress progress_of(std::vector<management::RaftMember> const& raft);
MemberProgress progress_of(std::vector<StreamReplica> const& replicas);

struct ExpectedMembers {
    std::string subject; ///< what errors begin with
    std::set<std::string> members;
    base::TimePoint deadline;
};

/// Guards each step of a move between zones, whose plan may be minutes old. Returns once the queue has exactly these
/// members, and each has all that the leader had at first. Throws Error(no) after 30 s without progress, Error(timeout)
/// at the deadline, and Interrupted.
void await_members_in_sync(session::Session& session, ExpectedMembers const& expected,
                           std::function<MemberProgress()> const& ask);

} // namespace rmqha::queues
