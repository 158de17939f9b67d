#pragma once

#include "health/asker.hpp"

#include <cstddef>
#include <map>
#include <string>
#include <vector>

/// The status of single quorum queues: what their members report of themselves. From RabbitMQ 3.13 on.
namespace rmqha::health {

/// Each request makes the broker call every member, so no more queues than this are asked in one collection.
inline constexpr std::size_t k_most_raft_statuses = 200;

using RaftStatus = management::Answer<std::vector<management::RaftMember>>;

/// In the order of the queues. Throws Interrupted.
std::vector<RaftStatus> ask_for_raft_status(std::vector<management::Queue*> const& queues, Asker& asker);

/// The Raft metrics of the nodes that have answered for them, by node name. A queue that was declared before RabbitMQ
/// 4.2 is missing from the metrics of 4.2 and later, however healthy its members are. `answers` must outlive this.
class RaftMetrics {
public:
    explicit RaftMetrics(Answers& answers);

    /// Whether the metrics lack a member that is listed as online.
    bool lack_member_of(management::Queue const& queue) const;
    /// Adds the log indexes from the queue's status, so that the lag of its members is known.
    void complete(management::Queue const& queue, std::vector<management::RaftMember> const& status);

private:
    std::map<std::string, management::RaftLogs*> m_logs;
};

} // namespace rmqha::health
