#include "setup/export.hpp"

#include "base/json.hpp"
#include "base/secrets.hpp"
#include "management/own_queues.hpp"
#include "policy/export.hpp"
#include "policy/toml_text.hpp"
#include "release/features.hpp"
#include "setup/backups.hpp"
#include "setup/definitions.hpp"
#include "setup/form.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cctype>
#include <map>

namespace rmqha::setup {
namespace {

using nlohmann::json;
using nlohmann::ordered_json;

constexpr std::string_view k_toml_header = "# The definitions of a RabbitMQ cluster: see rmqha-setup(1).\n";

/// Puts variables in place of passwords.
class PasswordVariables {
public:
    /// In the value of the parameter with this name; other text keeps its "${".
    void hide(json& value, std::string const& name, bool is_global)
    {
        auto const hide_one = [&](json& leaf, base::Secrecy by_name) {
            if (leaf.is_number()) {
                auto variable = variable_for(canonical(leaf), name);
                leaf = variable.insert(variable.size() - 1, ":number");
            } else if (auto const text = leaf.get<std::string>(); by_name != base::Secrecy::none && !text.empty()) {
                leaf = variable_for(text, name);
            } else {
                leaf = base::replace_url_secrets(without_variables(text), [&](std::string const& secret, auto) {
                    return variable_for(secret, name);
                });
            }
        };
        base::for_each_text(value, hide_one, is_global ? base::secrecy_of(name) : base::Secrecy::none);
    }

    std::vector<std::string> names() const
    {
        std::vector<std::string> list;
        for (auto const& [name, password] : m_passwords) {
            list.push_back(name);
        }
        return list;
    }

private:
    /// One for each password: "${site-a-password}", "${site-a-password-2}".
    std::string variable_for(std::string const& password, std::string const& name)
    {
        std::string plain;
        for (char const letter : name) {
            bool const fits = static_cast<unsigned char>(letter) < 0x80 && std::isalnum(letter) != 0;
            plain += fits ? letter : '-';
        }
        plain += "-password";
        auto variable = plain;
        for (int number = 2;; ++number) {
            if (m_passwords.emplace(variable, password).first->second == password) {
                return "${" + variable + "}";
            }
            variable = fmt::format("{}-{}", plain, number);
        }
    }

    std::map<std::string, std::string> m_passwords;
};

/// A vhost's name where "*" stands for any text.
std::string without_patterns(std::string vhost)
{
    for (auto at = vhost.find('*'); at != std::string::npos; at = vhost.find('*', at + 2)) {
        vhost.insert(at, 1, '\\');
    }
    return vhost;
}

std::string literal(std::string vhost)
{
    return without_variables(without_patterns(std::move(vhost)));
}

/// Escapes all strings.
json literal_values(json value)
{
    if (value.is_string()) {
        return without_variables(value.get<std::string>());
    }
    if (value.is_structured()) {
        for (auto& item : value) {
            item = literal_values(item);
        }
    }
    return value;
}

/// TOML has no null.
json without_nulls(json value)
{
    if (value.is_structured()) {
        for (auto& item : value) {
            item = without_nulls(item);
        }
    }
    return value.is_null() ? json(k_null_variable) : value;
}

bool is_parameter(Kind kind)
{
    return kind == Kind::parameter || kind == Kind::global_parameter;
}

std::string line_of(Object const& object, PasswordVariables& secrets)
{
    auto const& form = form_of(object.id.kind);
    std::vector<std::string> parts;
    auto const add = [&parts](std::string_view name, json const& value) {
        parts.push_back(fmt::format("{} = {}", name, policy::toml_value(without_nulls(value))));
    };
    std::size_t place = 0;
    for (auto const& member : form.members) {
        std::string const key(member.name);
        if (member.identifies) {
            auto const& name = object.id.names.at(place++);
            auto const value = member.type == Type::text ? json(name) : base::required_json<json>(name);
            if (canonical(value) != member.standard) {
                add(member.name, literal_values(value));
            }
        } else if (auto const found = object.fields.find(key);
                   found != object.fields.end() && found->second != member.standard) {
            auto value = base::required_json<json>(found->second);
            if (is_parameter(object.id.kind) && key == "value") {
                secrets.hide(value, object.id.names.back(), object.id.kind == Kind::global_parameter);
            } else {
                value = literal_values(value);
            }
            add(member.name, value);
        }
    }
    if (!form.vhost.empty()) {
        parts.insert(parts.begin() +
                         (object.id.kind == Kind::vhost ? 0 : std::min<std::ptrdiff_t>(1, std::ssize(parts))),
                     fmt::format("{} = {}", form.vhost, policy::toml_value(literal(object.id.vhost))));
    }
    return fmt::format("    {{ {} }},\n", fmt::join(parts, ", "));
}

/// An empty list would let --prune-cluster delete them all.
bool has_list(Desired const& actual, Form const& form)
{
    return (!actual.is_partial || !form.vhost.empty()) && !actual.hidden_kinds.contains(form.kind);
}

/// Definitions with every list, be it empty.
ordered_json all_lists(Desired const& actual, std::string const& version)
{
    auto root = definitions_of(actual.objects, version);
    for (auto const& form : forms()) {
        if (has_list(actual, form)) {
            root.emplace(std::string(form.list), ordered_json::array());
        }
    }
    auto const policies = policy::to_definitions({.policies = actual.policies.policies, .vhosts = {}});
    root["policies"] = policies["policies"];
    for (auto const& parameter : policies["parameters"]) {
        root["parameters"].push_back(parameter);
    }
    if (actual.hidden_kinds.contains(
            Kind::parameter)) { // with limits and operator policies, it would pass for complete
        root.erase("parameters");
    }
    return root;
}

std::string file_of(ordered_json const& root)
{
    return base::json_text(root, 2) + "\n";
}

/// Makes an entry of definitions read as the same where variables and patterns count.
void escape_entry(ordered_json& entry, std::string_view list, PasswordVariables& secrets)
{
    bool const has_secrets =
        (list == "parameters" || list == "global_parameters") && entry.value("component", "") != "operator_policy";
    for (auto const& [key, member] : entry.items()) {
        auto value = base::required_json<json>(base::json_text(member));
        auto const original = value;
        if (key == (list == "vhosts" ? "name" : "vhost") && entry.value("component", "") != "operator_policy") {
            value = literal(value.get<std::string>());
        } else if (key == "value" && has_secrets) {
            secrets.hide(value, entry.value("name", ""), list == "global_parameters");
        } else {
            value = literal_values(value);
        }
        if (value != original) {
            member = base::required_json<ordered_json>(canonical(value));
        }
    }
}

/// An export has variables only for passwords and for null, and writes any other "${" as "$${".
bool has_own_variable(std::string_view text)
{
    for (auto at = text.find("${"); at != std::string_view::npos; at = text.find("${", at + 1)) {
        auto const variable = text.substr(at, text.find('}', at) + 1 - at);
        if (!text.substr(0, at).ends_with('$') && !variable.contains("-password") && variable != k_null_variable) {
            return true;
        }
    }
    return false;
}

/// Of TOML, whose strings may hold a "#".
bool has_comment(std::string_view text)
{
    char quote = 0;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (quote == 0 && text[at] == '#') {
            return true;
        }
        if (quote == '"' && text[at] == '\\') {
            ++at;
        } else if (text[at] == '"' || text[at] == '\'') {
            quote = quote == 0 ? text[at] : quote == text[at] ? '\0' : quote;
        }
    }
    return false;
}

} // namespace

bool is_export(std::string const& text)
{
    if (std::ranges::any_of(std::array{"password_file", "password_command", "password_variable", "plain_text_password"},
                            [&text](char const* field) { return text.contains(field); })) {
        return false;
    }
    if (text.starts_with(k_toml_header)) {
        return !has_comment(std::string_view(text).substr(k_toml_header.size())) && !has_own_variable(text);
    }
    auto const root = base::parsed_json<ordered_json>(text);
    return root.is_object() && root.contains("bindings") && root.contains("policies") &&
           !root.contains("rabbit_version") && text == file_of(root) &&
           (root.contains("rabbitmq_version") || !has_own_variable(text));
}

bool remove_password_hashes(Desired& actual)
{
    bool removed = false;
    for (auto& object : actual.objects) {
        // An empty hash is no secret, and says that the user logs in with a certificate.
        if (object.id.kind == Kind::user && !text_of(object, "password_hash").empty()) {
            object.fields.erase("password_hash");
            object.fields.erase("hashing_algorithm");
            removed = true;
        }
    }
    return removed;
}

Exported to_toml(Desired const& actual)
{
    PasswordVariables secrets;
    std::map<Kind, std::string> lists;
    for (auto const& object : actual.objects) {
        lists[object.id.kind] += line_of(object, secrets);
    }
    std::string text(k_toml_header);
    for (auto const& form : forms()) {
        auto const& lines = lists[form.kind];
        text +=
            has_list(actual, form) ? fmt::format("\n{} = [{}{}]\n", form.list, lines.empty() ? "" : "\n", lines) : "";
    }
    auto policies = actual.policies.policies;
    std::erase_if(policies, [](policy::Policy const& one) { return management::is_own_policy(one.name); });
    if (policies.empty()) {
        text += "\npolicies = []\n";
    }
    for (auto& policy : policies) {
        policy.vhost = literal(policy.vhost);
        policy.name = without_variables(policy.name);
        policy.pattern = without_variables(policy.pattern);
        for (auto& [key, value] : policy.definition) {
            value = without_variables(value);
        }
        text += policy::to_toml(policy);
    }
    return {.text = std::move(text), .variables = secrets.names()};
}

Exported to_definitions(Desired const& actual, std::string const& version)
{
    PasswordVariables secrets;
    auto const plain = all_lists(actual, version);
    auto escaped = plain;
    for (auto const& [list, entries] : escaped.items()) {
        for (auto& entry : entries) {
            escape_entry(entry, list, secrets);
        }
    }
    // With a version, both RabbitMQ and rmqha read it as it is, and a queue without a type is classic.
    if (secrets.names().empty() &&
        (escaped != plain || !release::has(version, release::Feature::classic_queue_type_argument))) {
        escaped = {{"rabbitmq_version", version}};
        escaped.update(plain);
    }
    if (std::ranges::any_of(actual.objects, [](Object const& one) {
            return one.id.kind == Kind::user && !one.fields.contains("password_hash");
        })) {
        auto users = std::move(escaped["users"]);
        escaped.erase("users");
        escaped[k_users_without_passwords] = std::move(users);
    }
    return {.text = file_of(escaped), .variables = secrets.names()};
}

std::string to_backup(Desired const& actual, std::string const& version, std::string const& cluster_id)
{
    ordered_json root{{k_cluster_id_key, cluster_id}, {"rabbit_version", version}, {"rabbitmq_version", version}};
    root.update(all_lists(actual, version));
    return file_of(root);
}

} // namespace rmqha::setup
