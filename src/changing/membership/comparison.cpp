#include "membership/comparison.hpp"

#include "base/secrets.hpp"
#include "maintenance/node_config.hpp"

#include <algorithm>
#include <map>

namespace rmqha::membership {
namespace {

using Found = base::Told<std::string>;
using SettingsByKey = std::map<std::string, std::string>;

constexpr auto* k_not_set = "not set";

void add_value(std::vector<Comparison>& all, Comparison const& one)
{
    auto const same = std::ranges::find_if(all, [&](Comparison const& other) {
        return other.what == one.what && other.declared == one.declared && other.found == one.found;
    });
    if (same == all.end()) {
        all.push_back(one);
    } else {
        same->nodes.push_back(one.nodes.front());
    }
}

SettingsByKey by_key(std::string const& conf)
{
    SettingsByKey settings;
    for (auto const& setting : maintenance::settings_in({}, conf)) {
        settings[setting.key] = setting.value;
    }
    return settings;
}

std::string shown(std::string const& key, std::string const& value)
{
    bool const secret = base::secrecy_of(key) != base::Secrecy::none;
    return secret && value != k_not_set ? "(hidden)" : base::without_secrets(value);
}

Comparison with_secret_hidden(Comparison setting)
{
    bool const matched = setting.matches();
    setting.declared = shown(setting.what, setting.declared);
    if (setting.found) {
        setting.found = shown(setting.what, *setting.found);
    }
    if (setting.matches() && !matched) {
        setting.found = "(another value)";
    }
    return setting;
}

Found yes_or_no(bool known, bool yes)
{
    return known ? Found(yes ? "yes" : "no") : Found();
}

void compare_members(Blueprint const& cluster, FormFacts const& facts, std::vector<Comparison>& all)
{
    auto const& first = first_member(facts, cluster);
    for (auto const& name : cluster.nodes) {
        add_value(all, {"member", "yes", yes_or_no(first.serves, recover::contains(first.members, name)), {name}});
    }
    for (auto const& name : first.members) {
        if (!recover::contains(cluster.nodes, name)) {
            add_value(all, {"member", "no", "yes", {name}});
        }
    }
    for (auto const& node : facts.nodes.nodes) {
        bool const silent = !node.serves && node.process == runner::ProcessState::running && !node.no_answer.empty();
        add_value(all, {"running", "yes", yes_or_no(node.unreached.empty() && !silent, node.serves), {node.name}});
    }
    for (auto const& name : cluster.nodes) {
        if (auto const found = facts.autostarts.find(name); found != facts.autostarts.end()) {
            add_value(all, {"starts at boot", "yes", yes_or_no(true, found->second.enabled), {name}});
        }
    }
}

void compare_plugins(Blueprint const& cluster, FormFacts const& facts, std::vector<Comparison>& all)
{
    for (auto const& plugin : cluster.plugins) {
        for (auto const& name : cluster.nodes) {
            Found found;
            if (auto const enabled = facts.plugins.find(name); enabled != facts.plugins.end()) {
                found = enabled->second.contains(plugin) ? "enabled" : "disabled";
            }
            add_value(all, {"plugin " + plugin, "enabled", found, {name}});
        }
    }
}

std::vector<Comparison> settings_of(Blueprint const& cluster, FormFacts const& facts, recover::Node const& node)
{
    std::vector<Comparison> settings;
    if (!node.unreached.empty()) {
        for (auto const& [key, value] : cluster.settings) {
            settings.push_back({key, value, {}, {node.name}});
        }
        return settings;
    }
    auto declared = by_key(settings_text(cluster, facts.versions.at(node.name)));
    auto found = by_key(facts.settings.contains(node.name) ? facts.settings.at(node.name) : "");
    for (auto const& setting : found) {
        // `cluster form` wrote this one for a release with Mnesia; later ones ignore it.
        declared.try_emplace(setting.first, setting.first == "cluster_partition_handling" ? setting.second : k_not_set);
    }
    if (auto const running = facts.running.find(node.name); running != facts.running.end()) {
        for (auto const& [key, other] : running->second.others) {
            found[key] = other.value.empty() ? k_not_set : other.value;
        }
    }
    for (auto const& [key, value] : declared) {
        auto const& there = found.try_emplace(key, k_not_set).first->second;
        if (there != value || cluster.settings.contains(key)) {
            settings.push_back({key, value, there, {node.name}});
        }
    }
    return settings;
}

} // namespace

std::vector<Comparison> compare(Blueprint const& cluster, FormFacts const& facts)
{
    std::vector<Comparison> all;
    compare_members(cluster, facts, all);
    compare_plugins(cluster, facts, all);
    std::vector<Comparison> settings;
    for (auto const& node : facts.nodes.nodes) {
        for (auto const& setting : settings_of(cluster, facts, node)) {
            add_value(settings, with_secret_hidden(setting));
        }
    }
    std::ranges::stable_sort(settings, {}, &Comparison::what);
    all.insert(all.end(), settings.begin(), settings.end());
    for (auto const& [name, running] : facts.running) {
        if (auto const& restarted = running.restarted; restarted != true) {
            add_value(all, {"restarted with these settings", "yes", yes_or_no(restarted.has_value(), false), {name}});
        }
    }
    return all;
}

} // namespace rmqha::membership
