#include "safety/stop_facts.hpp"

#include "base/clock.hpp"
#include "base/json.hpp"
#include "health/asker.hpp"
#include "health/hidden_vhosts.hpp"
#include "health/members.hpp"
#include "management/fields.hpp"
#include "safety/stalled_members.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace rmqha::safety {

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
    if (options.ask_supervisors) {
        options.ask_supervisors(facts.snapshot, health::Supervisors::of_containers, options.deadline, stop);
    }
    facts.members = health::cluster_nodes(answers);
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
        base::SystemClock clock;
        leave_out_stalled_members(facts.snapshot, answers, options, transport, clock, stop);
    }
    return facts;
}

} // namespace rmqha::safety
