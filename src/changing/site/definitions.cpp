#include "site/definitions.hpp"

#include "base/units.hpp"
#include "output/console.hpp"
#include "policy/requests.hpp"
#include "release/features.hpp"
#include "setup/changer.hpp"
#include "setup/ownership.hpp"
#include "setup/pruning.hpp"
#include "setup/topologies.hpp"
#include "setup/translate.hpp"
#include "site/fence.hpp"
#include "site/site.hpp"

#include <algorithm>
#include <ranges>

namespace rmqha::site {
namespace {

using setup::Kind;

/// The queues and exchanges that an object is, or is about.
std::vector<setup::Identity> ends_of(setup::Identity const& id)
{
    return id.kind == Kind::queue || id.kind == Kind::exchange ? std::vector{id} : setup::needs_of(id);
}

/// Whether a queue, exchange, binding or topic permission is to be the same at both sites.
bool is_shared(setup::Identity const& id, setup::Desired const& state, DefinitionQuestion const& question)
{
    auto const lasts = [&](topology::Queue queue) { // a switch also takes non-durable queues along
        queue.durable = queue.durable || (question.previous == nullptr && takes_non_durable_queues(question.standby));
        return outlives_clients(queue);
    };
    return std::ranges::all_of(ends_of(id), [&](setup::Identity const& end) {
        auto const* const queue = end.kind == Kind::queue ? setup::find_anywhere(state, end) : nullptr;
        return !is_site_local(end.names.front()) && (queue == nullptr || lasts(setup::queue_of(*queue)));
    });
}

std::set<std::string> users_of(Record const& record, SiteFacts const& standby)
{
    auto users = copied_users(record);
    users.erase(standby.user);
    return users;
}

/// The part of a site's definitions that the other site gets.
setup::Desired shared_part(setup::Desired state, DefinitionQuestion const& question, std::set<std::string> const& users)
{
    auto const& record = question.record;
    setup::keep_subscriptions(state);
    setup::Desired part;
    std::ranges::copy_if(state.objects, std::back_inserter(part.objects), [&](setup::Object const& object) {
        auto const& id = object.id;
        if (id.kind == Kind::user) {
            return users.contains(id.names.front());
        }
        bool const is_routing =
            setup::is_routing(id.kind) || (id.kind == Kind::topic_permission && users.contains(id.names.front()));
        return record.vhosts.contains(id.vhost) &&
               (id.kind == Kind::vhost || (is_routing && is_shared(id, state, question)));
    });
    std::ranges::copy_if(state.policies.policies, std::back_inserter(part.policies.policies), [&](auto const& one) {
        return record.vhosts.contains(one.vhost) && !management::is_site_object(one.name);
    });
    return part;
}

/// A standby of an older version keeps what was only translated for the active site, such as its mirroring policies.
void keep_untranslated(setup::Desired& wanted, setup::Desired const& own, DefinitionQuestion const& question)
{
    auto translated = own;
    setup::translate(translated, {.from = question.standby.state.version, .to = question.active.state.version});
    for (auto& object : wanted.objects) {
        auto const* const there = setup::find_object(translated.objects, object.id);
        if (there != nullptr && setup::differences(there->fields, object.fields).empty()) {
            object = *setup::find_object(own.objects, object.id);
        }
    }
    auto& policies = wanted.policies.policies;
    std::set<policy::Identity> changed;
    for (auto const& change : policy::changes_between(translated.policies.policies, policies)) {
        changed.insert(policy::identity_of(policy::subject(change)));
    }
    auto const is_unchanged = [&](policy::Policy const& one) { return !changed.contains(policy::identity_of(one)); };
    std::erase_if(policies, is_unchanged);
    std::ranges::copy_if(own.policies.policies, std::back_inserter(policies), is_unchanged);
}

setup::Object permission_object(Permission const& permission)
{
    using topology::json_of;
    return {.id = {.kind = Kind::permission, .vhost = permission.vhost, .names = {permission.user}},
            .fields = {{"configure", json_of(permission.configure)},
                       {"write", json_of(permission.write)},
                       {"read", json_of(permission.read)}}};
}

/// What the standby has or needs besides the shared part, so that pruning leaves it alone.
std::vector<setup::Object> standby_objects(setup::Desired const& wanted, DefinitionQuestion const& question)
{
    auto const& [active, standby, record, previous] = question;
    auto const users = users_of(record, standby);
    auto const earlier_users = previous != nullptr ? users_of(*previous, standby) : std::set<std::string>{};
    auto const stays = [&](setup::Identity const& id) {
        if (id.kind == Kind::vhost || id.kind == Kind::user) {
            bool const was_shared = id.kind == Kind::user
                                        ? earlier_users.contains(id.names.front())
                                        : question.previous != nullptr && question.previous->vhosts.contains(id.vhost);
            return !was_shared || setup::find_object(question.active.state.setup.objects, id) != nullptr;
        }
        return question.record.vhosts.contains(id.vhost) && id.kind == Kind::topic_permission &&
               !users.contains(id.names.front());
    };
    std::vector<setup::Object> objects;
    for (auto const& object : standby.state.setup.objects) {
        bool const is_local = record.vhosts.contains(object.id.vhost) && setup::is_routing(object.id.kind) &&
                              !is_shared(object.id, standby.state.setup, question);
        if (setup::find_object(wanted.objects, object.id) == nullptr && (is_local || stays(object.id))) {
            objects.push_back(object);
        }
    }
    for (auto const& vhost : record.vhosts) {
        if (!standby.vhosts.contains(vhost)) {
            objects.push_back(permission_object({vhost, standby.user, ".*", ".*", ".*"}));
        }
    }
    for (auto const& permission : record.permissions) {
        if (!gives_access(permission) && users.contains(permission.user)) {
            objects.push_back(permission_object(permission));
        }
    }
    return objects;
}

bool is_transient_at(SiteFacts const& site, setup::Identity const& id)
{
    auto const vhost = site.vhosts.find(id.vhost);
    if (vhost == site.vhosts.end()) {
        return false;
    }
    auto const& model = *vhost->second.model;
    if (id.kind == Kind::exchange) {
        auto const* const exchange = model.exchange(id.names.front());
        return exchange != nullptr && exchange->auto_delete;
    }
    return std::ranges::any_of(ends_of(id), [&](setup::Identity const& end) {
        auto const* const queue = end.kind == Kind::queue ? model.queue(end.names.front()) : nullptr;
        return queue != nullptr && is_transient(*queue, model.behavior(*queue));
    });
}

} // namespace

bool takes_non_durable_queues(SiteFacts const& site)
{
    return !release::has(site.state.version, release::Feature::denies_deprecated_features);
}

DefinitionPlan plan_access(DefinitionQuestion const& question)
{
    auto const users = users_of(question.record, question.standby);
    auto const& there = question.standby.state.setup;
    auto wanted = shared_part(question.active.state.setup, question, users);
    wanted.objects.append_range(standby_objects(wanted, question));
    std::erase_if(wanted.objects, [&](setup::Object const& object) {
        auto const& id = object.id;
        auto const is_there = [&](setup::Identity const& one) {
            return setup::is_of_broker(one) || setup::find_anywhere(there, one) != nullptr;
        };
        if (id.kind != Kind::permission && id.kind != Kind::topic_permission) {
            return id.kind != Kind::user;
        }
        return (id.kind == Kind::permission && id.names.front() == question.standby.user) ||
               !is_there({.kind = Kind::vhost, .vhost = id.vhost}) ||
               (!is_there(id) && !std::ranges::all_of(setup::needs_of(id), is_there));
    });
    std::ranges::sort(wanted.objects, {}, &setup::Object::id);
    DefinitionPlan plan{.options = {.prune = true, .prune_cluster = true, .user = question.standby.user}};
    plan.compared = setup::compare_setups({.objects = std::move(wanted.objects),
                                           .vhosts = question.record.vhosts,
                                           .kinds = {Kind::user, Kind::topic_permission}},
                                          question.standby.state, plan.options);
    return plan;
}

setup::Desired watched_part(SiteFacts const& active, Record record)
{
    auto const& all = active.state.setup;
    record.vhosts = matching_vhosts(all, record);
    auto part = shared_part(all, {active, active, record, &record}, {});
    std::ranges::copy_if(all.objects, std::back_inserter(part.objects), [&](setup::Object const& one) {
        return one.id.kind == Kind::user ||
               ((one.id.kind == Kind::permission || one.id.kind == Kind::topic_permission) &&
                record.vhosts.contains(one.id.vhost));
    });
    std::ranges::copy_if(all.unmanaged, std::back_inserter(part.objects), [](setup::Object const& one) {
        return one.id.kind == Kind::binding && one.id.names.front().starts_with(inlet_exchange(""));
    });
    return part;
}

DefinitionPlan plan_definitions(DefinitionQuestion const& question)
{
    auto const& [active, standby, record, previous] = question;
    auto const users = users_of(record, standby);
    setup::ClusterState const source{.setup = shared_part(active.state.setup, question, users),
                                     .version = active.state.version};
    setup::ClusterState target{.setup = source.setup, .version = standby.state.version};
    bool const deletes = previous != nullptr;
    DefinitionPlan plan{
        .options = {.prune = deletes, .prune_cluster = deletes, .replace = deletes, .user = standby.user}};
    plan.notes = setup::translate(target.setup, {.from = source.version, .to = target.version, .offers_quorum = false});
    if (setup::is_older(target.version, source.version)) {
        keep_untranslated(target.setup, shared_part(standby.state.setup, question, users), question);
    }

    auto wanted = target.setup;
    std::ranges::move(standby_objects(target.setup, question), std::back_inserter(wanted.objects));
    std::ranges::sort(wanted.objects, {}, &setup::Object::id);
    wanted.vhosts = record.vhosts;
    wanted.kinds = {Kind::vhost, Kind::user, Kind::exchange, Kind::topic_permission, Kind::queue, Kind::binding};
    wanted.has_policies = true;
    wanted.policies.vhosts = wanted.pruned_policies = {record.vhosts.begin(), record.vhosts.end()};
    plan.compared = setup::compare_setups(std::move(wanted), standby.state, plan.options);
    plan.compared.inspected_vhosts = record.vhosts;
    if (plan.compared.empty()) {
        plan.notes.clear();
    } else if (setup::is_older(source.version, target.version)) {
        setup::add_translation(plan.compared.consequences, source, target);
    }
    return plan;
}

std::vector<std::string> lasting_differences(DefinitionPlan const& plan, DefinitionQuestion const& question)
{
    std::vector<std::string> titles;
    for (auto const& change : plan.compared.plan.changes) {
        auto const& site = change.action == setup::Action::remove ? question.standby : question.active;
        if (!is_transient_at(site, subject(change))) {
            titles.push_back(title_of(subject(change)));
        }
    }
    for (auto const& change : plan.compared.policies.changes) {
        titles.push_back(policy::title_of(policy::subject(change)));
    }
    std::ranges::transform(plan.compared.plan.obstacles, std::back_inserter(titles), &setup::Obstacle::object);
    return titles;
}

std::vector<std::string> leave_out(DefinitionPlan& plan, SiteFacts const& standby, ChangeFilter const& is_left_out)
{
    auto const& full = plan.compared;
    auto wanted = full.desired;
    std::vector<std::string> titles;
    std::set<setup::Identity> left_out;
    std::set<setup::Identity> missing;
    std::map<setup::Identity, setup::Object> kept;
    for (auto const& change : full.plan.changes) { // bindings come after their ends
        auto const& id = subject(change);
        if (is_left_out.object(change) ||
            std::ranges::any_of(setup::needs_of(id), [&](auto const& end) { return missing.contains(end); })) {
            titles.push_back(title_of(id));
            left_out.insert(id);
            if (change.action == setup::Action::make) {
                missing.insert(id);
            } else {
                kept[id] = change.before;
            }
        }
    }
    for (auto const& object : standby.state.setup.objects) { // a queue that stays keeps its bindings
        auto const ends = setup::needs_of(object.id);
        if (object.id.kind == Kind::binding && left_out.contains(ends.back()) &&
            setup::find_object(wanted.objects, ends.back()) == nullptr) {
            kept[object.id] = object;
            if (auto const* const source = setup::find_object(standby.state.setup.objects, ends.front());
                source != nullptr && setup::find_object(wanted.objects, source->id) == nullptr) {
                kept[source->id] = *source;
            }
        }
    }
    std::erase_if(wanted.objects, [&](setup::Object const& one) { return left_out.contains(one.id); });
    wanted.objects.append_range(kept | std::views::values);
    std::ranges::sort(wanted.objects, {}, &setup::Object::id);
    for (auto const& change : full.policies.changes) {
        if (is_left_out.policy(change)) {
            auto const& one = policy::subject(change);
            titles.push_back(policy::title_of(one));
            std::erase_if(wanted.policies.policies,
                          [&](auto const& other) { return policy::identity_of(other) == policy::identity_of(one); });
            if (change.kind != policy::ChangeKind::make) {
                wanted.policies.policies.push_back(change.before);
            }
        }
    }
    auto rest = setup::compare_setups(std::move(wanted), standby.state, plan.options);
    rest.inspected_vhosts = full.inspected_vhosts;
    std::map<setup::Identity, topology::Count> counts;
    for (auto const& change : full.plan.changes) {
        counts.emplace(subject(change), change.messages);
    }
    for (auto& change : rest.plan.changes) {
        change.messages = counts[subject(change)];
    }
    plan.compared = std::move(rest);
    return titles;
}

void apply_definitions(Site& standby, SiteFacts const& facts, DefinitionPlan const& plan)
{
    auto refusals = plan.compared.empty()
                        ? std::vector<setup::Refusal>{}
                        : setup::carry_out(standby.session(), standby.api(), plan.compared, facts.state, plan.options);
    for (auto const& obstacle : plan.compared.plan.obstacles) {
        refusals.push_back({obstacle.object, obstacle.reason});
    }
    for (auto const& refusal : refusals) {
        standby.session().console.warn(fmt::format("{}: {}", refusal.object, refusal.reason));
    }
    if (!refusals.empty()) {
        throw base::Error(
            base::ExitCode::partial,
            fmt::format("{}: {} could not be copied", standby.title(), base::counted(refusals.size(), "definition")),
            "Remove the cause, then run the same command again.");
    }
}

} // namespace rmqha::site
