#include "topology/pitfalls.hpp"

#include "base/error.hpp"

#include <fmt/format.h>

namespace rmqha::topology {

std::vector<Difference> policy_pitfalls(std::vector<policy::Change> const& changes)
{
    std::vector<Difference> found;
    for (auto const& change : changes) {
        for (auto const& pitfall : policy::new_pitfalls(change.before, change.after)) {
            found.push_back({.impact = Impact::loss,
                             .object = {Kind::vhost, change.after.vhost},
                             .key = pitfall.key,
                             .text = fmt::format(R"(policy "{}": {})", change.after.name, pitfall.text),
                             .remedy = pitfall.remedy,
                             .vhost = change.after.vhost});
        }
    }
    return found;
}

std::vector<Difference> argument_pitfalls(policy::PolicyQueue const& queue, policy::Evaluator const& policies)
{
    std::vector<Difference> found;
    for (auto const& pitfall : policy::pitfalls_of(queue, policies.effective(queue).definition, policies.rules())) {
        if (queue.arguments.contains("x-" + pitfall.key)) {
            found.push_back({.impact = Impact::loss,
                             .object = {Kind::queue, queue.name},
                             .key = pitfall.key,
                             .text = pitfall.text,
                             .remedy = pitfall.key == "delivery-limit" ? "Omit x-delivery-limit." : pitfall.remedy,
                             .vhost = queue.vhost});
        }
    }
    return found;
}

Difference missing_exchange(Object const& owner, std::string const& exchange, std::string const& vhost)
{
    bool const is_queue = owner.kind == Kind::queue;
    return {.impact = Impact::loss,
            .object = owner,
            .key = is_queue ? "dead-letters" : "alternate-exchange",
            .text = fmt::format(R"(there is no exchange "{}", so its {} are dropped)", exchange,
                                is_queue ? "dead letters" : "unroutable messages"),
            .remedy = "Create that exchange first, or correct its name.",
            .vhost = vhost};
}

void refuse_pitfalls(std::vector<Difference> const& pitfalls, std::set<std::string> const& accepted)
{
    for (auto const& one : pitfalls) {
        if (!is_accepted(one.key, accepted)) {
            throw base::Error(base::ExitCode::no,
                              one.object.kind == Kind::vhost ? one.text : title_of(one.object) + ": " + one.text,
                              base::advice("{} To go ahead anyway, add --accept {}.", one.remedy, one.key));
        }
    }
}

} // namespace rmqha::topology
