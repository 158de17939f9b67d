#include "setup/tenant.hpp"

#include "base/encoding.hpp"
#include "base/error.hpp"
#include "base/json.hpp"
#include "management/fields.hpp"
#include "policy/export.hpp"
#include "session/tags.hpp"
#include "setup/form.hpp"
#include "setup/ownership.hpp"
#include "setup/pending.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::setup {
namespace {

using nlohmann::json;

bool is_for_policymakers(Kind kind)
{
    return kind == Kind::parameter || kind == Kind::global_parameter;
}

std::string needed_tag(Kind kind)
{
    return is_for_policymakers(kind) ? "policymaker" : "administrator";
}

/// Builds definitions from the lists of the management API, which has filtered them by the user's permissions.
class TenantLists {
public:
    TenantLists(session::Management& api, std::optional<std::string> vhost) : m_api(api), m_vhost(std::move(vhost)) {}

    /// Every vhost has built-in exchanges, so this list also shows where the user has a permission.
    void add_exchanges()
    {
        auto const answer = m_api.get(path("exchanges"));
        auto const problem = management::problem_in(answer);
        using enum management::Problem::Kind;
        if (!m_vhost || !problem || (problem->kind != permission && problem->kind != not_supported)) {
            add(Kind::exchange, answer, [this](json const& one) {
                m_visible.insert(management::text(one, "vhost"));
                auto const name = management::text(one, "name");
                return !name.empty() && !name.starts_with("amq.");
            });
        }
    }

    void add_queues_and_bindings()
    {
        add(Kind::queue, m_api.get(path("queues")),
            [](json const& one) { return management::truth(one, "exclusive") != true; });
        add(Kind::binding, m_api.get(path("bindings")),
            [](json const& one) { return !one.contains("source") || !management::text(one, "source").empty(); });
    }

    /// With their limits and policies.
    void add_vhosts()
    {
        m_root["vhosts"] = of_visible(
            m_api.get_json("/api/vhosts?columns=name,description,tags,default_queue_type,metadata", "vhosts"), "name");
        auto const policies = policy::to_definitions({policy::get_policies(m_api, m_vhost), {}});
        m_root["policies"] = policies.at("policies");
        m_root["parameters"] = policies.at("parameters");
        for (auto limits : of_visible(m_api.get_json("/api/vhost-limits", "limits"), "vhost")) {
            limits.update({{"component", "vhost-limits"}, {"name", "limits"}});
            m_root["parameters"].push_back(std::move(limits));
        }
    }

    void add_parameters()
    {
        for (auto const& one : of_visible(m_api.get_json("/api/parameters", "parameters"), "vhost")) {
            if (auto const kind = management::text(one, "component");
                kind != "operator_policy" && kind != "vhost-limits") {
                m_root["parameters"].push_back(one);
            }
        }
        if (!m_vhost) {
            m_root["global_parameters"] = m_api.get_json("/api/global-parameters", "global parameters");
        }
    }

    bool has_vhosts() const { return !m_visible.empty(); }

    std::string definitions(std::string const& version)
    {
        m_root["rabbitmq_version"] = version;
        return base::json_text(m_root);
    }

private:
    std::string path(char const* list) const
    {
        return fmt::format("/api/{}{}?disable_stats=true", list, m_vhost ? "/" + base::percent_encoded(*m_vhost) : "");
    }

    json of_visible(json const& items, char const* key) const
    {
        auto list = json::array();
        std::copy_if(items.begin(), items.end(), std::back_inserter(list),
                     [&](json const& one) { return m_visible.contains(management::text(one, key)); });
        return list;
    }

    void add(Kind kind, http::Result const& answer, std::function<bool(json const&)> const& is_defined)
    {
        auto const& form = form_of(kind);
        auto& list = m_root[std::string(form.list)] = json::array();
        auto const problem = management::for_each_item(answer, [&](json const& item) {
            if (!is_defined(item)) {
                return;
            }
            auto& entry = list.emplace_back(json{{"vhost", management::text(item, "vhost")}});
            for (auto const& member : form.members) {
                if (std::string const key(member.name); item.contains(key) && key != "properties_key") {
                    entry[key] = item.at(key);
                }
            }
        });
        if (problem) {
            m_api.fail(*problem, std::string(form.list));
        }
    }

    session::Management& m_api;
    std::optional<std::string> m_vhost; ///< nothing: all
    std::set<std::string> m_visible;
    json m_root{{"vhosts", json::array()}};
};

} // namespace

bool may_read(management::Whoami const& user, Kind kind)
{
    return kind == Kind::vhost || may_change(user, kind);
}

bool may_change(management::Whoami const& user, Kind kind)
{
    return is_routing(kind) || (is_for_policymakers(kind) ? user.is_policymaker() : user.is_administrator());
}

ClusterState get_tenant_setup(session::Management& api, management::Whoami const& user,
                              std::optional<Scope> const& scope, policy::Checkpoint const& checkpoint)
{
    auto const overview = api.get(management::path::k_overview, management::read_overview, "overview");
    auto const cluster = user.is_policymaker()
                             ? api.get(management::path::k_cluster_id, management::read_cluster_id, "cluster ID")
                             : overview.cluster_name;
    ClusterState state{.version = overview.version, .id = cluster + "-" + user.name, .tenant = user};
    if (scope && scope->vhost && management::has_address(*scope->vhost) && read_pending(state).empty()) {
        state.scope = scope;
    }
    TenantLists lists(api, state.scope ? scope->vhost : std::nullopt);
    lists.add_exchanges();
    if (lists.has_vhosts()) {
        lists.add_queues_and_bindings();
        lists.add_vhosts();
    }
    if (user.is_policymaker()) {
        lists.add_parameters();
    }
    state.setup = cluster_setup(parse_setup(
        lists.definitions(state.version),
        {.path = "definitions of the cluster", .of_cluster = true, .is_answer = true, .checkpoint = checkpoint}));
    for (auto const& form : forms()) {
        if (!may_read(user, form.kind)) {
            state.setup.hidden_kinds.insert(form.kind);
        }
    }
    return state;
}

void require_tag(bool is_allowed, std::string const& job, Kind kind)
{
    if (!is_allowed) {
        throw session::missing_tag(job, needed_tag(kind));
    }
}

void require_visible(std::set<std::string> const& vhosts, Desired const& state)
{
    for (auto const& vhost : state.hidden_kinds.empty() ? std::set<std::string>{} : vhosts) {
        if (find_object(state.objects, {.kind = Kind::vhost, .vhost = vhost}) == nullptr) {
            throw base::Error(
                base::ExitCode::denied,
                fmt::format(R"(vhost "{}": this user has no permission in it, or it does not exist)", vhost),
                base::advice("`{}` shows the vhosts of this user.", base::command("rmqha setup list vhosts")));
        }
    }
}

std::string hidden_text(Desired const& state)
{
    std::string text;
    for (auto const kind : state.hidden_kinds) {
        text += fmt::format("{}s, ", form_of(kind).word);
    }
    return text + "other vhosts";
}

std::vector<Obstacle> leave_out_hidden(Desired& desired, ClusterState const& actual, PlanOptions const& options)
{
    auto const visible = vhosts_of(actual.setup);
    std::set<std::string> vhosts(desired.policies.vhosts.begin(), desired.policies.vhosts.end());
    vhosts.insert(desired.policies.missing_vhosts.begin(), desired.policies.missing_vhosts.end());
    std::set<Kind> kinds;
    for (auto const kind : actual.setup.hidden_kinds) { // an empty list asks for deletions
        if (options.prune && desired.kinds.contains(kind) && !form_of(kind).vhost.empty()) {
            kinds.insert(kind);
        }
    }
    std::erase_if(desired.objects, [&](Object const& one) {
        if (!one.id.vhost.empty() && !visible.contains(one.id.vhost)) {
            vhosts.insert(one.id.vhost);
        } else if (actual.setup.hidden_kinds.contains(one.id.kind)) {
            kinds.insert(one.id.kind);
        } else {
            return false;
        }
        return true;
    });
    policy::keep_vhosts(desired.policies, visible);

    std::vector<Obstacle> obstacles;
    for (auto const& vhost : vhosts) {
        if (!visible.contains(vhost)) {
            obstacles.push_back({title_of({.kind = Kind::vhost, .vhost = vhost}),
                                 "not compared: this user has no permission in it, or it does not exist",
                                 "Name this user's vhosts with --only-vhost, or use --to-vhost."});
        }
    }
    for (auto const kind : kinds) {
        obstacles.push_back({fmt::format("{}s", form_of(kind).word),
                             "not compared: reading them requires the tag " + needed_tag(kind),
                             "Move them to a file of their own, for a user who has that tag."});
    }
    return obstacles;
}

void refuse_without_rights(Plan& plan, management::Whoami const& user)
{
    std::erase_if(plan.changes, [&](Change const& change) {
        auto const& id = subject(change);
        if (!may_change(user, id.kind)) {
            std::vector<std::string> fields;
            std::ranges::transform(change.fields, std::back_inserter(fields), &FieldChange::name);
            plan.obstacles.push_back(
                {title_of(id),
                 fmt::format("changing its {} requires the tag {}", fmt::join(fields, ", "), needed_tag(id.kind)),
                 "Make the file agree with the broker, or ask who runs the broker."});
        }
        return !may_change(user, id.kind);
    });
}

} // namespace rmqha::setup
