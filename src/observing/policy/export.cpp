#include "policy/export.hpp"

#include "base/json.hpp"
#include "config/document.hpp"
#include "management/own_queues.hpp"
#include "policy/key.hpp"
#include "policy/toml_text.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cmath>
#include <tuple>

namespace rmqha::policy {
namespace {

using nlohmann::json;
using nlohmann::ordered_json;

/// The policies of a standby depend on the role of the site.
void prepare(Exported& exported)
{
    std::erase_if(exported.policies, [](Policy const& one) { return management::is_own_policy(one.name); });
    std::ranges::sort(exported.vhosts);
    std::ranges::sort(exported.policies, [](Policy const& a, Policy const& b) {
        return std::tie(a.vhost, a.kind, a.name) < std::tie(b.vhost, b.kind, b.name);
    });
}

ordered_json definition_of(Policy const& policy)
{
    auto definition = ordered_json::object();
    for (auto const& [key, value] : policy.definition) {
        definition[key] = base::required_json<ordered_json>(value);
    }
    return definition;
}

} // namespace

ordered_json number_json(double number)
{
    constexpr double k_exact = 1e15; // up to here every whole number is one
    bool const whole = number > -k_exact && number < k_exact && std::trunc(number) == number;
    return whole ? ordered_json(static_cast<std::int64_t>(number)) : ordered_json(number);
}

std::string to_toml(Policy const& one)
{
    auto text = fmt::format("\n[[policies]]\nname = {}\nvhost = {}\n", toml_value(one.name), toml_value(one.vhost));
    if (one.kind == PolicyKind::operator_policy) {
        text += "operator = true\n";
    }
    if (has_unknown_key(one.definition)) {
        text += fmt::format("{} = true\n", k_allow_unknown);
    }
    text += fmt::format("pattern = {}\napply_to = {}\npriority = {}\n[policies.definition]\n", toml_value(one.pattern),
                        toml_value(one.apply_to), base::json_text(number_json(one.priority)));
    for (auto const& [key, value] : one.definition) {
        text += fmt::format("{} = {}\n", toml_key(key), toml_value(base::required_json<json>(value)));
    }
    return text;
}

std::string to_toml(Exported exported)
{
    prepare(exported);
    std::string text = fmt::format("# The vhosts this file covers: --prune deletes any other policies in them.\n"
                                   "vhosts = {}\n",
                                   toml_value(exported.vhosts));
    for (auto const& one : exported.policies) {
        text += to_toml(one);
    }
    return text;
}

ordered_json to_definitions(Exported exported)
{
    prepare(exported);
    ordered_json root{
        {"vhosts", ordered_json::array()}, {"policies", ordered_json::array()}, {"parameters", ordered_json::array()}};
    for (auto const& vhost : exported.vhosts) {
        root["vhosts"].push_back({{"name", vhost}});
    }
    for (auto const& one : exported.policies) {
        ordered_json content{{"pattern", one.pattern},
                             {"apply-to", one.apply_to},
                             {"priority", number_json(one.priority)},
                             {"definition", definition_of(one)}};
        auto& entry = root[one.kind == PolicyKind::policy ? "policies" : "parameters"].emplace_back();
        if (one.kind == PolicyKind::policy) {
            entry = {{"vhost", one.vhost}, {"name", one.name}};
            entry.update(content);
        } else {
            entry = {{"vhost", one.vhost}, {"component", "operator_policy"}, {"name", one.name}, {"value", content}};
        }
        if (has_unknown_key(one.definition)) {
            entry[k_allow_unknown] = true;
        }
    }
    return root;
}

std::string to_file(std::string const& path, Exported exported)
{
    return config::is_toml(path) ? to_toml(std::move(exported))
                                 : base::json_text(to_definitions(std::move(exported)), 2) + "\n";
}

} // namespace rmqha::policy
