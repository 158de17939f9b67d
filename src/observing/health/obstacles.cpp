#include "health/obstacles.hpp"

#include "base/advice.hpp"
#include "orchestrator/obstacles.hpp"

#include <algorithm>

namespace rmqha::health {
namespace {

struct Explained {
    std::string const& node;
    std::string& evidence;
    base::Advice& remedy;
};

void add_obstacle(Explained const& explained, orchestrator::Facts const& facts, base::Reach const& reach)
{
    auto const obstacles = orchestrator::obstacles_in(facts);
    if (auto const found = std::ranges::find(obstacles, explained.node, &orchestrator::Obstacle::node);
        found != obstacles.end()) {
        explained.evidence = found->reason;
        explained.remedy = orchestrator::short_remedy(*found).reaching(reach);
    } else if (auto const* const member = facts.member(explained.node);
               member != nullptr && member->state != runner::SetMember::State::ready) {
        explained.evidence += "; " + orchestrator::progress_of(facts, explained.node);
        // The pods that run may be the ones that have lost their data.
        explained.remedy = ("delete no claim by hand; to see what the pods need: " +
                            base::command("rmqha failover recover --cluster --dry-run"))
                               .reaching(reach);
    } else if (!facts.gap.empty()) {
        explained.evidence += "; the state of its container is not known: " + facts.gap;
    }
}

} // namespace

bool lacks_a_node(Snapshot const& snapshot)
{
    return std::ranges::any_of(snapshot.nodes, [](Node const& node) { return !node.up() || node.address.empty(); });
}

void mark_replaced_nodes(Snapshot& snapshot, orchestrator::Facts const& facts)
{
    for (auto const& obstacle : orchestrator::obstacles_in(facts)) {
        auto const node = std::ranges::find(snapshot.nodes, obstacle.node, &Node::name);
        if (obstacle.kind == orchestrator::Obstacle::Kind::renamed && node != snapshot.nodes.end()) {
            node->state = NodeState::down;
            node->why = obstacle.reason;
        }
    }
}

void explain(std::vector<Finding>& findings, orchestrator::Facts const& facts, base::Reach const& reach)
{
    for (auto& finding : findings) {
        if (finding.code == "NODE-DOWN" || finding.code == "NODE-SILENT") {
            add_obstacle({finding.object.node(), finding.evidence, finding.remedy}, facts, reach);
        }
    }
}

void explain(Detection& detection, orchestrator::Facts const& facts, base::Reach const& reach)
{
    for (auto& one : detection.nodes) {
        if (!one.node.up()) {
            add_obstacle({one.node.name, one.why, one.remedy}, facts, reach);
        }
    }
}

} // namespace rmqha::health
