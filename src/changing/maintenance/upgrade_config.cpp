#include "base/advice.hpp"
#include "base/units.hpp"
#include "maintenance/upgrade_rules.hpp"
#include "topology/delayed.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace rmqha::maintenance {
namespace {

using health::Severity;
using release::Item;

constexpr auto* k_setting_code = "UPGRADE-SETTING";
constexpr auto* k_plugin_code = "UPGRADE-PLUGIN";

/// What the table of releases says about a setting that this step removes; null when it says nothing.
release::RemovedSetting const* note_on_setting(Crossing const& step, std::string_view key, std::string_view value)
{
    for (auto const& release : release::releases()) {
        if (release.series <= step.before.version().series || release.series > step.to.series) {
            continue;
        }
        for (auto const& removed : release.settings) {
            bool const same = removed.key.starts_with('.') ? key.contains(removed.key) : key == removed.key;
            if (same && (removed.value.empty() || removed.value == value)) {
                return &removed;
            }
        }
    }
    return nullptr;
}

bool is_new_demand(Crossing const& step, Item demand, std::string_view key)
{
    return step.after.has_key(demand, key) && !step.before.has_key(demand, key);
}

/// Whether a rabbitmq.conf or a definitions file that works before the step can fail after it.
bool can_refuse_config(Crossing const& step)
{
    auto const is_stricter = [&](std::string_view key) {
        return !step.after.knows_setting(key) || is_new_demand(step, Item::needs_file, key) ||
               is_new_demand(step, Item::needs_pem, key);
    };
    return std::ranges::any_of(step.before.all(Item::setting), is_stricter) ||
           std::ranges::any_of(std::array{Item::refused_value, Item::denied, Item::removed},
                               [&](Item item) { return step.before.all(item) != step.after.all(item); });
}

/// The first patch release from which the new series knows the key; 0 when all do.
int first_patch_with(Crossing const& step, std::string_view key)
{
    int const latest = step.after.version().patch.value_or(0);
    int patch = 0;
    for (; patch < latest; ++patch) {
        if (auto const catalog = release::Catalog::of({step.to.series, patch});
            catalog && catalog->knows_setting(key)) {
            break;
        }
    }
    return patch;
}

/// For a setting whose file the new release checks more strictly than the old one.
std::optional<audit::Finding> objection_to_file(Setting const& setting, NodeConfig const& config, Crossing const& step)
{
    bool const needs_pem = is_new_demand(step, Item::needs_pem, setting.key);
    if (!needs_pem && !is_new_demand(step, Item::needs_file, setting.key)) {
        return std::nullopt;
    }
    auto const evidence = fmt::format("{} has {}, and {} starts only if that names a readable {}file", setting.file,
                                      setting.key, step.name(), needs_pem ? "PEM " : "");
    auto const found = config.named_files.find(setting.key);
    if (found == config.named_files.end()) {
        return finding_of({.code = k_setting_code,
                           .object = config.node,
                           .key = "files",
                           .evidence = evidence,
                           .advice = "check that file on every node"},
                          step.accepted);
    }
    if (found->second >= (needs_pem ? FileContent::pem : FileContent::other)) {
        return std::nullopt;
    }
    return about_cluster(k_setting_code, Severity::critical, evidence + "; it does not",
                         "remove that line, or correct the path or the file");
}

/// The key that takes the place of one that is still accepted, but no longer read (rabbit_ra_systems.erl); else empty.
std::string successor_of(std::string const& key, Crossing const& step)
{
    constexpr std::string_view k_raft = "raft.";
    if (!key.starts_with(k_raft) || key == "raft.segment_max_entries" || key == "raft.snapshot_chunk_size" ||
        !step.changes(release::Feature::quorum_queue_wal_settings)) {
        return {};
    }
    auto const successor = "quorum_queue." + key.substr(k_raft.size());
    return step.after.knows_setting(successor) ? successor : std::string();
}

/// Nothing when the setting is known to work, or belongs to another step.
std::optional<audit::Finding> objection_to(Setting const& setting, NodeConfig const& config, Crossing const& step)
{
    auto const value = config.value_of(setting.key);
    auto const line = fmt::format("{} = {}", setting.key, value);
    auto const* const note = note_on_setting(step, setting.key, value);
    auto const refused = [&](std::string const& what, std::string_view effect, std::string_view then) {
        return about_cluster(k_setting_code, Severity::critical,
                             fmt::format("{} has {}, and {} {}", setting.file, what, step.name(), effect),
                             fmt::format("remove that line{}{}", then.empty() ? "" : "; ", then));
    };
    constexpr auto* k_no_boot = "does not start with that";
    auto const instead = note == nullptr ? std::string_view() : note->instead;
    if (!step.after.knows_setting(setting.key)) {
        if (step.before.knows_setting(setting.key)) {
            return refused(setting.key, k_no_boot, instead);
        }
        if (!step.is_next) {
            return std::nullopt;
        }
        return finding_of({.code = k_setting_code,
                           .object = config.node,
                           .key = setting.key.substr(0, setting.key.find('.')),
                           .evidence = fmt::format("{} has {}, which is no setting of {} or its plugins", setting.file,
                                                   setting.key, step.name()),
                           .advice = "remove that line, or install its plugin with the new version"},
                          step.accepted);
    }
    if ((note != nullptr && !note->value.empty()) ||
        (step.after.has(Item::refused_value, line) && !step.before.has(Item::refused_value, line))) {
        return refused(line, k_no_boot, instead);
    }
    if (note != nullptr) {
        return refused(setting.key, "may never finish booting with that", instead);
    }
    if (setting.key == "frame_max" && step.changes(release::Feature::large_minimum_frame) &&
        base::parse_integer(value, 1, release::k_large_minimum_frame - 1)) {
        return refused(line, "refuses every AMQP 0-9-1 client with that", "then restart the node");
    }
    if (line == "reverse_dns_lookups = true" && step.changes(release::Feature::loopback_by_peer_host) &&
        config.value_of("loopback_users") != "none") {
        return refused(line, "refuses guest and other loopback users with that, even on localhost", {});
    }
    if (auto const successor = successor_of(setting.key, step);
        !successor.empty() && config.value_of(successor).empty()) {
        return about_cluster(k_setting_code, Severity::warning,
                             fmt::format("{} has {}, which {} ignores", setting.file, setting.key, step.name()),
                             fmt::format("with the new version, write instead: {} = {}", successor, value));
    }
    if (auto const patch = step.to.patch ? 0 : first_patch_with(step, setting.key); patch > 0) {
        auto const first = to_string(release::Version{step.to.series, patch});
        return about_cluster(k_setting_code, Severity::warning,
                             fmt::format("{} has {}, and releases of {} before {} do not start with that", setting.file,
                                         setting.key, step.name(), first),
                             fmt::format("install {} or later", first));
    }
    return objection_to_file(setting, config, step);
}

/// Nodes with the same objection share a finding.
void add_for_node(audit::Finding finding, std::string const& node, audit::Findings& found)
{
    auto const same = std::ranges::find(found, finding.evidence, &audit::Finding::evidence);
    if (same == found.end()) {
        finding.objects = {node};
        found.push_back(std::move(finding));
    } else if (same->objects.back() != node) {
        same->objects.push_back(node);
        ++same->count;
    }
}

void add_setting_findings(Crossing const& step, audit::Findings& out)
{
    auto const* const configs = value_of(step.facts.configs);
    if (configs == nullptr) {
        auto finding = audit::not_told(k_setting_code, "the nodes' rabbitmq.conf", *problem_of(step.facts.configs));
        finding.remedy = "give a node's file: --conf FILE";
        if (!can_refuse_config(step)) {
            finding.severity = Severity::warning;
            finding.evidence += fmt::format("; {} removes none of RabbitMQ's own settings", step.name());
        }
        out.push_back(std::move(finding));
        return;
    }
    audit::Findings found;
    for (auto const& config : *configs) {
        for (auto const& setting : config.settings) {
            if (auto objection = objection_to(setting, config, step)) {
                add_for_node(std::move(*objection), config.node, found);
            }
        }
        for (auto const& [file, reason] : step.is_next ? config.unchecked : std::vector<UncheckedFile>{}) {
            OpenQuestion const question{.code = "UPGRADE-FILE",
                                        .object = config.node,
                                        .key = file.substr(file.rfind('/') + 1),
                                        .evidence = fmt::format("{}: {}", file, reason),
                                        .advice = fmt::format("try it on a node of {}", step.name())};
            add_for_node(finding_of(question, step.accepted), config.node, found);
        }
    }
    std::ranges::move(found, std::back_inserter(out));
}

/// The nodes' files are up to date; the management API is some seconds behind, and silent without statistics.
base::Told<std::vector<std::string>> plugins_of_node(UpgradeFacts::Node const& node, UpgradeFacts const& facts)
{
    if (auto const* const configs = value_of(facts.configs)) {
        auto const config = std::ranges::find(*configs, node.name, &NodeConfig::node);
        if (config != configs->end() && config->plugins) {
            return config->plugins;
        }
    }
    return node.plugins;
}

base::Advice delayed_plugin_advice(Crossing const& step)
{
    auto const& delayed = step.facts.delayed;
    return fmt::format("install a build for {} with the new version, if there is one. Disabling the plugin deletes the "
                       "messages that wait in its exchanges{}: stop their publishers, and wait until all are due",
                       step.name(), delayed ? fmt::format(" (now {})", topology::delayed_text(*delayed)) : "");
}

void add_plugin_findings(Crossing const& step, audit::Findings& out)
{
    audit::Findings found;
    for (auto const& node : *value_of(step.facts.nodes)) {
        auto const plugins = plugins_of_node(node, step.facts);
        if (!plugins && step.is_next) {
            OpenQuestion const question{.code = k_plugin_code,
                                        .object = node.name,
                                        .key = "plugins",
                                        .evidence = "its plugins are not known",
                                        .advice = "make sure that it has only plugins that come with RabbitMQ"};
            add_for_node(finding_of(question, step.accepted), node.name, found);
        }
        for (auto const& plugin : plugins ? *plugins : std::vector<std::string>{}) {
            bool const was_shipped = step.before.has(Item::plugin, plugin);
            if (step.after.has(Item::plugin, plugin) || (!was_shipped && !step.is_next)) {
                continue;
            }
            OpenQuestion const question{
                .code = k_plugin_code,
                .object = node.name,
                .key = plugin,
                .evidence = fmt::format("the plugin {} does not come with {}", plugin, step.name()),
                .advice = plugin == topology::k_delayed_plugin
                              ? delayed_plugin_advice(step)
                              : fmt::format("disable it, or install a build for {} with the new version", step.name())};
            add_for_node(finding_of(question, step.accepted), node.name, found);
        }
    }
    std::ranges::move(found, std::back_inserter(out));
}

} // namespace

void add_config_findings(Crossing const& step, audit::Findings& out)
{
    add_setting_findings(step, out);
    add_plugin_findings(step, out);
}

} // namespace rmqha::maintenance
