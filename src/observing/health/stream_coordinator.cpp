#include "health/stream_coordinator.hpp"

#include "health/members.hpp"
#include "release/features.hpp"

#include <algorithm>
#include <iterator>

namespace rmqha::health {
namespace {

/// A memory breakdown takes a node about 7 microseconds for each of its processes.
constexpr std::uint64_t k_many_processes = 20'000;

bool reports_coordinator(std::vector<NodeAnswers> const& nodes)
{
    return std::ranges::all_of(nodes, [](NodeAnswers const& node) {
        return release::has(version_told(node), release::Feature::stream_coordinator_memory);
    });
}

/// Without a leader of the coordinator, the check fails with an error or takes long.
bool leaves_coordinator_in_doubt(NodeChecks const& checks)
{
    return !checks.critical || value_of(*checks.critical) == nullptr || is_coordinator_critical(checks);
}

/// The nodes that `speaker` can pass the question on to: it would wait for one that hangs or is gone.
std::set<std::string> nodes_reached_by(NodeAnswers const& speaker)
{
    std::set<std::string> names;
    auto const* const members = value_of(speaker.nodes);
    if (members == nullptr) {
        return names;
    }
    for (auto const& member : *members) {
        if (member.running) {
            names.insert(member.name);
            names.insert(member.partitions.known().begin(), member.partitions.known().end());
        }
    }
    return names;
}

} // namespace

bool is_coordinator_critical(NodeChecks const& checks)
{
    auto const* const critical = checks.critical ? value_of(*checks.critical) : nullptr;
    return critical != nullptr && std::ranges::count(critical->components, "rabbit_stream_coordinator") > 0;
}

void ask_for_stream_coordinator(Answers& answers, std::vector<NodeChecks> const& checks, Asker& asker)
{
    auto const* const queues = answers.cluster.queues ? value_of(*answers.cluster.queues) : nullptr;
    auto const speakers = speakers_of(answers.nodes);
    if (queues == nullptr || speakers.empty() || !reports_coordinator(answers.nodes) ||
        std::ranges::none_of(*queues, [](auto const& queue) { return queue.type == "stream"; })) {
        return;
    }
    bool const in_doubt = std::ranges::any_of(checks, leaves_coordinator_in_doubt);
    auto nodes = nodes_reached_by(*speakers.front());
    auto const names = names_of(answers, members_told(answers));
    for (std::size_t i = 0; i < names.size(); ++i) {
        auto const* const metrics = value_of(answers.nodes[i].metrics);
        bool const expensive = metrics != nullptr && metrics->processes > k_many_processes;
        if (answers.nodes[i].login.asked.outcome == Asked::Outcome::silent || (expensive && !in_doubt)) {
            nodes.erase(names[i]);
        }
    }
    std::vector<std::string> paths;
    std::ranges::transform(nodes, std::back_inserter(paths), management::memory_path);
    auto const results = asker.ask(paths);
    for (auto result = results.begin(); auto const& node : nodes) {
        auto const answer = management::read_node_memory(*result++);
        if (auto const* const memory = value_of(answer); memory != nullptr && memory->stream_coordinator) {
            answers.cluster.stream_coordinator[node] = *memory->stream_coordinator > 0;
        }
    }
}

StreamCoordinator stream_coordinator_of(Snapshot const& snapshot, Answers const& answers)
{
    StreamCoordinator coordinator;
    if (!snapshot.members) {
        return coordinator;
    }
    auto const partitioned = mnesia_partitioned(snapshot);
    std::size_t confirmed = 0;
    for (auto const& node : *snapshot.members) {
        auto const report = answers.cluster.stream_coordinator.find(node);
        bool const reported = report != answers.cluster.stream_coordinator.end();
        if (!snapshot.running.contains(node) && !(reported && partitioned.contains(node))) {
            coordinator.down.insert(node);
        } else if (reported && report->second) {
            ++confirmed;
        } else if (reported) {
            coordinator.missing.insert(node);
        }
    }
    auto const all = snapshot.members->size();
    auto const left = all - coordinator.down.size() - coordinator.missing.size();
    auto const majority = all / 2 + 1;
    if (left < majority) {
        coordinator.has_majority = false;
    } else if (left == majority && left < all && confirmed < majority) {
        coordinator.has_majority.reset();
    }
    return coordinator;
}

} // namespace rmqha::health
