#include "site/lossless.hpp"

#include "policy/pattern.hpp"
#include "policy/requests.hpp"
#include "setup/topologies.hpp"
#include "site/fence.hpp"
#include "site/site.hpp"

namespace rmqha::site {
namespace {

bool has_own_use(SiteFacts const& active, SiteFacts const& standby, Record const& record, std::string const& vhost)
{
    auto const permissions =
        permissions_in(standby.state.setup,
                       fence_scope({.members = record.members, .vhosts = {vhost}}, record.standby(), standby.user));
    if (!standby.vhosts.contains(vhost) || std::ranges::any_of(permissions, gives_access)) {
        return true;
    }
    return std::ranges::any_of(standby.vhosts.at(vhost).model->topology().queues, [&](topology::Queue const& queue) {
        return !is_site_local(queue.name) && (find_queue(active, vhost, queue.name) == nullptr ||
                                              total_of(standby.vhosts.at(vhost).readings, queue.name) != 0U);
    });
}

bool has_messages(SiteFacts const& site, std::string const& vhost, std::string const& queue)
{
    return find_queue(site, vhost, queue) != nullptr && total_of(site.vhosts.at(vhost).readings, queue) != 0U;
}

bool is_risky(Plan const& plan, setup::Change const& change)
{
    auto const& id = subject(change);
    if (id.kind != setup::Kind::queue && id.kind != setup::Kind::exchange) {
        return false;
    }
    if (setup::is_deletion(change) &&
        (id.kind == setup::Kind::queue ? !change.messages.is_zero() || change.connections > 0U ||
                                             has_messages(plan.standby, id.vhost, undelivered_queue(id.names.front()))
                                       : is_delayed(setup::exchange_of(change.before)))) {
        return true;
    }
    return change.action != setup::Action::remove &&
           std::ranges::any_of(plan.definitions.compared.consequences.objections, [&](auto const& one) {
               return one.vhost == id.vhost && one.object == setup::name_of(id);
           });
}

bool is_risky(Plan const& plan, policy::Policy const& one)
{
    if (one.name.empty()) {
        return false;
    }
    policy::Pattern const pattern(one.pattern);
    auto const vhost = plan.standby.vhosts.find(one.vhost);
    return std::ranges::contains(plan.obstacles, policy::title_of(one), &setup::Obstacle::object) ||
           std::ranges::any_of(plan.definitions.compared.consequences.objections,
                               [&](auto const& objection) {
                                   return objection.vhost == one.vhost && pattern.matches(objection.object.name);
                               }) ||
           (vhost != plan.standby.vhosts.end() &&
            std::ranges::any_of(vhost->second.model->topology().queues, [&](auto const& queue) {
                return !is_site_local(queue.name) && has_messages(plan.standby, one.vhost, queue.name) &&
                       pattern.matches(queue.name);
            }));
}

} // namespace

std::string why_vhost_is_held(SiteFacts const& active, SiteFacts const& standby, Record const& record,
                              std::string const& vhost)
{
    if (!active.vhosts.contains(vhost)) {
        return fmt::format(R"(user "{}" does not have all permissions in it)", active.user);
    }
    if (!active.vhosts.at(vhost).is_anchored && standby.vhosts.contains(vhost) &&
        copies_in(standby.vhosts.at(vhost)) != 0U) {
        return "it seems to have lost its messages, and the standby has copies";
    }
    bool const is_there =
        setup::find_object(standby.state.setup.objects, {.kind = setup::Kind::vhost, .vhost = vhost}) != nullptr;
    return is_there && !record.vhosts.contains(vhost) && has_own_use(active, standby, record, vhost)
               ? "the standby has its own of that name"
               : "";
}

void hide_vhosts(SiteFacts& site, std::set<std::string> const& vhosts)
{
    std::set<std::string> users;
    std::ranges::transform(vhosts, std::inserter(users, users.end()), link_user);
    auto const is_hidden = [&](setup::Object const& one) {
        return one.id.kind == setup::Kind::user ? users.contains(one.id.names.front()) : vhosts.contains(one.id.vhost);
    };
    auto& state = site.state.setup;
    std::erase_if(state.objects, is_hidden);
    std::erase_if(state.unmanaged, is_hidden);
    std::erase_if(state.policies.policies, [&](auto const& one) { return vhosts.contains(one.vhost); });
    std::erase_if(site.vhosts, [&](auto const& one) { return vhosts.contains(one.first); });
}

ChangeFilter risky_definitions(Plan const& plan)
{
    return {[&plan](setup::Change const& change) { return is_risky(plan, change); },
            [&plan](policy::Change const& change) {
                return is_risky(plan, change.before) || is_risky(plan, change.after);
            }};
}

std::vector<std::string> drop_risky_links(std::vector<LinkChange>& changes, Plan const& plan, Unbound const& unbound)
{
    std::set<QueueKey> need_hosts;
    for (auto const& change : changes) {
        if (change.binding && change.binding->routing_key.starts_with(management::k_extra_bcc_mark)) {
            need_hosts.emplace(change.vhost, change.queue);
        }
    }
    auto const is_safe = [&](LinkChange const& change) {
        auto const& [vhost, queue] = std::tie(change.vhost, change.queue);
        if (queue.empty()) { // without a vhost, it names the cluster, or deletes the user of a deleted vhost
            return vhost.empty() == change.deletes;
        }
        if (change.deletes_link()) {
            return find_queue(plan.active, vhost, queue) == nullptr && !change.is_orphan &&
                   !unbound.contains({vhost, queue});
        }
        bool const is_linked = find_queue(plan.standby, vhost, copy_queue(queue)) != nullptr;
        return !need_hosts.contains({vhost, queue}) &&
               (change.deletes ||
                (find_queue(plan.standby, vhost, queue) != nullptr && (is_linked || plan.obstacles.empty())));
    };
    std::vector<std::string> titles;
    std::set<QueueKey> named;
    std::erase_if(changes, [&](LinkChange const& change) {
        if (change.is_upgrade && change.queue.empty()) { // the link users of an earlier release
            return true;
        }
        if (is_safe(change)) {
            return false;
        }
        if (change.queue.empty()) {
            titles.push_back(change.title);
        } else if (named.emplace(change.vhost, change.queue).second) {
            titles.push_back("the link of " + queue_title(change.vhost, change.queue));
        }
        return true;
    });
    return titles;
}

} // namespace rmqha::site
