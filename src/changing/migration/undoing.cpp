#include "migration/gap.hpp"
#include "migration/in_place.hpp"
#include "migration/plan.hpp"

#include <algorithm>

namespace rmqha::migration {

Plan plan_of_undoing(Facts const& facts, std::vector<std::string> const& begun, std::set<std::string> const& accepted)
{
    topology::Model const model(facts.source);
    Gap const gap(model, facts);
    Plan plan{.vhost = facts.source.vhost, .workload = workload_of(facts), .stops_consumers = true};
    for (auto const& name : facts.queues) {
        auto const& queue = *model.queue(name);
        if (queue.type == "classic" || std::ranges::count(begun, name) > 0) {
            continue;
        }
        if (queue.type != "quorum") {
            throw nothing_to_restore(name);
        }
        topology::Object const object{topology::Kind::queue, name};
        topology::Queue const classic{.name = name, .arguments = former_arguments(queue)};
        auto const& spare =
            plan.queues
                .emplace_back(QueueVerdict{
                    .name = name,
                    .messages = {},
                    .spare = spare_for(model, classic,
                                       {.successor = queue.arguments, .may_set_policies = facts.may_set_policies})})
                .spare;
        std::ranges::copy(spare.problems, std::back_inserter(plan.differences));
        std::ranges::copy(topology::differences(object, model.behavior(queue), model.behavior(classic)),
                          std::back_inserter(plan.differences));
        for (auto const& reason : gap.reasons(name)) {
            plan.differences.push_back({topology::Impact::loss, object, reason.key, reason.text, reason.remedy});
        }
    }
    plan.obstacles = topology::unaccepted(plan.differences, topology::Impact::unknown, accepted);
    plan.ready = plan.obstacles.empty();
    return plan;
}

} // namespace rmqha::migration
