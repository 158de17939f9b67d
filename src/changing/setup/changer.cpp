#include "setup/changer.hpp"

#include "base/advice.hpp"
#include "management/own_queues.hpp"
#include "output/console.hpp"
#include "policy/requests.hpp"
#include "session/lock.hpp"
#include "setup/ownership.hpp"
#include "setup/pending.hpp"
#include "setup/rights.hpp"
#include "setup/tenant.hpp"
#include "setup/trial.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <list>

namespace rmqha::setup {

namespace {

using Reasons = std::map<Identity, std::string>;

/// What is still to be done, of what was compared before. Its obstacles are what is wrong now and was not then.
SetupComparison rest_of(SetupComparison const& first, Plan const& plan, ClusterState const& now,
                        PlanOptions const& options)
{
    auto left = compare_setups(first.desired, now, options);
    left.plan = rest_of(plan, std::move(left.plan), now.setup);
    auto const open = std::exchange(left.policies.changes, {});
    std::map<policy::Identity, policy::Change const*> unplanned;
    for (auto const& change : open) {
        unplanned[policy::identity_of(policy::subject(change))] = &change;
    }
    for (auto const& planned : first.policies.changes) { // in their safe order
        if (auto const found = unplanned.extract(policy::identity_of(policy::subject(planned)))) {
            left.policies.changes.push_back(*found.mapped());
        }
    }
    for (auto const& [identity, change] : unplanned) {
        if (change->kind != policy::ChangeKind::remove) {
            left.plan.obstacles.push_back({policy::title_of(change->after), k_changed_meanwhile});
        }
    }
    return left;
}

/// A second run would delete what the first has just declared, and the bindings that it has restored.
std::list<session::Lock> lock_replacing(session::Session& session, Plan const& plan)
{
    std::set<std::string> vhosts;
    for (auto const& change : plan.changes) {
        if (change.action == Action::replace) {
            vhosts.insert(subject(change).vhost);
        }
    }
    std::list<session::Lock> locks;
    for (auto const& vhost : vhosts) {
        locks.emplace_back(session, session::LockOptions{.name = management::k_queues_lock,
                                                         .command = "setup",
                                                         .subject = fmt::format("vhost \"{}\"", vhost),
                                                         .vhost = vhost,
                                                         .needs_amqp = false});
    }
    return locks;
}

/// Those that another run has replaced since the plan was made.
void drop_replaced(Plan& plan, Plan const& now)
{
    std::set<Identity> open;
    std::ranges::transform(now.changes, std::inserter(open, open.end()), subject);
    std::erase_if(plan.changes, [&](Change const& change) {
        return change.action == Action::replace && !open.contains(subject(change));
    });
}

void drop_spared(Plan& plan, Reasons const& spared)
{
    std::erase_if(plan.changes, [&spared](Change const& change) { return spared.contains(subject(change)); });
}

/// What would be missing if the run ended between a deletion and the next declaration.
std::vector<Object> at_risk(Plan const& plan, std::vector<Object> const& resumed, Desired const& actual)
{
    auto objects = resumed;
    for (auto const& [id, transition] : permission_transitions(plan, actual, "")) {
        if (transition.interim && !transition.is_new) {
            objects.push_back(*transition.last);
        }
    }
    objects.insert(objects.end(), plan.lost.begin(), plan.lost.end());
    for (auto const& change : plan.changes) {
        if (change.action == Action::replace) {
            objects.push_back(change.after);
        }
    }
    return objects;
}

/// Leaves those of the saved objects in the file that are still to be made.
void settle_pending(session::Session& session, ClusterState const& state, std::vector<Object> saved, Plan const& left)
{
    std::set<Identity> open;
    std::ranges::transform(left.changes, std::inserter(open, open.end()), subject);
    std::ranges::transform(left.lost, std::inserter(open, open.end()), &Object::id);
    std::erase_if(saved, [&](Object const& object) {
        auto const* const there = find_anywhere(state.setup, object.id);
        return there != nullptr ? !is_interim(*there) : !open.contains(object.id);
    });
    write_pending(state, saved);
    if (!saved.empty()) {
        session.console.warn(base::advice("{}: saved what is still missing after the replacement; the next `{}` "
                                          "restores it, unless you delete this file",
                                          pending_file(state).string(), base::command("rmqha setup apply")));
    }
}

/// Adds what is not as planned, unless the broker has said why.
void add_undone(SetupComparison const& left, std::vector<Refusal>& refusals)
{
    std::set<std::string> named;
    std::ranges::transform(refusals, std::inserter(named, named.end()), &Refusal::object);
    auto const add = [&](std::string const& object, std::string const& reason) {
        if (named.insert(object).second) {
            refusals.push_back({object, reason});
        }
    };
    for (auto const& obstacle : left.plan.obstacles) {
        add(obstacle.object, obstacle.reason);
    }
    // RabbitMQ 3 passes over bindings that it cannot make.
    constexpr char const* k_no_effect = "the broker accepted the change, but it had no effect";
    for (auto const& change : left.plan.changes) {
        add(title_of(subject(change)), k_no_effect);
    }
    for (auto const& object : left.plan.lost) {
        add(title_of(object.id), k_no_effect);
    }
    for (auto const& change : left.policies.changes) {
        add(policy::title_of(policy::subject(change)), k_no_effect);
    }
}

} // namespace

std::vector<Refusal> carry_out(session::Session& session, session::Management& api, SetupComparison const& compared,
                               ClusterState state, PlanOptions options)
{
    options.version = state.version;
    options.is_tenant = state.tenant.has_value();
    auto const locks = lock_replacing(session, compared.plan);
    auto spared = try_replacements(session, api, compared.plan, state);
    for (auto& [id, reason] : spared) {
        reason.insert(0, "not replaced, because the new declaration fails: ");
    }
    auto const refresh = [&] {
        api.allow(session, k_setup_time);
        auto abilities = std::move(state.abilities);
        auto const checkpoint = policy::checkpoint_of(session, api);
        state = state.tenant ? get_tenant_setup(api, *state.tenant, state.scope, checkpoint)
                             : get_setup(api, state.scope, checkpoint);
        state.abilities = std::move(abilities);
        add_clients(session, api, state, compared.inspected_vhosts);
    };
    auto plan = compared.plan;
    if (std::ranges::count(plan.changes, Action::replace, &Change::action) > 0) {
        refresh(); // clients may have bound more while the question was open
        drop_replaced(plan, compare_setups(compared.desired, state, options).plan);
        auto changes = plan;
        drop_spared(changes, spared);
        plan.lost = lost_with(changes.changes, compared.desired, state.setup);
        if (state.tenant) {
            spared.merge(try_restoring(session, api, plan, state));
            drop_spared(changes, spared);
            plan.lost = lost_with(changes.changes, compared.desired, state.setup);
        }
    }
    SetupComparison next{.plan = plan, .policies = {.changes = compared.policies.changes, .queues = {}, .gaps = {}}};
    drop_spared(next.plan, spared);
    auto const saved = at_risk(next.plan, compared.resumed, state.setup);
    if (!saved.empty()) {
        write_pending(state, saved);
    }
    // What a limit kept out fits in once other things are gone, and a node of RabbitMQ 4 may believe for a moment that
    // what was just deleted is still there.
    constexpr int k_passes = 4;
    StepRunner runner(session, api, state.version);
    std::vector<Refusal> refusals;
    bool done = false;
    for (int pass = 0; pass < k_passes && !done; ++pass) {
        refusals = runner.run(steps_of(next.plan, compared.desired, state.setup, options), next.policies.changes,
                              compared.consequences.late_policies);
        spared.insert(runner.spared().begin(), runner.spared().end());
        refresh();
        next = rest_of(compared, plan, state, options);
        drop_spared(next.plan, spared);
        std::ranges::move(lost_with(next.plan.changes, compared.desired, state.setup),
                          std::back_inserter(next.plan.lost));
        done = next.empty() && next.plan.obstacles.empty();
    }
    if (!saved.empty()) {
        settle_pending(session, state, saved, next.plan);
    }
    if (done) {
        refusals.clear();
    }
    for (auto const& [id, reason] : spared) {
        refusals.push_back({title_of(id), reason});
    }
    add_undone(next, refusals);
    return refusals;
}

} // namespace rmqha::setup
