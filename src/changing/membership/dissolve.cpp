#include "membership/dissolve.hpp"

#include "base/advice.hpp"
#include "membership/forget.hpp"
#include "recover/stall.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::membership {
namespace {

using procedure::Step;
using procedure::Stuck;
using recover::contains;
using recover::Node;
using Words = std::vector<std::string>;

Step end_node(Node const& node, Node const* peer, std::string const& held)
{
    auto const& places = node.places;
    Step step{.code = "dissolve",
              .node = node.name,
              .reason = peer == nullptr ? "no other node is in its cluster"
                                        : fmt::format("to leave the cluster of {}", peer->name),
              .loss = held.empty() ? "all data of the cluster" : held,
              .commands = {}};
    if (node.serves && peer != nullptr) { // a queue of two members needs its vote for that
        step.commands.push_back({peer->name, Words{"rabbitmq-queues", "shrink", node.name}});
    }
    if (node.serves) {
        step.commands.push_back({node.name, Words{"rabbitmqctl", "stop_app"}});
    }
    if (peer != nullptr) {
        step.commands.push_back({peer->name, Words{"rabbitmqctl", "forget_cluster_node", node.name}});
    }
    step.commands.push_back({node.name, Words{"rabbitmqctl", "reset"}});
    step.commands.push_back({node.name, runner::Act::stop});
    add_retirement(step.commands, node);
    step.commands.push_back({node.name, Words{"rm", "-rf", "--", places.data, places.cookie, places.settings}});
    return step;
}

} // namespace

procedure::Decision dissolve_step(recover::Facts const& facts, std::string const& held)
{
    for (auto const& node : facts.nodes) {
        auto const missing = facts.missing(node.members);
        if (node.serves && !missing.empty()) {
            return Stuck{missing, "it is a member of the cluster, and not among the nodes given",
                         "Give all nodes, or remove it first: " + base::command("rmqha cluster forget {}", missing)};
        }
    }
    for (auto at = facts.nodes.rbegin(); at != facts.nodes.rend(); ++at) {
        auto const& node = *at;
        auto const serving = facts.serving(node.name);
        auto const peer =
            std::ranges::find_if(serving, [&](Node const* one) { return contains(one->members, node.name); });
        auto const* const other = peer == serving.end() ? nullptr : *peer;
        bool const runs = node.process == runner::ProcessState::running;
        if (!node.unreached.empty()) {
            return Stuck{node.name, node.unreached,
                         "Bring its host back, or let rmqha log in there, and try again.\nIf it is lost for good, "
                         "remove it from the file, and from the cluster: " +
                             base::command("rmqha cluster forget {}", node.name)};
        }
        if (!runs && other == nullptr && !node.has_data) {
            continue;
        }
        if (!runs) {
            return Stuck{node.name, "it is not running, and has data",
                         "Bring it back first, so that it can leave cleanly: " +
                             base::command("rmqha failover recover --cluster")};
        }
        if (node.life.state == recover::Life::State::boots && !node.serves) {
            return procedure::Wait{node.name, node.name + " is starting", recover::progress_of(node)};
        }
        if (other != nullptr) {
            if (auto const stuck = without_majority(*other, node.name)) {
                return *stuck;
            }
        }
        return end_node(node, other, held);
    }
    return procedure::Done{};
}

std::vector<procedure::Decision> foreseen_dissolve(recover::Facts facts, std::string const& held)
{
    std::vector<procedure::Decision> steps;
    for (;;) {
        steps.push_back(dissolve_step(facts, held));
        auto const* const step = std::get_if<Step>(&steps.back());
        if (step == nullptr) {
            return steps;
        }
        for (auto& node : facts.nodes) {
            std::erase(node.members, step->node);
            std::erase(node.running, step->node);
        }
        auto& gone = facts.node(step->node);
        gone.process = runner::ProcessState::stopped;
        gone.serves = gone.has_data = false;
        gone.members.clear();
    }
}

} // namespace rmqha::membership
