#include "maintenance/upgrade.hpp"

#include "audit/judging.hpp"
#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::maintenance {
namespace {

using audit::Finding;
using health::Severity;

constexpr auto* k_whole_cluster = "cluster";

/// The versions of the nodes that run, the oldest and the newest.
struct Range {
    release::Version oldest;
    release::Version newest;
};

/// Nothing when a node does not report its version, which `out` then says.
std::optional<Range> versions_of(UpgradeFacts const& facts, std::vector<Finding>& out)
{
    auto const* const nodes = value_of(facts.nodes);
    if (nodes == nullptr) {
        out.push_back(audit::not_told("UPGRADE-VERSION", "the nodes' versions", *problem_of(facts.nodes)));
        return std::nullopt;
    }
    std::optional<Range> range;
    audit::Seen down;
    audit::Seen silent;
    for (auto const& node : *nodes) {
        if (auto const version = release::parse_version(node.version)) {
            range = range ? Range{std::min(range->oldest, *version), std::max(range->newest, *version)}
                          : Range{*version, *version};
        } else {
            (node.running ? silent : down).add(node.name);
        }
    }
    if (!down.empty()) {
        out.push_back(down.finding("UPGRADE-VERSION", Severity::unknown,
                                   "it is not running, so its version is not known",
                                   "bring it back first: rmqha failover recover NODE"));
    }
    if (!silent.empty()) {
        out.push_back(silent.finding("UPGRADE-VERSION", Severity::unknown, "its version is not known",
                                     "ask again in a few seconds, or give all nodes to ask: --node HOST"));
    }
    return out.empty() ? range : std::nullopt;
}

Finding about_cluster(std::string code, Severity severity, std::string evidence, std::string remedy)
{
    return {.code = std::move(code),
            .severity = severity,
            .objects = {k_whole_cluster},
            .count = 1,
            .evidence = std::move(evidence),
            .remedy = std::move(remedy)};
}

/// What keeps the upgrade from having any next step.
void add_obstacles(Range const& range, release::Version const& to, std::vector<Finding>& out)
{
    if (to.series < range.newest.series || (to.patch && to.series == range.newest.series && to < range.newest)) {
        out.push_back(about_cluster("UPGRADE-BACK", Severity::critical,
                                    fmt::format("a node runs {} already, and RabbitMQ cannot be downgraded to {}",
                                                to_string(range.newest), to_string(to)),
                                    "set up a new cluster of the older version and move queues and clients there"));
    }
    auto const& newest = range.newest.series;
    if (range.oldest.series != newest && to.series != newest) {
        out.push_back(about_cluster(
            "UPGRADE-UNFINISHED", Severity::critical,
            fmt::format("nodes run {} and {}", to_string(range.oldest), to_string(range.newest)),
            fmt::format("finish that upgrade first: rmqha cluster upgrade-check --to {}", to_string(newest))));
    }
}

void add_patch(release::Version const& oldest, release::Release const& release, std::vector<Finding>& out)
{
    for (auto const& from : release.from) {
        if (from.series == oldest.series && from.patch && oldest.patch.value_or(0) < *from.patch) {
            out.push_back(about_cluster("UPGRADE-PATCH", Severity::critical,
                                        fmt::format("an upgrade to {} requires {} or later, not {}",
                                                    to_string(release.series), to_string(from), to_string(oldest)),
                                        fmt::format("upgrade to the latest {} first", to_string(from.series))));
        }
    }
}

/// `name` is "enabled", or what else the broker says; empty when it does not know it.
std::string state_of(std::vector<management::FeatureFlag> const& flags, std::string_view name)
{
    auto const flag = std::ranges::find(flags, name, &management::FeatureFlag::name);
    return flag == flags.end() ? "" : flag->state;
}

/// Flags that must be on before nodes of this release start, this release's and those of the ones before.
void add_flags(UpgradeFacts const& facts, release::Release const& release, std::vector<Finding>& out)
{
    std::vector<std::string> off;
    std::vector<std::string> unheard;
    auto const* const flags = value_of(facts.flags);
    for (auto const& one : release::releases()) {
        if (one.series > release.series) {
            break;
        }
        for (auto const& name : one.flags) {
            auto const state = flags == nullptr ? "" : state_of(*flags, name);
            if (state != "enabled") {
                (state.empty() ? unheard : off).emplace_back(name);
            }
        }
        for (auto const& name : one.plugin_flags) {
            auto const state = flags == nullptr ? "" : state_of(*flags, name);
            if (!state.empty() && state != "enabled") {
                off.emplace_back(name);
            }
        }
    }
    if (flags == nullptr) {
        if (!unheard.empty()) {
            out.push_back(audit::not_told("UPGRADE-FLAGS", "the feature flags", *problem_of(facts.flags)));
        }
        return;
    }
    auto const add = [&](std::vector<std::string>& names, std::string const& evidence, std::string const& remedy) {
        if (!names.empty()) {
            auto const count = names.size();
            out.push_back({.code = "UPGRADE-FLAGS",
                           .severity = Severity::critical,
                           .objects = std::move(names),
                           .count = count,
                           .evidence = evidence,
                           .remedy = remedy});
        }
    };
    // "all" leaves out Khepri before RabbitMQ 4.3.
    bool const khepri = std::ranges::find(off, "khepri_db") != off.end();
    add(off, fmt::format("disabled, but required by {}", to_string(release.series)),
        khepri ? "rabbitmqctl enable_feature_flag all && rabbitmqctl enable_feature_flag khepri_db"
               : "rabbitmqctl enable_feature_flag all");
    add(unheard, fmt::format("required by {}, but not available in the running version", to_string(release.series)),
        "upgrade to the latest patch release of the running series first");
}

/// Of a later step: flags that the running version may not even have.
void add_flags_to_come(UpgradeFacts const& facts, release::Release const& release, std::vector<Finding>& out)
{
    audit::Seen missing;
    auto const* const flags = value_of(facts.flags);
    for (auto const& name : release.flags) {
        if (flags == nullptr || state_of(*flags, name) != "enabled") {
            missing.add(std::string(name));
        }
    }
    if (!missing.empty()) {
        out.push_back(missing.finding("UPGRADE-FLAGS", Severity::warning,
                                      fmt::format("must be on before {} starts", to_string(release.series)),
                                      "enable all feature flags after each step"));
    }
}

void add_khepri(UpgradeFacts const& facts, release::Release const& before, std::vector<Finding>& out)
{
    auto const* const flags = value_of(facts.flags);
    if (!release::has(release::Version{before.series}, release::Feature::supported_khepri) && flags != nullptr &&
        state_of(*flags, "khepri_db") == "enabled") {
        out.push_back(about_cluster("UPGRADE-KHEPRI", Severity::critical,
                                    "it runs on the Khepri of 3.13, which no later release can read",
                                    "set up a new cluster and move queues and clients there (blue-green deployment)"));
    }
}

void add_erlang(UpgradeFacts const& facts, release::Release const& release, std::vector<Finding>& out)
{
    auto const major = base::parse_integer(facts.erlang.substr(0, facts.erlang.find('.')), 0, 1000);
    if (major && (*major < release.erlang_first || *major > release.erlang_last)) {
        out.push_back(about_cluster(
            "UPGRADE-ERLANG", Severity::warning,
            fmt::format("{} needs Erlang {}, nodes run {}", to_string(release.series), release.erlang, facts.erlang),
            "install Erlang together with RabbitMQ, while the node is stopped"));
    }
}

std::vector<UpgradeStep> steps_of(UpgradeFacts const& facts, release::Version const& oldest, release::Series to)
{
    std::vector<UpgradeStep> steps;
    auto const* before = release::find_release(oldest.series);
    for (auto const& series : release::path_of_upgrade(oldest.series, to)) {
        auto const* const release = release::find_release(series);
        UpgradeStep step{.release = release, .findings = {}};
        if (steps.empty()) {
            add_patch(oldest, *release, step.findings);
            add_flags(facts, *release, step.findings);
            add_erlang(facts, *release, step.findings);
        } else {
            add_flags_to_come(facts, *release, step.findings);
        }
        add_khepri(facts, *before, step.findings);
        add_removed_features(facts, *before, *release, step.findings);
        std::ranges::stable_sort(step.findings, std::greater(), &Finding::severity);
        steps.push_back(std::move(step));
        before = release;
    }
    return steps;
}

Verdict verdict_on(Upgrade const& upgrade)
{
    auto findings = upgrade.findings;
    if (!upgrade.steps.empty()) {
        auto const& next = upgrade.steps.front().findings;
        findings.insert(findings.end(), next.begin(), next.end());
    }
    auto const any = [&](Severity severity) { return std::ranges::count(findings, severity, &Finding::severity) > 0; };
    return any(Severity::critical) ? Verdict::no : any(Severity::unknown) ? Verdict::unknown : Verdict::yes;
}

} // namespace

Upgrade upgrade_of(UpgradeFacts const& facts, release::Version const& to)
{
    Upgrade upgrade{.from = {}, .to = to, .steps = {}, .findings = {}};
    auto const range = versions_of(facts, upgrade.findings);
    if (!range) {
        return upgrade;
    }
    upgrade.from = to_string(range->oldest);
    upgrade.done = to.includes(range->oldest) && to.includes(range->newest);
    add_obstacles(*range, to, upgrade.findings);
    if (release::find_release(range->oldest.series) == nullptr) {
        upgrade.findings.push_back(
            about_cluster("UPGRADE-VERSION", Severity::unknown,
                          fmt::format("this release of rmqha knows no upgrade path from {}", upgrade.from),
                          "see the upgrade guide on rabbitmq.com"));
    } else if (upgrade.findings.empty()) {
        upgrade.steps = steps_of(facts, range->oldest, to.series);
    }
    upgrade.verdict = verdict_on(upgrade);
    return upgrade;
}

} // namespace rmqha::maintenance
