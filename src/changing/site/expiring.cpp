#include "site/expiring.hpp"

#include "setup/export.hpp"
#include "setup/ownership.hpp"
#include "setup/pruning.hpp"
#include "setup/topologies.hpp"
#include "site/site.hpp"

namespace rmqha::site {

void store_expiring(Site& standby, Plan const& plan)
{
    std::set<setup::Identity> expiring;
    for (auto const& queue : plan.queues) {
        if (queue.behavior.expires) {
            expiring.insert({.kind = setup::Kind::queue, .vhost = queue.vhost, .names = {queue.name}});
        }
    }
    auto const& wanted = plan.definitions.compared.desired;
    expiring.merge(setup::auto_deleted(wanted, expiring));
    setup::Desired part;
    std::ranges::copy_if(wanted.objects, std::back_inserter(part.objects), [&](setup::Object const& one) {
        auto const expires = [&](setup::Identity const& id) { return expiring.contains(id); };
        return expires(one.id) || std::ranges::any_of(setup::needs_of(one.id), expires);
    });
    if (bool const has_some = standby.parameter(k_expiring_parameter).has_value(); !part.objects.empty()) {
        standby.set_parameter(k_expiring_parameter,
                              setup::to_backup(part, plan.standby.state.version, plan.standby.state.id));
    } else if (has_some) {
        standby.clear_parameter(k_expiring_parameter);
    }
}

void restore_expiring(Site& site)
{
    auto const text = site.parameter(k_expiring_parameter);
    if (!text) {
        return;
    }
    SiteFacts const facts{.name = site.name(), .state = setup::get_setup(site.api())};
    auto missing =
        setup::expanded(setup::parse_setup(*text, {.path = k_expiring_parameter, .of_cluster = true}), {}).objects;
    std::erase_if(missing, [&](auto const& one) { return setup::find_anywhere(facts.state.setup, one.id) != nullptr; });
    DefinitionPlan plan{.options = {.user = site.user()}};
    plan.compared = setup::compare_setups({.objects = std::move(missing)}, facts.state, plan.options);
    apply_definitions(site, facts, plan);
}

} // namespace rmqha::site
