#include "safety/stop_facts.hpp"

#include "base/clock.hpp"
#include "base/json.hpp"
#include "health/asker.hpp"
#include "health/hidden_vhosts.hpp"
#include "health/members.hpp"
#include "health/queues.hpp"
#include "management/fields.hpp"
#include "release/features.hpp"
#include "safety/stalled_members.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <utility>

namespace rmqha::safety {
namespace {

/// Quorum queues by node, as far as its metrics tell of members there.
std::map<std::string, management::RaftLogs const*> members_in_metrics(health::Snapshot const& snapshot,
                                                                      health::Answers const& answers)
{
    std::map<std::string, management::RaftLogs const*> told;
    for (std::size_t i = 0; i < answers.nodes.size(); ++i) {
        auto const& version = snapshot.nodes[i].version;
        if (!release::has(version, release::Feature::lists_dead_members)) {
            continue; // there the list of queues tells who takes part
        }
        auto const& node = answers.nodes[i];
        auto const* const logs = node.raft ? value_of(*node.raft) : nullptr;
        if (logs != nullptr && value_of(node.metrics) != nullptr) { // else it may be the page of a proxy
            told[snapshot.nodes[i].name] = logs;
        }
    }
    return told;
}

/// From about 3.13 on RabbitMQ lists members as online whose nodes run, also where the member itself has died. The
/// metrics of its node lose it then, up to RabbitMQ 4.2. A queue that is in nobody's was made just now. A member that
/// lost its log as its node was killed is in them again with the queue's next message, which it gets all the others
/// with. Before 3.13 that is so after every restart, and would keep idle clusters from being restarted node by node.
void leave_out_dead_members(health::Snapshot& snapshot, health::Answers const& answers)
{
    auto const told = members_in_metrics(snapshot, answers);
    for (health::Queue& queue : *snapshot.queues) {
        std::pair const key(queue.vhost, queue.name);
        auto const lives_on = [&](std::string const& node) {
            return told.contains(node) && told.at(node)->contains(key);
        };
        auto const died_on = [&](std::string const& node) {
            return told.contains(node) && !told.at(node)->contains(key);
        };
        if (queue.type != "quorum" || std::ranges::none_of(queue.members, lives_on)) {
            continue;
        }
        auto online = health::taking_part(queue);
        std::erase_if(online, died_on);
        queue.online = std::move(online);
        if (died_on(queue.leader)) {
            queue.leader.clear();
        }
    }
}

} // namespace

bool read_stream_status(std::string const& output, management::Queue& stream)
{
    auto const told = base::parsed_json<nlohmann::json>(output);
    std::vector<std::string> members;
    std::vector<std::string> online;
    for (auto const& replica : told.is_array() ? told : nlohmann::json::array()) {
        auto const node = management::text(replica, "node");
        if (node.empty()) {
            return false;
        }
        members.push_back(node);
        auto const* const offset = management::member(replica, "offset"); // one that does not run has none
        if (offset != nullptr && offset->is_number()) {
            online.push_back(node);
        }
    }
    if (members.empty()) {
        return false;
    }
    stream.members = std::move(members);
    stream.online = std::move(online);
    return true;
}

StopFacts collect_stop_facts(health::CollectOptions options, http::Transport& transport, base::Stop const& stop)
{
    options.queues = true;
    options.replica_lag = true;
    auto const answers = health::collect_first(options, transport, stop);

    StopFacts facts;
    facts.user = answers.user;
    facts.snapshot = health::assemble(answers);
    facts.members = health::cluster_nodes(answers);
    facts.khepri = health::khepri_of(answers);
    for (std::size_t i = 0; i < answers.nodes.size(); ++i) {
        if (answers.nodes[i].streams_need_it) {
            facts.needed_by_streams.insert(facts.snapshot.nodes[i].name);
        }
    }
    health::Asker asker(answers, options, transport, stop);
    if (asker.has_tag("administrator")) {
        facts.hidden_vhosts = std::set<std::string>{};
    } else {
        facts.hidden_vhosts = health::hidden_vhosts(asker, asker.ask({management::path::k_vhosts}).front());
    }
    if (facts.snapshot.queues) {
        std::vector<management::Queue*> queues;
        for (health::Queue& queue : *facts.snapshot.queues) {
            queues.push_back(&queue);
        }
        health::add_stream_members(queues, asker);
        leave_out_dead_members(facts.snapshot, answers);
        base::SystemClock clock;
        leave_out_stalled_members(facts.snapshot, answers, options, transport, clock, stop);
    }
    return facts;
}

} // namespace rmqha::safety
