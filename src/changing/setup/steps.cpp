#include "setup/steps.hpp"

#include "base/encoding.hpp"
#include "base/json.hpp"
#include "release/features.hpp"
#include "setup/binding_types.hpp"
#include "setup/definitions.hpp"
#include "setup/ownership.hpp"
#include "setup/pruning.hpp"
#include "setup/rights.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <iterator>
#include <ranges>
#include <set>

namespace rmqha::setup {
namespace {

using base::percent_encoded;
using management::path_of;
using management::Write;
using nlohmann::json;
using nlohmann::ordered_json;

/// Each import has a cost that grows with the cluster. So many take a few seconds, and still show progress.
std::size_t objects_at_once(std::vector<Object> const& objects)
{
    constexpr std::size_t k_quick = 1000;
    constexpr std::size_t k_slow = 100;
    auto const starts_processes = [](Object const& one) {
        return one.id.kind == Kind::parameter || (one.id.kind == Kind::queue && text_of(one, "type") != "classic");
    };
    return std::ranges::any_of(objects, starts_processes) ? k_slow : k_quick;
}

std::string within(std::string const& kind, std::string const& name)
{
    return kind + "/" + base::percent_encoded(name);
}

/// The properties_key of a binding without arguments. Source: rabbit_mgmt_format:pack_binding_props/2.
std::string plain_key(std::string const& routing_key)
{
    std::string key;
    for (char const letter : routing_key) {
        key += letter == ' ' ? "+" : letter == '~' ? "%7E" : base::percent_encoded(std::string(1, letter));
    }
    return key.empty() ? "~" : key;
}

Write deletion_of(Object const& object)
{
    auto const& id = object.id;
    auto const path = [&]() -> std::string {
        auto const name = [&id](std::size_t place) -> std::string const& { return id.names.at(place); };
        switch (id.kind) {
        case Kind::vhost:
            return within("/api/vhosts", id.vhost);
        case Kind::user:
            return within("/api/users", name(0));
        case Kind::permission:
            return path_of("/api/permissions", id.vhost, name(0));
        case Kind::topic_permission:
            return within(path_of("/api/topic-permissions", id.vhost, name(0)), name(1));
        case Kind::parameter:
            return path_of(within("/api/parameters", name(0)), id.vhost, name(1));
        case Kind::global_parameter:
            return within("/api/global-parameters", name(0));
        case Kind::exchange:
            return path_of("/api/exchanges", id.vhost, name(0));
        case Kind::queue:
            return path_of("/api/queues", id.vhost, name(0));
        case Kind::binding:
            break;
        }
        auto const key = text_of(object, "properties_key");
        return within(bindings_path(id), has_arguments(id) ? key : plain_key(name(3)));
    };
    return {.method = "DELETE", .path = path(), .repeatable = true};
}

Write vhost_write(Object const& vhost, std::string const& version)
{
    auto body = ordered_json::object();
    for (auto const* const name : {"description", "tags", "default_queue_type"}) {
        if (auto const found = vhost.fields.find(name); found != vhost.fields.end()) {
            body[name] = base::required_json<ordered_json>(found->second);
        }
    }
    if (body.contains("tags") && !release::has(version, release::Feature::vhost_metadata_updates)) {
        // RabbitMQ 3.8 joins a list into one tag.
        body["tags"] = fmt::format("{}", fmt::join(body["tags"].get<std::vector<std::string>>(), ","));
    }
    return {.method = "PUT", .path = within("/api/vhosts", vhost.id.vhost), .body = base::json_text(body)};
}

/// With the password itself, so that the broker checks it by its rules, and hashes it in its own way.
Write password_write(Object const& user)
{
    ordered_json const body{{"password", user.new_password}, {"tags", definitions_of({user}, "")["users"][0]["tags"]}};
    return {.method = "PUT", .path = within("/api/users", user.id.names.front()), .body = base::json_text(body)};
}

/// Deletions the other way round than things are made; but shovels first, which would declare their queues again.
bool goes_first(Change const* left, Change const* right)
{
    auto const rank = [](Change const* change) {
        return std::pair(change->before.id.kind == Kind::parameter, change->before.id.kind);
    };
    return rank(left) > rank(right);
}

using Batch = std::map<Kind, std::vector<Object>>;

class Builder {
public:
    Builder(Plan const& plan, Desired const& desired, Desired const& actual, PlanOptions const& options)
        : m_plan(plan),
          m_desired(desired),
          m_actual(actual),
          m_options(options),
          m_transitions(permission_transitions(plan, actual, options.user))
    {
    }

    Steps build()
    {
        for (auto const& change : m_plan.changes) {
            sort_in(change);
        }
        add_interim_permissions();
        for (auto const kind : {Kind::user, Kind::permission, Kind::global_parameter}) {
            add_imports(m_made[kind], m_steps.first);
        }
        std::ranges::move(m_early_limits, std::back_inserter(m_steps.first));
        std::vector<Object> exchanges; // auto-delete ones, which a later deletion may take along once more
        for (auto const& object : m_plan.lost) {
            m_remade[object.id.kind].push_back(object);
            if (object.id.kind == Kind::exchange) {
                exchanges.push_back(object);
            }
        }
        add_access();
        add_declarations(m_made);
        std::ranges::stable_sort(m_removals, goes_first);
        auto const is_early = [this](Change const* change) {
            return change->action == Action::replace || subject(*change).kind == Kind::topic_permission ||
                   (!m_replaced.empty() && subject(*change).kind == Kind::parameter);
        };
        for (auto const* const change : m_removals) {
            if (is_early(change)) {
                add_deletion(*change, m_steps.second);
            }
        }
        add_declarations(m_remade);
        for (auto const& [id, transition] : m_transitions) {
            if (transition.last) {
                m_steps.second.push_back(import_step({*transition.last}, m_options.version));
                m_steps.second.back().kind = transition.is_new ? StepKind::grant : StepKind::request;
            }
        }
        add_imports(m_made[Kind::parameter], m_steps.third);
        for (auto const* const change : m_removals) {
            if (!is_early(change)) {
                add_deletion(*change, m_steps.third);
            }
        }
        add_imports(exchanges, m_steps.third);
        std::ranges::move(m_late_limits, std::back_inserter(m_steps.third));
        restore_access();
        return std::move(m_steps);
    }

private:
    /// They precede all other steps, the longest pattern first: if the broker has a limit for that, nothing has
    /// changed.
    void add_interim_permissions()
    {
        std::vector<Step> steps;
        for (auto const& [id, transition] : m_transitions) {
            if (transition.interim) {
                steps.push_back(import_step({*transition.interim}, m_options.version));
                steps.back().kind = StepKind::interim;
            }
        }
        std::ranges::stable_sort(steps, std::greater(), [](Step const& step) {
            return std::ranges::max(step.objects.front().fields | std::views::values |
                                    std::views::transform([](std::string const& pattern) { return pattern.size(); }));
        });
        m_steps.first.insert_range(m_steps.first.begin(), steps);
    }

    void sort_in(Change const& change)
    {
        if (is_deletion(change)) {
            m_removals.push_back(&change);
        }
        if (change.action == Action::remove || m_transitions.contains(subject(change))) {
            return;
        }
        auto object = change.after;
        if (change.action == Action::replace) {
            m_replaced.insert(object.id);
        }
        auto const is_replaced = [this](Identity const& id) { return m_replaced.contains(id); };
        if (object.id.kind == Kind::vhost || object.id.kind == Kind::user) {
            add_limits(change);
            object.fields.erase("limits");
        }
        if (object.id.kind == Kind::vhost) {
            add_vhost(change);
        } else if (!object.new_password.empty()) {
            m_steps.first.push_back({.write = password_write(object), .objects = {object}});
        } else { // changes are sorted by kind, so what it needs has been seen
            bool const waits = is_replaced(object.id) || std::ranges::any_of(needs_of(object.id), is_replaced);
            (waits ? m_remade : m_made)[object.id.kind].push_back(std::move(object));
        }
    }

    void add_vhost(Change const& change)
    {
        constexpr std::string_view k_protection = "protected_from_deletion";
        auto const& vhost = change.after;
        if (change.action == Action::make || std::ranges::any_of(change.fields, [&](FieldChange const& field) {
                return !field.name.starts_with("limits") && field.name != k_protection;
            })) {
            m_steps.first.push_back({.write = vhost_write(vhost, m_options.version), .objects = {vhost}});
        }
        bool const protects = field_of(vhost, k_protection) == "true";
        if (protects != (field_of(change.before, k_protection) == "true")) {
            m_steps.first.push_back({.write = {.method = protects ? "POST" : "DELETE",
                                               .path = within("/api/vhosts", vhost.id.vhost) + "/deletion/protection",
                                               .body = protects ? "{}" : "",
                                               .repeatable = true},
                                     .objects = {vhost}});
        }
    }

    /// Limits that grow come first, and those that shrink last: so neither keeps out what is still to be made.
    void add_limits(Change const& change)
    {
        auto const& object = change.after;
        bool const of_vhost = object.id.kind == Kind::vhost;
        auto const path = of_vhost ? within("/api/vhost-limits", object.id.vhost)
                                   : within("/api/user-limits", object.id.names.front());
        for (auto const& field : differences(change.before.fields, object.fields)) {
            constexpr std::string_view k_prefix = "limits.";
            if (!field.name.starts_with(k_prefix)) {
                continue;
            }
            bool const grows = field.after.empty() ||
                               (!field.before.empty() &&
                                base::required_json<json>(field.after) > base::required_json<json>(field.before));
            Write write{.method = field.after.empty() ? "DELETE" : "PUT",
                        .path = within(path, field.name.substr(k_prefix.size())),
                        .body = field.after.empty() ? "" : fmt::format("{{\"value\":{}}}", field.after),
                        .repeatable = true};
            (grows ? m_early_limits : m_late_limits).push_back({.write = std::move(write), .objects = {object}});
        }
    }

    void add_imports(std::vector<Object> const& objects, std::vector<Step>& steps) const
    {
        auto const at_once = m_options.is_tenant ? 1 : objects_at_once(objects);
        for (std::size_t at = 0; at < objects.size(); at += at_once) {
            auto const end = std::min(at + at_once, objects.size());
            steps.push_back(m_options.is_tenant ? declare_step(objects[at], m_options.version)
                                                : import_step({objects.begin() + static_cast<std::ptrdiff_t>(at),
                                                               objects.begin() + static_cast<std::ptrdiff_t>(end)},
                                                              m_options.version));
            if (objects.front().id.kind == Kind::parameter) {
                steps.back().kind = StepKind::parameters;
            }
        }
    }

    bool needs_amqp(Object const& object) const
    {
        return argument_types(object) == ArgumentTypes::special && !is_to_exclusive_queue(object.id, m_actual);
    }

    void add_declarations(Batch& batch)
    {
        auto& bindings = batch[Kind::binding];
        auto const special = std::stable_partition(bindings.begin(), bindings.end(),
                                                   [this](auto const& one) { return !needs_amqp(one); });
        std::vector<Object> const bound_by_amqp(special, bindings.end());
        bindings.erase(special, bindings.end());
        for (auto const kind : {Kind::exchange, Kind::topic_permission, Kind::queue, Kind::binding}) {
            add_imports(batch[kind], m_steps.second);
        }
        for (auto const& binding : bound_by_amqp) {
            m_steps.second.push_back({.kind = StepKind::binding, .objects = {binding}});
        }
    }

    void add_deletion(Change const& change, std::vector<Step>& steps) const
    {
        auto const& id = change.before.id;
        if (has_arguments(id) && !change.before.fields.contains("properties_key")) {
            return; // the broker could not list it, so it has no address; it is reported as still there
        }
        bool const guarded = id.kind == Kind::queue || id.kind == Kind::exchange || id.kind == Kind::vhost;
        steps.push_back(
            {.kind = guarded ? StepKind::deletion : StepKind::request,
             .write = deletion_of(change.before),
             .objects = {change.before},
             .agreed_messages = m_options.within_counts ? change.messages.number : base::Told<std::uint64_t>(),
             .needs_amqp = change.action == Action::replace && m_amqp_vhosts.contains(id.vhost)});
    }

    Identity own_permission(std::string const& vhost) const
    {
        return {.kind = Kind::permission, .vhost = vhost, .names = {m_options.user}};
    }

    /// What the user is to have in the end; null for none.
    Object const* final_permission(std::string const& vhost) const
    {
        auto const* const wanted = find_object(m_desired.objects, own_permission(vhost));
        return wanted != nullptr ? wanted : find_object(m_actual.objects, own_permission(vhost));
    }

    static Fields full_access() { return {{"configure", "\".*\""}, {"write", "\".*\""}, {"read", "\".*\""}}; }

    /// Permissions in vhosts in which something is deleted, or bound over AMQP.
    void add_access()
    {
        for (auto const& change : m_plan.changes) {
            if (change.action == Action::make && change.after.id.kind == Kind::vhost) {
                m_access.insert(change.after.id.vhost);
            }
        }
        for (auto* const batch : {&m_made, &m_remade}) {
            for (auto const& binding : (*batch)[Kind::binding]) {
                if (needs_amqp(binding)) {
                    m_amqp_vhosts.insert(binding.id.vhost);
                }
            }
        }
        auto vhosts = m_amqp_vhosts;
        for (auto const* const change : m_removals) {
            if (is_routing(change->before.id.kind)) {
                vhosts.insert(change->before.id.vhost);
            }
        }
        for (auto const& vhost : vhosts) {
            if (auto const* const there = final_permission(vhost);
                !m_options.is_tenant && (there == nullptr || there->fields != full_access())) {
                m_access.insert(vhost);
                add_imports({{.id = own_permission(vhost), .fields = full_access()}}, m_steps.second);
            }
        }
    }

    void restore_access()
    {
        for (auto const& vhost : m_access) {
            if (auto const* const left = final_permission(vhost)) {
                add_imports({*left}, m_steps.last);
            } else {
                Object const own{.id = own_permission(vhost)};
                m_steps.last.push_back({.write = deletion_of(own), .objects = {own}});
            }
        }
    }

    Plan const& m_plan;
    Desired const& m_desired;
    Desired const& m_actual;
    PlanOptions const& m_options;
    std::map<Identity, PermissionTransition> m_transitions;
    Steps m_steps;
    Batch m_made;
    Batch m_remade; ///< once what is replaced has been deleted
    std::set<Identity> m_replaced;
    std::set<std::string> m_amqp_vhosts;
    std::vector<Change const*> m_removals;
    std::vector<Step> m_early_limits;
    std::vector<Step> m_late_limits;
    std::set<std::string> m_access; ///< vhosts in which the user's permissions are not what they shall be
};

} // namespace

std::string bindings_path(Identity const& binding)
{
    auto const& names = binding.names;
    return within(within(path_of("/api/bindings", binding.vhost, "e"), names[0]) + (names[1] == "queue" ? "/q" : "/e"),
                  names[2]);
}

Step import_step(std::vector<Object> objects, std::string const& version)
{
    Write write{.method = "POST",
                .path = "/api/definitions",
                .body = base::json_text(definitions_of(objects, version)),
                .repeatable = true};
    return {.write = std::move(write), .objects = std::move(objects)};
}

Step declare_step(Object const& object, std::string const& version)
{
    bool const is_binding = object.id.kind == Kind::binding;
    return {.write = {.method = is_binding ? "POST" : "PUT",
                      .path = is_binding ? bindings_path(object.id) : deletion_of(object).path,
                      .body = base::json_text(definitions_of({object}, version).front().front()),
                      .repeatable = true},
            .objects = {object}};
}

Steps steps_of(Plan const& plan, Desired const& desired, Desired const& actual, PlanOptions const& options)
{
    return Builder(plan, desired, actual, options).build();
}

} // namespace rmqha::setup
