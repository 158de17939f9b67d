#include "maintenance/upgrade.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "maintenance/upgrade_rules.hpp"
#include "management/site_objects.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::maintenance {
namespace {

using audit::Finding;
using health::Severity;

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
                                   "bring it back first: " + base::command("rmqha failover recover NODE")));
    }
    if (!silent.empty()) {
        out.push_back(silent.finding("UPGRADE-VERSION", Severity::unknown, "its version is not known",
                                     "ask again in a few seconds, or give all nodes to ask: --node HOST"));
    }
    return out.empty() ? range : std::nullopt;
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
            "finish that upgrade first: " + base::command("rmqha cluster upgrade-check --to {}", to_string(newest))));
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

/// Later patch releases may need a newer Erlang than the first of their series.
struct ErlangRange {
    int first = 0;
    int last = 0;
    std::string text;
};

ErlangRange erlang_for(release::Release const& release, release::Catalog const& catalog)
{
    ErlangRange range{release.erlang_first, release.erlang_last, std::string(release.erlang)};
    for (auto const [major, patch] : release.newer_erlang) {
        if (catalog.version().patch >= patch) {
            range.last = major;
            range.text = fmt::format("{} to {}", range.first, major);
        }
    }
    for (auto const oldest : catalog.all(release::Item::erlang)) {
        if (auto const major = base::parse_integer(oldest, range.first + 1, range.last)) {
            range.first = static_cast<int>(*major);
            range.text = range.first == range.last ? std::string(oldest) : fmt::format("{} to {}", oldest, range.last);
        }
    }
    return range;
}

void add_erlang(UpgradeFacts const& facts, ErlangRange const& range, release::Version const& version,
                std::vector<Finding>& out)
{
    auto const major = base::parse_integer(facts.erlang.substr(0, facts.erlang.find('.')), 0, 1000);
    if (major && (*major < range.first || *major > range.last)) {
        out.push_back(
            about_cluster("UPGRADE-ERLANG", Severity::warning,
                          fmt::format("{} needs Erlang {}, nodes run {}", to_string(version), range.text, facts.erlang),
                          "install Erlang together with RabbitMQ, while the node is stopped"));
    }
}

UpgradeStep known_step(Crossing const& crossing, release::Release const& release, release::Version const& from)
{
    auto const erlang = erlang_for(release, crossing.after);
    UpgradeStep step{.series = release.series, .erlang = erlang.text, .required_flags = {}, .findings = {}};
    std::ranges::set_difference(crossing.after.all(release::Item::required_flag),
                                crossing.before.all(release::Item::required_flag),
                                std::back_inserter(step.required_flags));
    if (crossing.is_next) {
        add_patch(from, release, step.findings);
        add_erlang(crossing.facts, erlang, crossing.after.version(), step.findings);
    }
    add_required_flags(crossing, step.findings);
    add_config_findings(crossing, step.findings);
    add_removed_features(crossing, step.findings);
    add_client_findings(crossing, step.findings);
    add_changed_defaults(crossing, step.findings);
    add_changed_behavior(crossing, step.findings);
    return step;
}

/// What holds for any later release.
UpgradeStep unknown_step(UpgradeFacts const& facts, release::Series series, Accepted const& accepted, bool is_next)
{
    UpgradeStep step{.series = series, .erlang = {}, .required_flags = {}, .findings = {}};
    step.findings.push_back(finding_of(
        {.code = "UPGRADE-VERSION",
         .object = "RabbitMQ " + to_string(series),
         .key = to_string(series),
         .evidence = "this rmqha does not know which versions, settings, plugins and features that release accepts",
         .advice = "install a newer rmqha, or check these in the release notes"},
        accepted));
    if (is_next) {
        add_disabled_flags(facts, step.findings);
    }
    if (auto const* const used = value_of(facts.deprecated_in_use); used != nullptr && !used->empty()) {
        step.findings.push_back({"UPGRADE-DEPRECATED", Severity::warning, *used, used->size(),
                                 "deprecated and in use; a later release may deny or remove it",
                                 "look for it in the release notes"});
    }
    return step;
}

std::vector<UpgradeStep> steps_of(UpgradeFacts const& facts, release::Version const& oldest, release::Version const& to,
                                  Accepted const& accepted)
{
    std::vector<UpgradeStep> steps;
    auto const last_known = std::min(to.series, release::releases().back().series);
    auto from = oldest;
    for (auto const& series : release::path_of_upgrade(oldest.series, last_known)) {
        auto const target = series == to.series ? to : release::Version{series};
        auto const before = release::Catalog::of(from);
        auto const after = release::Catalog::of(target);
        steps.push_back(before && after ? known_step({facts, accepted, *before, *after, target, steps.empty()},
                                                     *release::find_release(series), from)
                                        : unknown_step(facts, series, accepted, steps.empty()));
        from = target;
    }
    if (from.series < to.series) {
        steps.push_back(unknown_step(facts, to.series, accepted, steps.empty()));
    }
    for (auto& step : steps) {
        std::ranges::stable_sort(step.findings, std::greater(), &Finding::severity);
    }
    return steps;
}

/// Within a series, only the Erlang that it needs may change.
void add_patch_upgrade(UpgradeFacts const& facts, release::Version const& to, std::vector<Finding>& out)
{
    auto const* const release = release::find_release(to.series);
    if (auto const catalog = release::Catalog::of(to); catalog && release != nullptr) {
        add_erlang(facts, erlang_for(*release, *catalog), to, out);
    }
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

Upgrade upgrade_of(UpgradeFacts const& facts, release::Version const& to, Accepted const& accepted)
{
    Upgrade upgrade{.from = {}, .to = to, .steps = {}, .findings = {}};
    auto const range = versions_of(facts, upgrade.findings);
    if (!range) {
        return upgrade;
    }
    upgrade.from = to_string(range->oldest);
    upgrade.done = to.includes(range->oldest) && to.includes(range->newest);
    add_obstacles(*range, to, upgrade.findings);
    if (range->oldest.series < release::releases().front().series) {
        upgrade.findings.push_back(
            about_cluster("UPGRADE-VERSION", Severity::unknown,
                          fmt::format("this release of rmqha knows no upgrade path from {}", upgrade.from),
                          "see the upgrade guide on rabbitmq.com"));
    } else if (upgrade.findings.empty()) {
        upgrade.steps = steps_of(facts, range->oldest, to, accepted);
        if (upgrade.steps.empty() && !upgrade.done) {
            add_patch_upgrade(facts, to, upgrade.findings);
        }
    }
    if (facts.uses_extra_bcc && !upgrade.done) {
        bool const is_tested = std::ranges::count(management::k_extra_bcc_series, to_string(to.series)) > 0;
        upgrade.findings.push_back(about_cluster(
            "UPGRADE-EXTRA-BCC", Severity::warning,
            fmt::format(
                "its standby gets copies through extra_bcc, which is no public interface, and was {}tested on {}",
                is_tested ? "" : "not ", to_string(to.series)),
            is_tested ? "after the upgrade, check the copies with " + base::command("rmqha site status")
                      : "switch it off first: " + base::command("rmqha site setup --extra-bcc ''")));
    }
    audit::name_first_objects(upgrade.findings);
    for (auto& step : upgrade.steps) {
        audit::name_first_objects(step.findings);
    }
    upgrade.verdict = verdict_on(upgrade);
    return upgrade;
}

} // namespace rmqha::maintenance
