#include "site/facts.hpp"

#include "base/json.hpp"
#include "config/settings.hpp"
#include "flow/links.hpp"
#include "management/fields.hpp"
#include "management/users.hpp"
#include "policy/pattern.hpp"
#include "site/fence.hpp"
#include "site/proof.hpp"
#include "site/site.hpp"
#include "topology/collect.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::site {

std::set<std::string> matching_vhosts(setup::Desired const& definitions, Record const& record)
{
    policy::Pattern const pattern(record.vhost_pattern);
    auto vhosts = setup::vhosts_of(definitions);
    std::erase_if(vhosts, [&](auto const& vhost) { return !pattern.matches(vhost); });
    return vhosts;
}

bool has_user(setup::Desired const& definitions, std::string const& name)
{
    return setup::find_object(definitions.objects, {.kind = setup::Kind::user, .names = {name}}) != nullptr;
}

topology::Queue const* find_queue(SiteFacts const& site, std::string const& vhost, std::string const& queue)
{
    auto const found = site.vhosts.find(vhost);
    return found == site.vhosts.end() ? nullptr : found->second.model->queue(queue);
}

void read_lengths(Site& site, VhostFacts& vhost)
{
    auto const& topology = vhost.model->topology();
    vhost.readings = get_readings(site, topology.vhost);
    if (std::ranges::contains(topology.queues, "stream", &topology::Queue::type)) {
        add_streams(vhost.readings, get_statistics(site, topology.vhost));
    }
}

VhostFacts inspect_vhost(Site& site, std::string const& name)
{
    VhostFacts vhost{std::make_shared<topology::Model const>(topology::get_topology(site.api(), name))};
    read_lengths(site, vhost);
    return vhost;
}

SiteFacts inspect(Site& site, Record const& record)
{
    auto const overview = site.api().get(management::path::k_overview, management::read_overview, site.title());
    auto const listening =
        management::read_listeners(site.api().get(management::path::k_listeners, std::chrono::seconds(5)));
    auto const* const listeners = management::value_of(listening); // without statistics, it may have any
    SiteFacts facts{.name = site.name(),
                    .user = site.user(),
                    .cluster_name = overview.cluster_name,
                    .has_cluster_name = site.parameter("cluster_name").has_value(),
                    .has_mqtt =
                        listeners == nullptr ||
                        std::ranges::any_of(*listeners, [](auto const& one) { return one.protocol.contains("mqtt"); }),
                    .state = setup::get_exact_setup(site.session(), site.api())};
    facts.state.abilities = setup::get_abilities(site.api());
    policy::Pattern const pattern(record.vhost_pattern);
    auto names = setup::vhosts_of(facts.state.setup);
    std::erase_if(names, [&](auto const& name) { return !pattern.matches(name) && !record.vhosts.contains(name); });
    for (auto const& name : accessible_vhosts(site, names)) {
        auto vhost = inspect_vhost(site, name);
        vhost.is_anchored = total_of(vhost.readings, k_anchor) > 0U;
        if (!vhost.is_anchored && vhost.model->queue(k_anchor) != nullptr) { // before its first tick
            auto const state = site.queue_state(name, k_anchor);
            vhost.is_anchored = state && state->messages > 0;
        }
        facts.vhosts.emplace(name, std::move(vhost));
    }
    return facts;
}

SiteFacts inspect_all(Site& site, Record const& record)
{
    auto facts = inspect(site, record);
    for (auto const& vhost : setup::vhosts_of(facts.state.setup)) {
        if (record.vhosts.contains(vhost) && !facts.vhosts.contains(vhost)) {
            base::fail(base::ExitCode::denied, R"({}: user "{}" does not have all permissions in vhost "{}")",
                       site.title(), facts.user, vhost);
        }
    }
    return facts;
}

void add_traffic(Site& site, SiteFacts& facts)
{
    for (auto& entry : facts.vhosts) {
        entry.second.traffic = get_traffic(site, *entry.second.model);
    }
    auto const addresses = flow::addresses_of(site.session().settings().nodes);
    for (auto const& object : facts.state.setup.objects) {
        if (object.id.kind != setup::Kind::parameter || object.id.names.front() != "shovel") {
            continue;
        }
        auto const shovel = base::parsed_json<nlohmann::json>(field_of(object, "value"));
        auto const vhost = facts.vhosts.find(flow::local_vhost(shovel, "dest-uri", addresses).value_or(""));
        if (management::text(shovel, "dest-protocol") == "local" && vhost != facts.vhosts.end()) {
            vhost->second.traffic->shoveled.emplace(management::text(shovel, "dest-queue"), object.id.names.back());
        }
    }
}

std::vector<QueueCoverage> coverage_of(SiteFacts const& site, Record const& record)
{
    std::vector<QueueCoverage> queues;
    for (auto const& [name, vhost] : site.vhosts) {
        if (record.vhosts.contains(name)) {
            auto own = coverage_of(*vhost.model, record);
            for (auto& queue : own) {
                queue.is_draining = !queue.is_covered() && queue.gap == Gap::default_exchange &&
                                    vhost.model->exchange(inlet_exchange(queue.name)) != nullptr &&
                                    total_of(vhost.readings, queue.name) != 0U;
            }
            if (vhost.traffic) {
                apply_traffic(own, *vhost.model, *vhost.traffic, vhost.readings, record);
            }
            std::ranges::move(own, std::back_inserter(queues));
        }
    }
    return queues;
}

std::optional<std::uint64_t> copies_in(VhostFacts const& vhost)
{
    std::uint64_t copies = 0;
    for (auto const& queue : vhost.model->topology().queues) {
        if (!original_queue(queue.name).empty()) {
            auto const total = total_of(vhost.readings, queue.name);
            if (!total) {
                return std::nullopt;
            }
            copies += *total;
        }
    }
    return copies;
}

} // namespace rmqha::site
