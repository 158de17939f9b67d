#include "health/stream_coordinator.hpp"

#include "health/members.hpp"
#include "health/questions.hpp"
#include "release/features.hpp"

#include <algorithm>

namespace rmqha::health {
namespace {

/// Other releases do not report that a node runs without a coordinator, as one does that lost its data.
bool reports_coordinator(NodeAnswers const& node)
{
    return value_of(node.depths) != nullptr &&
           release::is_known_to_have(version_told(node), release::Feature::stream_coordinator_metrics);
}

} // namespace

void ask_for_stream_coordinator(Answers& answers, CollectOptions const& options, http::Transport& transport,
                                base::Stop const& stop)
{
    auto const* const queues = answers.cluster.queues ? value_of(*answers.cluster.queues) : nullptr;
    if (queues == nullptr || std::ranges::none_of(*queues, [](auto const& queue) { return queue.type == "stream"; })) {
        return;
    }
    Questions questions(options.access);
    for (NodeAnswers& node : answers.nodes) {
        if (reports_coordinator(node)) {
            questions.ask(node.node, management::path::k_raft_clusters, [&node](http::Result const& result) {
                node.coordinates_streams = management::read_coordinates_streams(result);
            });
        }
    }
    if (!questions.empty()) {
        answers.received += questions.perform(transport, options.deadline, stop);
    }
}

base::Told<std::set<std::string>> lacking_stream_coordinator(Snapshot const& snapshot, Answers const& answers)
{
    if (!snapshot.members) {
        return std::set<std::string>{};
    }
    auto lacking = *snapshot.members;
    std::erase_if(lacking, [&](std::string const& name) { return snapshot.running.contains(name); });
    std::set<std::string> with;
    std::set<std::string> without;
    for (std::size_t i = 0; i < answers.nodes.size(); ++i) {
        auto const* const told = value_of(answers.nodes[i].coordinates_streams);
        auto const& name = snapshot.nodes[i].name;
        if (told != nullptr && snapshot.members->contains(name) && snapshot.running.contains(name)) {
            (*told ? with : without).insert(name);
        }
    }
    bool const all_reported = lacking.size() + with.size() + without.size() == snapshot.members->size();
    if (!with.empty()) { // where it runs nowhere, the next client starts it
        lacking.merge(without);
    }
    auto const left = snapshot.members->size() - lacking.size();
    auto const majority = snapshot.members->size() / 2 + 1;
    if (left < majority) {
        return lacking;
    }
    if (left == majority && !lacking.empty() && !all_reported) {
        return std::nullopt;
    }
    return std::set<std::string>{};
}

} // namespace rmqha::health
