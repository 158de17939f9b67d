#include "site/links.hpp"

#include "base/json.hpp"
#include "management/password.hpp"
#include "policy/requests.hpp"
#include "setup/ownership.hpp"
#include "site/extra_bcc.hpp"
#include "site/link_objects.hpp"
#include "site/taps.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <ranges>

namespace rmqha::site {
namespace {

using nlohmann::json;
using BindingKey = std::tuple<std::string, topology::Object, std::string, topology::Arguments>;

constexpr char const* k_upstreams_path = "/api/parameters/federation-upstream";

BindingKey key_of(topology::Binding const& binding)
{
    return {binding.source, binding.destination, binding.routing_key, binding.arguments};
}

bool is_mark(topology::Binding const& binding)
{
    return management::is_site_object(binding.source) && binding.routing_key.starts_with(management::k_extra_bcc_mark);
}

json arguments_json(topology::Arguments const& arguments)
{
    auto object = json::object();
    for (auto const& [name, value] : arguments) {
        object[name] = base::required_json<json>(value);
    }
    return object;
}

setup::Object const* find_upstream(SiteFacts const& site, std::string const& vhost)
{
    return setup::find_anywhere(
        site.state.setup,
        {.kind = setup::Kind::parameter, .vhost = vhost, .names = {"federation-upstream", k_site_name}});
}

std::string user_path(std::string const& name)
{
    return fmt::format("{}/{}", management::path::k_users, base::percent_encoded(name));
}

std::string password_in_upstream(SiteFacts const& site, std::string const& vhost, std::string const& user)
{
    auto const* const upstream = find_upstream(site, vhost);
    auto const value = upstream != nullptr ? field_of(*upstream, "value") : "";
    auto const login = fmt::format("://{}:", user);
    auto const at = value.find(login);
    return at == std::string::npos ? "" : value.substr(at + login.size(), value.find('@', at) - at - login.size());
}

/// Compares one site with what it needs.
class LinkPlanner {
public:
    LinkPlanner(LinkQuestion const& question, Slot slot, std::vector<LinkChange>& changes)
        : m_question(question), m_slot(slot), m_site(*question.sites.at(slot)), m_changes(changes)
    {
    }

    void plan()
    {
        plan_cluster();
        auto vhosts = m_question.record.vhosts;
        for (auto const& entry : m_site.vhosts) {
            vhosts.insert(entry.first);
        }
        for (auto const& vhost : vhosts) {
            m_vhost = vhost;
            auto const found = m_site.vhosts.find(vhost);
            auto const facts = found != m_site.vhosts.end() ? found->second
                                                            : VhostFacts{std::make_shared<topology::Model const>(
                                                                  topology::Topology{m_site.state.version, vhost})};
            auto const wanted = is_covered() ? link_objects(m_question, m_slot, vhost) : LinkObjects{};
            find_owners();
            plan_access();
            plan_policies(wanted, *facts.model);
            plan_queues(wanted, facts);
            plan_exchanges(wanted, *facts.model);
            plan_bindings(wanted, *facts.model);
        }
    }

private:
    bool is_covered() const { return m_question.record.vhosts.contains(m_vhost); }

    LinkChange& add(Stage stage, std::string const& title)
    {
        return m_changes.emplace_back(
            LinkChange{.slot = m_slot,
                       .stage = stage,
                       .vhost = m_vhost,
                       .title = m_vhost.empty() ? title : fmt::format("{} in vhost \"{}\"", title, m_vhost)});
    }

    LinkChange& put(Stage stage, std::string const& title, std::pair<std::string, json> const& request)
    {
        auto& change = add(stage, title);
        change.request = {.method = "PUT", .path = request.first, .body = base::json_text(request.second)};
        return change;
    }

    LinkChange& remove(Stage stage, std::string const& title, std::string path)
    {
        auto& change = add(stage, title);
        change.deletes = true;
        change.request = {.method = "DELETE", .path = std::move(path), .repeatable = true};
        return change;
    }

    /// A queue has a link as long as either site has its copy queue.
    void find_owners()
    {
        m_owners.clear();
        for (auto const* const site : m_question.sites) {
            if (site == nullptr || !site->vhosts.contains(m_vhost)) {
                continue;
            }
            for (auto const& queue : site->vhosts.at(m_vhost).model->topology().queues) {
                if (auto const owner = original_queue(queue.name); !owner.empty()) {
                    for (auto const& name : {copy_queue(owner), expired_queue(owner), inlet_exchange(owner),
                                             tap_exchange(owner), link_exchange(0, owner), link_exchange(1, owner)}) {
                        m_owners[name] = owner;
                    }
                }
            }
        }
    }

    /// The application's queue whose link has this queue or exchange; empty if there is none.
    std::string owner_of(std::string const& name) const
    {
        auto const start = name.starts_with(k_buffer_prefix) ? name.find(k_site_name) : 0;
        auto const found = m_owners.find(start == 0 ? name : name.substr(start, name.rfind(" -> ") - start));
        return found == m_owners.end() ? "" : found->second;
    }

    void plan_cluster()
    {
        auto const& vhosts = m_question.record.vhosts;
        std::set<std::string> users;
        std::ranges::transform(vhosts, std::inserter(users, users.end()), link_user);
        for (auto const& object : m_site.state.setup.unmanaged) {
            if (object.id.kind != setup::Kind::user) {
                continue;
            }
            auto const& name = object.id.names.front();
            bool const is_replaced = name == k_site_name && !vhosts.empty();
            if (name == k_site_name || (name.starts_with(k_link_user_prefix) && !users.contains(name))) {
                // This also ends the links of a site that cannot be reached.
                remove(is_replaced ? Stage::clean_up : Stage::stop_links, title_of(object.id), user_path(name))
                    .is_upgrade = is_replaced;
            }
        }
        if (!vhosts.empty() &&
            !m_site.has_cluster_name) { // a link that moves to another node would leave its buffer behind
            put(Stage::access, fmt::format("cluster name \"{}\"", m_site.cluster_name),
                {"/api/cluster-name", {{"name", m_site.cluster_name}}});
        }
    }

    void plan_access()
    {
        auto const upstream_title = fmt::format("federation upstream \"{}\"", k_site_name);
        auto const upstream_path = management::path_of(k_upstreams_path, m_vhost, k_site_name);
        auto const* const upstream = find_upstream(m_site, m_vhost);
        if (!is_covered()) {
            if (upstream != nullptr) {
                remove(Stage::stop_links, upstream_title, upstream_path);
            }
            return;
        }
        auto const first = m_changes.size();
        plan_link_user();
        auto const value = base::required_json<json>(upstream_json(m_question, m_slot, m_vhost));
        if (upstream == nullptr || base::parsed_json<json>(field_of(*upstream, "value")) != value) {
            put(Stage::start_links, upstream_title, {upstream_path, {{"value", value}}});
        }
        bool const shares_user = std::ranges::any_of(m_question.sites, [&](SiteFacts const* site) {
            return has_shared_link_user(*site) && !password_in_upstream(*site, m_vhost, k_site_name).empty();
        });
        for (auto& change : m_changes | std::views::drop(first)) {
            change.is_upgrade = shares_user;
        }
    }

    void plan_link_user()
    {
        auto const wanted = link_permission(m_vhost);
        auto const& password = m_question.passwords.at(m_vhost);
        auto const* const user =
            setup::find_anywhere(m_site.state.setup, {.kind = setup::Kind::user, .names = {wanted.user}});
        if (user == nullptr || management::has_password({.password_hash = text_of(*user, "password_hash"),
                                                         .hashing = text_of(*user, "hashing_algorithm")},
                                                        password) == false) {
            put(Stage::access, fmt::format("user \"{}\" of the links", wanted.user),
                {user_path(wanted.user), {{"password", password}, {"tags", ""}}});
        }
        auto const* const permission = setup::find_anywhere(
            m_site.state.setup, {.kind = setup::Kind::permission, .vhost = m_vhost, .names = {wanted.user}});
        if (permission == nullptr || text_of(*permission, "configure") != wanted.configure ||
            text_of(*permission, "write") != wanted.write || text_of(*permission, "read") != wanted.read) {
            put(Stage::access, fmt::format("permissions of \"{}\"", wanted.user),
                {management::path_of("/api/permissions", m_vhost, wanted.user),
                 {{"configure", wanted.configure}, {"write", wanted.write}, {"read", wanted.read}}});
        }
    }

    void plan_policies(LinkObjects const& wanted, topology::Model const& model)
    {
        std::vector<policy::Policy> before;
        std::ranges::copy_if(model.topology().policies, std::back_inserter(before), [&](auto const& one) {
            return one.vhost == m_vhost && management::is_site_object(one.name);
        });
        std::vector<policy::Policy> after;
        std::map<std::string, Stage> stages;
        for (auto const& one : wanted.policies) {
            after.push_back(one.object);
            stages[one.object.name] = one.stage;
        }
        for (auto const& change : policy::changes_between(before, after)) {
            auto const& one = policy::subject(change);
            bool const deletes = change.kind == policy::ChangeKind::remove;
            auto& added = add(deletes ? Stage::clean_up : stages.at(one.name), "");
            added.deletes = deletes;
            added.request = policy::request_of(change);
            added.title = policy::title_of(one);
        }
    }

    void plan_queues(LinkObjects const& wanted, VhostFacts const& facts)
    {
        std::set<std::string> names;
        for (auto const& [queue, stage, original] : wanted.queues) {
            names.insert(queue.name);
            if (facts.model->queue(queue.name) == nullptr) {
                put(stage, title_of(topology::Object{topology::Kind::queue, queue.name}),
                    {management::queue_path(m_vhost, queue.name),
                     {{"durable", true}, {"arguments", arguments_json(queue.arguments)}}})
                    .queue = original;
            }
        }
        if (is_covered() && !facts.is_anchored) {
            add(Stage::receive, fmt::format("the message of queue \"{}\"", k_anchor));
        }
        for (auto const& queue : facts.model->topology().queues) {
            bool const is_buffer = queue.name.starts_with(k_buffer_prefix);
            bool const is_kept = !m_question.record.vhosts.empty() && is_kept_queue(queue.name);
            if (management::is_site_queue(queue.name) && !queue.exclusive && !is_kept && !names.contains(queue.name)) {
                auto& change = remove(queue.name == k_anchor ? Stage::clean_up : Stage::delete_queues,
                                      title_of(topology::Object{topology::Kind::queue, queue.name}),
                                      management::queue_path(m_vhost, queue.name));
                change.queue = owner_of(queue.name);
                change.messages = total_of(facts.readings, queue.name);
                change.replicated_queue = queue.type == "classic" ? "" : queue.name;
                change.is_orphan =
                    is_buffer && is_covered() &&
                    !queue.name.ends_with(" -> " + m_question.sites.at(other_slot(m_slot))->cluster_name);
            }
        }
    }

    void plan_exchanges(LinkObjects const& wanted, topology::Model const& model)
    {
        auto const title = [](std::string const& name) {
            return title_of(topology::Object{topology::Kind::exchange, name});
        };
        auto const path = [&](std::string const& name) { return management::path_of("/api/exchanges", m_vhost, name); };
        std::set<std::string> names;
        for (auto const& [exchange, stage, original] : wanted.exchanges) {
            names.insert(exchange.name);
            if (model.exchange(exchange.name) == nullptr) {
                auto& change = put(stage, title(exchange.name),
                                   {path(exchange.name),
                                    {{"type", exchange.type},
                                     {"durable", true},
                                     {"auto_delete", exchange.auto_delete},
                                     {"arguments", arguments_json(exchange.arguments)}}});
                change.queue = original;
                change.is_upgrade = exchange.name == tap_exchange(original) && has_inlet(model, original);
            }
        }
        for (auto const& exchange : model.topology().exchanges) {
            if (management::is_site_object(exchange.name) && !names.contains(exchange.name)) {
                bool const is_federated = exchange.name.starts_with(link_exchange(other_slot(m_slot), ""));
                remove(is_federated ? Stage::stop_links : Stage::delete_exchanges, title(exchange.name),
                       path(exchange.name))
                    .queue = owner_of(exchange.name);
            }
        }
    }

    void plan_bindings(LinkObjects const& wanted, topology::Model const& model)
    {
        auto const add_binding = [&](Stage stage, topology::Binding const& binding) -> LinkChange& {
            auto& change =
                add(stage, is_mark(binding) ? "extra_bcc of " + title_of(binding.destination)
                                            : fmt::format(R"(binding "{}" -> {} with key "{}")", binding.source,
                                                          title_of(binding.destination), binding.routing_key));
            change.binding = binding;
            return change;
        };
        std::map<BindingKey, topology::Binding const*> existing;
        for (auto const& binding : model.topology().bindings) {
            existing.emplace(key_of(binding), &binding);
        }
        auto const is_tapped = [&](topology::Binding const& binding, std::string const& queue) {
            return std::ranges::any_of(taps_of(model, m_slot, queue),
                                       [&](auto const* tap) { return match_alike(*tap, binding); });
        };
        std::set<std::string> linked;
        std::set<BindingKey> moved_taps;
        for (auto const& [binding, stage, original] : wanted.bindings) {
            linked.insert(original);
            if (stage == Stage::tap) {
                moved_taps.emplace(binding.source,
                                   topology::Object{topology::Kind::exchange, link_exchange(m_slot, original)},
                                   binding.routing_key, binding.arguments);
            }
            if (existing.erase(key_of(binding)) == 0) {
                auto& change = add_binding(stage, binding);
                change.queue = original;
                change.is_upgrade =
                    has_inlet(model, original) &&
                    (binding.source == tap_exchange(original) || (stage == Stage::tap && is_tapped(binding, original)));
            }
        }
        for (auto const& [key, binding] : existing) {
            auto const& destination = binding->destination;
            auto const owner = destination.kind == topology::Kind::exchange ? owner_of(destination.name) : "";
            bool const feeds_link = !owner.empty() && (destination.name == tap_exchange(owner) ||
                                                       destination.name == link_exchange(m_slot, owner));
            // The taps of a deleted queue go before its link, which still has to bring over what they took.
            bool const is_stale = linked.contains(owner) ||
                                  (model.queue(owner) == nullptr && !management::is_site_object(binding->source));
            if ((feeds_link && is_stale) || is_mark(*binding)) {
                auto& change = add_binding(Stage::unbind, *binding);
                change.deletes = true;
                change.queue = is_mark(*binding) ? destination.name : owner;
                change.is_upgrade = moved_taps.contains(key);
            }
        }
    }

    LinkQuestion const& m_question;
    Slot m_slot;
    SiteFacts const& m_site;
    std::vector<LinkChange>& m_changes;
    std::string m_vhost;
    std::map<std::string, std::string> m_owners; ///< see owner_of()
};

} // namespace

std::vector<LinkChange> plan_links(LinkQuestion const& question)
{
    std::vector<LinkChange> changes;
    for (Slot slot = 0; slot < question.sites.size(); ++slot) {
        if (question.sites.at(slot) != nullptr) {
            LinkPlanner(question, slot, changes).plan();
        }
    }
    std::ranges::stable_sort(changes, {}, &LinkChange::stage);
    return changes;
}

std::string link_password(SiteFacts const& site, std::string const& vhost)
{
    return password_in_upstream(site, vhost, link_user(vhost));
}

bool has_shared_link_user(SiteFacts const& site)
{
    return setup::find_anywhere(site.state.setup, {.kind = setup::Kind::user, .names = {k_site_name}}) != nullptr;
}

} // namespace rmqha::site
