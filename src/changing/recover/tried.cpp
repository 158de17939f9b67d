#include "procedure/procedure.hpp"
#include "recover/decision.hpp"

namespace rmqha::recover {

void Tried::add(std::string const& code, std::string const& node, std::optional<logs::Time> booted)
{
    steps.emplace(code, node);
    if (code == "reload") { // the node's mirrors come back empty
        std::erase_if(counts, [](auto const& one) { return one.first.first == "sync" || one.first.first == "mirror"; });
    }
    ++counts[{code, node}];
    if (code == "replace") {
        emptied.insert(node);
    }
    if (code == "replace" || code == "join") {
        renewed.insert(node);
    }
    if (code == "start" || code == "restart" || code == "reload" || code == "replace" || code == "join" ||
        code == "force-boot" || code == "reset-khepri") {
        started[node] = booted;
    } else {
        started.erase(node);
    }
}

void Tried::add(Step const& step, std::optional<logs::Time> booted, procedure::Expectations::Result const& result)
{
    expectations.add(step, result);
    add(step.code, step.node, booted);
    for (auto const& node : step.code == "restart" ? procedure::nodes_stopped_by(step) : std::set<std::string>{}) {
        steps.emplace(step.code, node); // the other losers of a partition
    }
    if (step.starts_empty) {
        emptied.insert(step.node);
        renewed.insert(step.node);
    }
}

void Tried::add_failure(Step const& step)
{
    if (!step.finishing) {
        expectations.add_failure();
    }
    for (auto const& node : procedure::nodes_stopped_by(step)) {
        started.erase(node);
    }
}

void Tried::resume(procedure::Journal::Line const& line)
{
    if (line.state == "done" || (line.state == "begun" && line.to == "renew")) { // its member may be missing
        steps.emplace(line.to, line.node);
    } else if (line.state == "begun" && (line.to == "replace" || line.to == "join")) {
        renewed.insert(line.node); // how far it got nobody knows
    }
}

int Tried::times(std::string const& code, std::string const& node) const
{
    auto const found = counts.find({code, node});
    return found == counts.end() ? 0 : found->second;
}

bool Tried::outdated(Node const& node) const
{
    auto const found = started.find(node.name);
    return found != started.end() && found->second == node.life.booted;
}

} // namespace rmqha::recover
