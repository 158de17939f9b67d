#include "base/error.hpp"
#include "base/json.hpp"
#include "base/shell.hpp"
#include "config/document.hpp"
#include "policy/desired.hpp"
#include "policy/key.hpp"
#include "policy/members.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace rmqha::policy {
namespace {

using base::Error;
using base::ExitCode;
using nlohmann::json;

/// Pattern, apply-to, priority and definition: what policies of all files have alike.
void read_content(Members& members, Policy& policy, ReadOptions const& options)
{
    policy.pattern = members.required("pattern");
    auto const plain = members.text("apply_to");
    auto const dashed = members.text("apply-to");
    policy.apply_to = plain ? *plain : dashed.value_or("all");
    if (auto const* const priority = members.find("priority")) {
        auto const number = priority->is_string() ? base::parsed_json<json>(priority->get<std::string>()) : *priority;
        if (!number.is_number()) {
            base::fail(ExitCode::data, "{}: priority: not a number", members.place());
        }
        policy.priority = number.get<double>();
    }
    auto const* const definition = members.find("definition");
    if (definition == nullptr || !definition->is_object()) {
        base::fail(ExitCode::data, "{}: definition: {}", members.place(),
                   definition == nullptr ? "missing" : "not an object");
    }
    for (auto const& [key, value] : definition->items()) {
        policy.definition[key] = base::json_text(typed_value(key, value));
    }
    constexpr std::string_view k_targets[] = {"all",           "queues",  "classic_queues",
                                              "quorum_queues", "streams", "exchanges"};
    if (std::ranges::find(k_targets, policy.apply_to) == std::end(k_targets)) {
        base::fail(ExitCode::data, "{}: apply_to: \"{}\" must be one of {}", members.place(), policy.apply_to,
                   fmt::join(k_targets, ", "));
    }
    auto const problems = problems_of(policy.definition, {.kind = policy.kind, .allow_unknown = options.allow_unknown});
    if (!problems.empty()) {
        base::fail(ExitCode::data, "{}: {}", members.place(), fmt::join(problems, "; "));
    }
    if (options.allow_unknown) {
        return; // the broker may read more patterns than we do
    }
    try {
        Pattern const readable(policy.pattern);
    } catch (Error const& error) {
        base::fail(ExitCode::data, "{}: {}", members.place(), error.what());
    }
}

ReadOptions options_for(Members& entry, ReadOptions options)
{
    auto const* const allows = entry.find(k_allow_unknown);
    options.allow_unknown = options.allow_unknown || (allows != nullptr && *allows == true);
    return options;
}

std::string vhost_of(std::optional<std::string> const& vhost, std::string const& place, ReadOptions const& options)
{
    if (!vhost && options.default_vhost.empty()) {
        throw Error(ExitCode::data, place + ": no vhost given",
                    "Name it with --vhost: RabbitMQ 3 exports a single vhost without its name.");
    }
    return vhost.value_or(options.default_vhost);
}

json const& list_in(json const& root, char const* name, std::string const& path)
{
    static json const nothing = json::array();
    auto const found = root.find(name);
    if (found == root.end()) {
        return nothing;
    }
    if (!found->is_array()) {
        base::fail(ExitCode::data, "{}: {}: not a list", path, name);
    }
    return *found;
}

std::string vhost_in(json const& item, std::string const& path)
{
    if (item.is_string()) {
        return item.get<std::string>();
    }
    return Members(item, path + ": vhosts").required("name");
}

/// Whether these are definitions as RabbitMQ exports them, also when somebody wrote them, or cut them down: then all
/// that has nothing to do with policies is passed over.
bool is_of_broker(json const& root)
{
    constexpr std::array k_members{"rabbit_version",      "rabbitmq_version", "users",  "permissions",
                                   "topic_permissions",   "exchanges",        "queues", "bindings",
                                   "original_vhost_name", "global_parameters"};
    return std::ranges::any_of(k_members, [&root](char const* name) { return root.contains(name); });
}

/// The definitions of a single vhost name it once, not at each policy.
ReadOptions with_vhost_of(json const& root, ReadOptions options, DesiredState& state)
{
    auto const found = root.find("original_vhost_name");
    if (found == root.end() || !found->is_string()) {
        bool const exported = root.contains("rabbit_version") || root.contains("rabbitmq_version");
        options.default_vhost = exported && !options.vhost_given ? "" : options.default_vhost;
        return options;
    }
    auto const vhost = found->get<std::string>();
    if (options.vhost_given && vhost != options.default_vhost) {
        throw Error(ExitCode::data,
                    fmt::format("{}: the definitions are for vhost \"{}\", not \"{}\"", options.path, vhost,
                                options.default_vhost),
                    base::advice("Give --vhost {}. To copy its definitions to another vhost, use `{}`.",
                                 base::shell_word(vhost), base::command("rmqha setup apply --to-vhost")));
    }
    options.default_vhost = vhost;
    state.vhosts.push_back(vhost);
    return options;
}

} // namespace

WantedPolicy read_policy(json const& object, std::string const& place, ReadOptions const& options)
{
    Members members(object, place);
    WantedPolicy wanted{.policy = {}, .place = place};
    wanted.policy.name = members.required("name");
    auto const vhost = members.text("vhost");
    wanted.vhosts = members.text("vhosts");
    if (vhost && wanted.vhosts) {
        base::fail(ExitCode::data, "{}: give either vhost or vhosts, not both", place);
    }
    wanted.policy.vhost = wanted.vhosts ? options.default_vhost : vhost_of(vhost, place, options);
    if (auto const* const operators = members.find("operator")) {
        if (!operators->is_boolean()) {
            base::fail(ExitCode::data, "{}: operator: not true or false", place);
        }
        wanted.policy.kind = operators->get<bool>() ? PolicyKind::operator_policy : PolicyKind::policy;
    }
    if (auto const kind = members.text("kind")) { // as `policy list` prints it
        if (*kind != "policy" && *kind != "operator_policy") {
            base::fail(ExitCode::data, "{}: kind: must be policy or operator_policy", place);
        }
        wanted.policy.kind = *kind == "policy" ? wanted.policy.kind : PolicyKind::operator_policy;
    }
    read_content(members, wanted.policy, options_for(members, options));
    members.refuse_others();
    if (wanted.vhosts) {
        try {
            Pattern const readable(*wanted.vhosts);
        } catch (Error const& error) {
            base::fail(ExitCode::data, "{}: vhosts: {}", place, error.what());
        }
    }
    return wanted;
}

WantedPolicy read_operator_policy(json const& parameter, std::string const& place, ReadOptions const& options)
{
    Members outer(parameter, place);
    WantedPolicy wanted{.policy = {}, .place = place};
    wanted.policy.kind = PolicyKind::operator_policy;
    wanted.policy.name = outer.required("name");
    wanted.policy.vhost = vhost_of(outer.text("vhost"), place, options); // those of one vhost leave it out
    static json const nothing = json::object();
    auto const* const value = outer.find("value");
    Members members(value == nullptr ? nothing : *value, place);
    read_content(members, wanted.policy, options_for(outer, options));
    return wanted;
}

DesiredState parse_desired(std::string const& text, ReadOptions const& options)
{
    auto const& path = options.path;
    auto const root = config::object_in_file(text, path);
    if (!is_of_broker(root)) {
        Members members(root, path);
        for (auto const* const name : {"policies", "vhosts", "parameters"}) {
            members.find(name);
        }
        if (root.contains("schema_version")) {
            members.find("schema_version");
        }
        members.refuse_others();
    }
    DesiredState state;
    auto const reading = with_vhost_of(root, options, state);
    int number = 0;
    for (auto const& item : list_in(root, "policies", path)) {
        state.policies.push_back(read_policy(item, fmt::format("{}: policy {}", path, ++number), reading));
    }
    number = 0;
    for (auto const& item : list_in(root, "parameters", path)) {
        ++number;
        if (item.is_object() && item.value("component", json()) == "operator_policy") {
            state.policies.push_back(
                read_operator_policy(item, fmt::format("{}: parameter {}", path, number), reading));
        }
    }
    for (auto const& item : list_in(root, "vhosts", path)) {
        state.vhosts.push_back(vhost_in(item, path));
    }
    return state;
}

} // namespace rmqha::policy
