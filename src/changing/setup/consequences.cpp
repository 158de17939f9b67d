#include "setup/consequences.hpp"

#include "release/features.hpp"
#include "setup/binding_types.hpp"
#include "setup/ownership.hpp"
#include "setup/pruning.hpp"
#include "setup/state.hpp"
#include "setup/topologies.hpp"
#include "topology/policy_change.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>

namespace rmqha::setup {
namespace {

using topology::Difference;
using topology::Impact;
using topology::Model;
using topology::Topology;

/// The part of a plan that is about the queues, exchanges, bindings and policies of one vhost.
struct VhostPlan {
    std::vector<Object const*> made{};
    std::vector<Object const*> replaced{};
    std::vector<Identity> removed{};
    std::set<std::string> restored_exchanges{};
    std::vector<policy::Change> policies{};
};

/// Of the vhosts that exist before and after.
std::map<std::string, VhostPlan> vhost_plans(Plan const& plan, std::vector<policy::Change> const& policies)
{
    std::map<std::string, VhostPlan> plans;
    for (auto const& change : plan.changes) {
        auto const& id = subject(change);
        if (!is_routing(id.kind)) {
            continue;
        }
        auto& part = plans[id.vhost];
        if (change.action == Action::remove) {
            part.removed.push_back(id);
        } else {
            (change.action == Action::make ? part.made : part.replaced).push_back(&change.after);
        }
    }
    for (auto const& object : plan.lost) {
        if (object.id.kind == Kind::exchange) {
            plans[object.id.vhost].restored_exchanges.insert(object.id.names.front());
        }
    }
    for (auto const& change : policies) {
        plans[policy::subject(change).vhost].policies.push_back(change);
    }
    for (auto const& change : plan.changes) {
        if (subject(change).kind == Kind::vhost && change.action != Action::change) {
            plans.erase(subject(change).vhost);
        }
    }
    return plans;
}

/// Follows one vhost through the steps of its plan.
class VhostWalk {
public:
    VhostWalk(Topology before, VhostPlan const& plan, policy::Checkpoint const& checkpoint)
        : m_before(std::move(before)), m_plan(plan), m_checkpoint(checkpoint)
    {
    }

    void add_to(Consequences& all)
    {
        auto passing = topology::effects_of(m_before.topology(), m_plan.policies, m_checkpoint).differences;
        auto extended = m_before.topology();
        for (auto const* const object : m_plan.made) {
            setup::add_to(extended, *object);
        }
        auto rebuilt = with_replacements(extended);
        if (!passing.empty()) {
            all.late_policies.insert(extended.vhost);
            if (!m_plan.made.empty() || !m_plan.replaced.empty()) {
                passing = topology::effects_of(rebuilt, m_plan.policies, m_checkpoint).differences;
            }
        }
        Model const after(finished(std::move(rebuilt)));
        m_checkpoint();
        add(topology::differences(m_before, after), "");
        std::erase_if(passing, [&](Difference const& one) { return !has(m_before, one) || !has(after, one); });
        add(std::move(passing), "");
        m_checkpoint();
        add_gap(std::move(extended));
        add_unknown_sources();
        for (auto& one : m_found) {
            one.vhost = m_before.topology().vhost;
            all.differences.push_back(std::move(one));
        }
    }

private:
    static bool has(Model const& model, Difference const& one)
    {
        return one.object.kind == topology::Kind::queue ? model.queue(one.object.name) != nullptr
                                                        : model.exchange(one.object.name) != nullptr;
    }

    void add(std::vector<Difference> differences, char const* prefix)
    {
        for (auto& one : differences) {
            if (m_reported.emplace(one.object, one.text).second) {
                one.text.insert(0, prefix);
                m_found.push_back(std::move(one));
            }
        }
    }

    /// The new queues and exchanges in place of the old ones, with all their bindings.
    Topology with_replacements(Topology state) const
    {
        std::set<topology::Object> old;
        for (auto const* const object : m_plan.replaced) {
            old.insert(name_of(object->id));
        }
        std::erase_if(state.queues, [&](auto const& one) { return old.contains({topology::Kind::queue, one.name}); });
        std::erase_if(state.exchanges, [&](auto const& one) {
            return old.contains({topology::Kind::exchange, one.name});
        });
        for (auto const* const object : m_plan.replaced) {
            setup::add_to(state, *object);
        }
        return state;
    }

    Topology finished(Topology state) const
    {
        state.policies = policy::applied(std::move(state.policies), m_plan.policies);
        auto const set_auto_delete = [&](bool value) {
            for (auto& exchange : state.exchanges) {
                exchange.auto_delete = m_plan.restored_exchanges.contains(exchange.name) ? value : exchange.auto_delete;
            }
        };
        set_auto_delete(false); // they are declared again
        remove_from(state, m_plan.removed);
        set_auto_delete(true);
        return state;
    }

    /// The moment in which what is replaced does not exist.
    void add_gap(Topology state)
    {
        if (m_plan.replaced.empty()) {
            return;
        }
        std::vector<Identity> absent;
        for (auto const* const object : m_plan.replaced) {
            absent.push_back(object->id);
            m_found.push_back({.impact = Impact::loss,
                               .object = name_of(object->id),
                               .key = "replace",
                               .text = object->id.kind == Kind::queue
                                           ? "it is missing for a moment: messages sent to it then are dropped, and "
                                             "its consumers are cancelled"
                                           : "it is missing for a moment: messages published to it then are refused, "
                                             "and the broker closes their channel",
                               .remedy = "Stop its publishers first."});
        }
        remove_from(state, absent);
        add(topology::differences(m_before, Model(std::move(state))), "during the replacement, ");
    }

    /// An exchange of an unknown type may route all its messages differently when one of its bindings comes or goes.
    void add_unknown_sources()
    {
        std::set<std::string> sources;
        auto const touch = [&](Identity const& id) {
            if (id.kind == Kind::binding) {
                sources.insert(id.names.front());
                return;
            }
            for (auto const* const binding : m_before.bindings_to(name_of(id))) {
                sources.insert(binding->source);
            }
        };
        std::ranges::for_each(m_plan.made, touch, &Object::id);
        std::ranges::for_each(m_plan.replaced, touch, &Object::id);
        std::ranges::for_each(m_plan.removed, touch);
        for (auto const& id : m_plan.removed) {
            if (id.kind == Kind::exchange) {
                sources.erase(id.names.front());
            }
        }
        for (auto const& name : sources) {
            if (auto const* const exchange = m_before.exchange(name);
                exchange != nullptr && !m_before.bindings_from(name).empty()) {
                auto unknown = m_before.behavior(*exchange).unknown;
                std::erase_if(unknown, [&](topology::Unknown const& one) { return one.key != exchange->type; });
                add(topology::unknowns_of({topology::Kind::exchange, name}, unknown), "");
            }
        }
    }

    Model const m_before;
    VhostPlan const& m_plan;
    policy::Checkpoint const& m_checkpoint;
    std::set<std::pair<topology::Object, std::string>> m_reported;
    std::vector<Difference> m_found;
};

/// Bindings that would be made with other types of arguments than they have, or had when they were saved.
void add_inexact_bindings(Plan const& plan, Desired const& actual, std::vector<Difference>& found)
{
    auto const add = [&found](Identity const& id, char const* reason) {
        found.push_back({.impact = Impact::unknown,
                         .object = name_of(needs_of(id).back()),
                         .key = "binding-arguments",
                         .text = fmt::format(R"(its binding to exchange "{}" with the arguments {} may match other )"
                                             "messages afterwards: {}",
                                             id.names.front(), id.names.back(), reason),
                         .vhost = id.vhost});
    };
    constexpr char const* k_unknown_types = "rmqha cannot tell the types of these arguments";
    for (auto const& change : plan.changes) {
        if (change.action == Action::make && argument_types(change.after) == ArgumentTypes::unknown) {
            add(change.after.id, "they do not fit its properties_key");
        }
    }
    for (auto const& object : plan.lost) {
        if (!has_arguments(object.id)) {
            continue;
        }
        auto const types = argument_types(object);
        if (types == ArgumentTypes::unknown || !object.fields.contains("properties_key")) {
            add(object.id, k_unknown_types);
        } else if (types == ArgumentTypes::special && is_to_exclusive_queue(object.id, actual)) {
            add(object.id, "only the queue's own connection can bind it with the types of these arguments");
        }
    }
}

/// Khepri keeps topic permissions below their exchange, and deletes them with it.
void add_lifted_restrictions(Plan const& plan, ClusterState const& actual, std::vector<Difference>& found)
{
    if (!release::has(actual.version, release::Feature::supported_khepri)) {
        return;
    }
    std::set<Identity> removed;
    for (auto const& change : plan.changes) {
        if (change.action == Action::remove) {
            removed.insert(subject(change));
        }
    }
    auto gone = auto_deleted(actual.setup, removed);
    gone.insert(removed.begin(), removed.end());
    for (auto const& object : plan.lost) {
        gone.erase(object.id);
    }
    for (auto const& object : actual.setup.objects) {
        if (auto const& id = object.id; id.kind == Kind::topic_permission && gone.contains(needs_of(id).front()) &&
                                        !removed.contains(id) && !removed.contains(owners_of(id).front())) {
            found.push_back({.impact = Impact::change,
                             .object = name_of(needs_of(id).front()),
                             .key = "exchange",
                             .text = fmt::format(R"(with Khepri, the topic permissions of user "{}" are deleted with )"
                                                 "it: if it is declared again, that user can use any routing key",
                                                 id.names.front()),
                             .vhost = id.vhost});
        }
    }
}

/// Whether every quorum queue of that version has this difference, unless it is told otherwise.
bool comes_with_quorum_queues(Difference const& one, Model const& after)
{
    auto const* const queue = one.object.kind == topology::Kind::queue ? after.queue(one.object.name) : nullptr;
    if (queue == nullptr || one.impact == Impact::unknown) {
        return false;
    }
    return one.key == "max-priority" ||
           (one.key == "delivery-limit" && !queue->arguments.contains("x-delivery-limit") &&
            !after.policies().effective(*queue).definition.contains("delivery-limit"));
}

} // namespace

Consequences consequences_of(Plan const& plan, std::vector<policy::Change> const& policies, ClusterState const& actual,
                             policy::Checkpoint const& checkpoint)
{
    auto const plans = vhost_plans(plan, policies);
    std::set<std::string> vhosts;
    for (auto const& [vhost, part] : plans) {
        vhosts.insert(vhost);
    }
    Consequences all;
    for (auto& [vhost, before] : topologies_of(actual.setup, vhosts, actual.version)) {
        checkpoint();
        VhostWalk(std::move(before), plans.at(vhost), checkpoint).add_to(all);
    }
    add_inexact_bindings(plan, actual.setup, all.differences);
    add_lifted_restrictions(plan, actual, all.differences);
    std::set<std::pair<std::string, topology::Object>> replaced;
    for (auto const& [vhost, part] : plans) {
        for (auto const* const object : part.replaced) {
            replaced.emplace(vhost, name_of(object->id));
        }
    }
    auto const is_stated = topology::stated_by(policies);
    all.objections = topology::objections_among(all.differences, [&](Difference const& one) {
        return replaced.contains({one.vhost, one.object}) || is_stated(one);
    });
    return all;
}

void add_translation(Consequences& consequences, ClusterState const& backup, ClusterState const& restored)
{
    auto const vhosts = vhosts_of(backup.setup);
    auto translated = topologies_of(restored.setup, vhosts, restored.version);
    for (auto& [vhost, before] : topologies_of(backup.setup, vhosts, backup.version)) {
        Model const after(std::move(translated[vhost]));
        for (auto& one : topology::differences(Model(std::move(before)), after)) {
            if (!comes_with_quorum_queues(one, after)) {
                if (one.remedy.empty() && one.impact != Impact::unknown) {
                    one.remedy = fmt::format("This differs from what it did on RabbitMQ {}: check the policies in the "
                                             "backup.",
                                             backup.version);
                }
                consequences.objections.push_back(one);
            } else if (one.impact == Impact::loss && one.key == "delivery-limit") {
                one.remedy = "Quorum queues have this limit by default; a policy can raise it afterwards.";
                consequences.objections.push_back(one);
            }
            consequences.differences.push_back(std::move(one));
        }
    }
}

} // namespace rmqha::setup
