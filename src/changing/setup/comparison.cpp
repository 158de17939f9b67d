#include "setup/comparison.hpp"

#include "base/units.hpp"
#include "flow/link_backlog.hpp"
#include "output/console.hpp"
#include "policy/requests.hpp"
#include "setup/counts.hpp"
#include "setup/password.hpp"
#include "setup/pending.hpp"
#include "setup/reach.hpp"
#include "setup/replication.hpp"
#include "setup/tenant.hpp"
#include "setup/topologies.hpp"
#include "topology/losses.hpp"
#include "topology/policy_change.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::setup {

namespace {

/// The changes of policies, without those that the broker would refuse.
std::vector<policy::Change> policy_changes(SetupComparison& compared, Desired const& desired,
                                           ClusterState const& actual, PlanOptions const& options)
{
    auto there = actual.setup.policies.policies;
    bool const prune = options.prune || options.prune_cluster;
    auto pruned = desired.policies;
    pruned.vhosts = desired.pruned_policies;
    auto const rights = policy_rights(actual);
    compared.fixed_policies = policy::set_aside_fixed(there, pruned, rights);
    auto changes = policy::changes_to(pruned, there, prune);
    auto const rules = options.version.empty() ? policy::Rules{} : policy::rules_of(options.version);
    std::erase_if(changes, [&](policy::Change const& change) {
        if (auto const obstacle = rights.obstacle(policy::subject(change).kind); !obstacle.empty()) {
            compared.plan.obstacles.push_back({policy::title_of(policy::subject(change)), obstacle,
                                               "Make the file agree with the broker, or ask who runs the broker."});
            return true;
        }
        auto const reasons = change.kind == policy::ChangeKind::remove ? std::vector<std::string>{}
                                                                       : policy::refusals_of(change.after, rules);
        if (!reasons.empty()) {
            compared.plan.obstacles.push_back({policy::title_of(change.after),
                                               fmt::format("{}", fmt::join(reasons, ", ")),
                                               "This broker does not accept it. Remove it from the policy."});
        }
        return !reasons.empty();
    });
    if (!prune) {
        compared.policies_not_in_files = policy::not_in_file(pruned, there).size();
    }
    for (auto const& vhost : desired.policies.missing_vhosts) {
        compared.plan.obstacles.push_back({fmt::format("policies of vhost \"{}\"", vhost), "no such vhost",
                                           "Add the vhost to the file, or correct its name."});
    }
    return changes;
}

/// Those in which the plan may touch what clients have declared.
std::set<std::string> vhosts_to_inspect(SetupComparison const& compared, std::vector<Object> const& pending)
{
    std::set<std::string> vhosts;
    for (auto const& change : compared.plan.changes) {
        if (is_deletion(change) && is_routing(subject(change).kind)) {
            vhosts.insert(subject(change).vhost);
        }
    }
    for (auto const& change : compared.policies.changes) {
        vhosts.insert(policy::subject(change).vhost);
    }
    for (auto const& object : pending) {
        vhosts.insert(object.id.vhost);
    }
    return vhosts;
}

/// By vhost: the links that the broker stops, for good or to start them again. It restarts those to an upstream in
/// all vhosts that have one of that name, and all of them when any set changes. Source: notify() in
/// rabbit_federation_parameters.erl, and adjust() in rabbit_federation_link_sup.erl.
std::map<std::string, flow::StoppedLinks> stopped_links(SetupComparison const& compared, ClusterState const& actual)
{
    std::map<std::string, flow::StoppedLinks> stopped;
    auto const federated = federated_vhosts(actual);
    auto const stop = [&](Identity const& id, bool is_new, bool is_deleted) {
        auto const component = id.kind == Kind::parameter ? id.names.front() : "";
        bool const is_upstream = component == "federation-upstream";
        bool const stops_all = component == "federation-upstream-set" ||
                               (id.kind == Kind::global_parameter && id.names.front() == "cluster_name" && !is_deleted);
        for (auto const& vhost : stops_all || is_upstream ? federated : std::set<std::string>{}) {
            stopped[vhost].all_federation |= stops_all;
            if (is_upstream && (!is_deleted || vhost == id.vhost)) {
                stopped[vhost].upstreams.insert(id.names.back());
            }
        }
        if (component == "shovel" && !is_new) {
            stopped[id.vhost].shovels.insert(id.names.back());
            if (is_deleted) {
                stopped[id.vhost].deleted_shovels.insert(id.names.back());
            }
        } else if (id.kind == Kind::exchange && is_deleted && federated.contains(id.vhost)) {
            stopped[id.vhost].exchanges.insert(id.names.front());
        }
    };
    for (auto const& change : compared.plan.changes) {
        auto const& id = subject(change);
        stop(id, change.action == Action::make, is_deletion(change));
        if (id.kind == Kind::queue && change.action == Action::remove) {
            stopped[id.vhost].queues.insert(id.names.front());
        }
        if (id.kind != Kind::vhost || !is_deletion(change)) {
            continue;
        }
        for (auto const& object : actual.setup.objects) {
            if (object.id.kind == Kind::parameter && object.id.vhost == id.vhost) {
                stop(object.id, false, true);
            }
        }
    }
    if (!compared.policies.changes.empty()) {
        for (auto const& [vhost, now] : topologies_of(actual.setup, federated, actual.version)) {
            stopped[vhost].exchanges.merge(relinked_exchanges(now, compared.policies.changes));
        }
    }
    return stopped;
}

void warn_of_untyped(session::Session& session, std::set<Identity> const& untyped, Desired const& actual)
{
    std::map<Object const*, std::size_t> counts;
    for (auto const& id : untyped) {
        auto const* const vhost = find_object(actual.objects, {.kind = Kind::vhost, .vhost = id.vhost});
        if (vhost != nullptr && find_anywhere(actual, id) == nullptr) {
            ++counts[vhost];
        }
    }
    for (auto const& [vhost, count] : counts) {
        if (auto const type = text_of(*vhost, "default_queue_type"); !type.empty() && type != "classic") {
            session.console.warn(fmt::format("{}: the definitions give no type for {}, which means classic there, "
                                             "though the default here is {}. For another type, add x-queue-type to "
                                             "the arguments",
                                             title_of(vhost->id), base::counted(count, "queue"), type));
        }
    }
}

} // namespace

std::set<std::string> federated_vhosts(ClusterState const& actual)
{
    std::set<std::string> vhosts;
    for (auto const& object : actual.setup.objects) {
        if (object.id.kind == Kind::parameter && object.id.names.front() == "federation-upstream") {
            vhosts.insert(object.id.vhost);
        }
    }
    for (auto const& one : actual.setup.policies.policies) {
        if (actual.setup.hidden_kinds.contains(Kind::parameter) &&
            (one.definition.contains("federation-upstream") || one.definition.contains("federation-upstream-set"))) {
            vhosts.insert(one.vhost);
        }
    }
    return vhosts;
}

SetupComparison compare_setups(Desired wanted, ClusterState const& actual, PlanOptions options)
{
    SetupComparison compared{.desired = std::move(wanted)};
    options.version = actual.version;
    settle_passwords(compared.desired.objects, actual.setup.objects);
    auto visible = actual.tenant ? compared.desired : Desired{};
    auto const hidden = leave_out_hidden(visible, actual, options);
    auto const& desired = actual.tenant ? visible : compared.desired;
    compared.plan = plan_of(desired, actual.setup, options);
    if (actual.tenant) {
        compared.plan.obstacles.insert(compared.plan.obstacles.begin(), hidden.begin(), hidden.end());
        refuse_without_rights(compared.plan, *actual.tenant);
    }
    if (desired.has_policies) {
        compared.policies.changes = policy_changes(compared, desired, actual, options);
    }
    refuse_without_plugins(compared.plan, compared.policies.changes, actual.abilities);
    return compared;
}

Desired desired_of(session::Session& session, Setup const& files, ClusterState const& actual, Listing listing)
{
    auto vhosts = vhosts_of(actual.setup);
    for (auto const& wanted : files.policies) {
        if (actual.tenant && !wanted.vhosts) { // it may be hidden, which the plan says
            vhosts.insert(wanted.policy.vhost);
        }
    }
    auto desired = expanded(files, vhosts);
    session.stop.throw_if_requested();
    set_aside_unmanaged(desired, listing);
    keep_subscriptions(desired);
    if (auto const& left = desired.unmanaged; !left.empty()) {
        session.console.warn(
            fmt::format("leaving out what belongs to clients and plugins: {}{}", title_of(left.front().id),
                        left.size() > 1 ? " and " + base::counted(left.size() - 1, "other object") : ""));
    }
    warn_of_untyped(session, files.untyped, actual.setup);
    return desired;
}

SetupComparison compare_with_cluster(session::Session& session, session::Management& api, Desired wanted,
                                     ClusterState& actual, PlanOptions const& options)
{
    auto const checkpoint = policy::checkpoint_of(session, api);
    auto const pending = read_pending(actual);
    auto const is_new = [&](Identity const& id) { // an interrupted replacement has saved the type of its queue
        return find_anywhere(actual.setup, id) == nullptr && find_object(pending, id) == nullptr;
    };
    for (auto const& note : default_to_quorum(wanted, actual.setup, {.version = actual.version, .is_new = is_new})) {
        session.console.note(note);
    }
    auto compared = compare_setups(std::move(wanted), actual, options);
    checkpoint();
    if (auto vhosts = vhosts_to_inspect(compared, pending); !vhosts.empty()) {
        add_clients(session, api, actual, vhosts);
        auto resumed = resume(pending, compared.desired, actual.setup, options);
        compared = compare_setups(std::move(compared.desired), actual, options);
        compared.resumed = std::move(resumed);
        compared.inspected_vhosts = std::move(vhosts);
    }
    if (!compared.resumed.empty()) {
        session.console.note(fmt::format("an earlier replacement left {} missing; the plan restores them from {}",
                                         base::counted(compared.resumed.size(), "object"),
                                         pending_file(actual).string()));
    }
    if (!compared.fixed_policies.empty() && (options.prune || options.prune_cluster)) {
        session.console.note(policy::fixed_policies_text(compared.fixed_policies, policy_rights(actual)));
    }
    count_deletions(session, api, compared.plan, actual.version);
    if (!compared.policies.empty()) {
        auto const& vhosts = compared.desired.policies.vhosts;
        auto const elsewhere = [&vhosts](auto const& one) { return !std::ranges::binary_search(vhosts, one.vhost); };
        auto policies = actual.setup.policies.policies;
        auto queues = policy::get_queues(api, std::nullopt);
        std::erase_if(policies, elsewhere);
        std::erase_if(queues, elsewhere);
        auto const rules = policy::rules_of(actual.version);
        policy::warn_of_unreadable(session, policies, compared.policies.changes);
        compared.policies = policy::plan_of(policies, std::move(compared.policies.changes), queues, rules,
                                            policy::checkpoint_of(session, api));
        compared.policies.losses =
            topology::count_losses(session, api, topology::limits_of(compared.policies, policies, actual.version));
    }
    compared.consequences = consequences_of(compared.plan, compared.policies.changes, actual, checkpoint);
    for (auto const& [vhost, links] : stopped_links(compared, actual)) {
        auto const losses = flow::link_losses(session, api, vhost, links);
        compared.consequences.differences.append_range(losses);
        compared.consequences.objections.append_range(topology::objections_among(losses));
    }
    if (options.prune || options.prune_cluster) {
        add_objections(compared, pruned_in_use(compared.plan, actual.setup));
    }
    add_objections(compared, lost_replication(compared.plan, compared.desired.policies.policies, actual.version));
    return compared;
}

void add_objections(SetupComparison& compared, std::vector<topology::Difference> const& objections)
{
    compared.consequences.differences.append_range(objections);
    compared.consequences.objections.append_range(objections);
}

} // namespace rmqha::setup
