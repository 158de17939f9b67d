#include "queues/harms.hpp"

#include "audit/queue_audit.hpp"
#include "health/snapshots.hpp"
#include "output/console.hpp"
#include "policy/requests.hpp"
#include "session/management.hpp"
#include "topology/collect.hpp"
#include "topology/dead_letters.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::queues {

std::optional<VhostPolicies> add_harms(session::Session& session, std::vector<Listed>& queues)
{
    constexpr auto k_harms_time = std::chrono::seconds(5);
    std::optional<VhostPolicies> read;
    try {
        session::Management api(session, session.clock.now() + k_harms_time);
        auto const& vhost = queues.at(0).queue.vhost;
        auto const overview = api.get(management::path::k_overview, management::read_overview, "overview");
        auto const& [version, policies] =
            read.emplace(VhostPolicies{overview.version, policy::get_policies(api, vhost)});
        topology::Policies const in_force(version, vhost, policies);
        std::optional<topology::Model> model; // a large vhost takes long to list
        policy::Targets targets;
        for (auto& [queue, findings] : queues) {
            topology::Queue const declared{.name = queue.name, .type = queue.type, .arguments = queue.arguments};
            if (in_force.behavior(declared).dead_letter_exchange) {
                auto const& known = model ? *model : model.emplace(topology::get_topology(api, vhost));
                if (auto const* const found = known.queue(queue.name); found != nullptr && dead_end_of(known, *found)) {
                    targets.dead_ends[{vhost, queue.name}] = *dead_end_of(known, *found);
                }
            }
            auto harms = audit::harms_of(queue, version, policies, targets);
            health::make_typed(harms, health::reach_of(session));
            findings.insert(findings.end(), harms.begin(), harms.end());
            std::ranges::stable_sort(findings, std::greater(), &health::Finding::severity);
        }
    } catch (base::Error const& error) {
        session.console.note(fmt::format("policies and the routes of dead letters were not checked: {}", error.what()));
    }
    return read;
}

} // namespace rmqha::queues
