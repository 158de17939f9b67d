#include "health/checks.hpp"

#include "base/error.hpp"
#include "base/spelling.hpp"
#include "base/units.hpp"
#include "health/out_of_sight.hpp"
#include "health/urgency.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::health {
namespace {

/// Whether this broker tells nothing of it, as without TLS of certificates.
bool is_skipped(std::string const& code, std::vector<Finding> const& findings)
{
    return std::ranges::any_of(findings, [&](Finding const& finding) {
        return finding.severity == Severity::skipped && concerns(finding, {code});
    });
}

bool has(std::vector<std::string> const& words, std::string const& word)
{
    return std::find(words.begin(), words.end(), word) != words.end();
}

/// A silent node is alive: it may well be short of memory, and nobody could ask. So may be one that is down for all we
/// know, when no peer was there to say so.
void add_unasked_nodes(Snapshot const& snapshot, std::set<std::string> const& codes, std::vector<Finding>& out)
{
    std::vector<std::string> unasked;
    auto const own = codes::needing(codes::Fact::own_report);
    std::copy_if(own.begin(), own.end(), std::back_inserter(unasked),
                 [&](auto const& code) { return codes.contains(code) && !is_skipped(code, out); });
    if (unasked.empty()) {
        return;
    }
    bool const peers_tell = std::any_of(snapshot.nodes.begin(), snapshot.nodes.end(),
                                        [](Node const& node) { return node.view.has_value(); });
    for (Node const& node : snapshot.nodes) {
        if (node.state == NodeState::silent || (node.state == NodeState::down && !peers_tell)) {
            out.push_back({unasked.front(),
                           Severity::unknown,
                           node.object(),
                           "could not be checked: " + node.why,
                           {},
                           "node " + node.label()});
            out.back().also = unasked;
            out.back().nodes = {node.label()};
        }
    }
}

/// Nobody knows how long a queue is whose node is down. Where a check is about queues that are down that says it all.
void add_uncounted_queues(Snapshot const& snapshot, std::set<std::string> const& codes, std::vector<Finding>& out)
{
    std::vector<std::string> unknown;
    std::ranges::copy_if(codes::needing(codes::Fact::lengths), std::back_inserter(unknown),
                         [&](std::string const& code) { return codes.contains(code) && needs_counts(code); });
    if (unknown.empty() || codes.contains("QUEUE-DOWN") || !snapshot.queues) {
        return;
    }
    auto const count = std::ranges::count_if(*snapshot.queues, [&](Queue const& queue) {
        return !queue.messages && !queue.leader.empty() && !queue.reaches(queue.leader, snapshot.running);
    });
    if (count > 0) {
        out.push_back({unknown.front(), Severity::unknown, "queues",
                       fmt::format("message count of {} not known: the node is down",
                                   base::counted(static_cast<std::uint64_t>(count), "queue")),
                       base::command("rmqha queue list --at-risk"), unknown.front()});
        out.back().also = unknown;
        out.back().partial = true; // what was found of other queues is over when it is no more
    }
}

void add_score(Score const& score, int score_min, std::vector<Finding>& out)
{
    if (score.value < score_min) {
        out.push_back({k_score_low, Severity::critical, "cluster",
                       fmt::format("score {} of 100 (cluster_health_min {})", score.value, score_min),
                       base::command("rmqha monitor status --explain"), "score", static_cast<double>(score.value),
                       static_cast<double>(score_min), "points"});
    } else if (score.partial && state_of(out) != Severity::unknown) {
        out.push_back({k_score_low, Severity::unknown, "cluster",
                       fmt::format("score {} of 100, but not everything could be checked", score.value),
                       base::command("rmqha monitor status --explain"), "score"});
    }
}

/// Why the broker tells nothing at all of what the check is about; null when it tells something.
Finding const* why_told_nothing(Check const& check, std::vector<Finding> const& findings)
{
    auto const skipped = [&](std::string const& code) {
        return std::find_if(findings.begin(), findings.end(), [&](Finding const& finding) {
            return finding.severity == Severity::skipped && concerns(finding, {code});
        });
    };
    bool const all = std::all_of(check.codes.begin(), check.codes.end(),
                                 [&](std::string const& code) { return skipped(code) != findings.end(); });
    return all ? &*skipped(check.codes.front()) : nullptr;
}

} // namespace

std::vector<Check> const& checks()
{
    static std::vector<Check> const all = [] {
        std::vector<Check> list;
        for (auto const& topic : codes::topics()) {
            auto& check =
                list.emplace_back(Check{.name = std::string(topic.name), .codes = {}, .on_request = topic.on_request});
            for (auto const& row : codes::rows()) {
                if (std::ranges::count(row.topics, topic.name) > 0) {
                    check.codes.emplace_back(row.code);
                }
            }
        }
        return list;
    }();
    return all;
}

std::vector<Check> chosen_checks(std::vector<std::string> const& names)
{
    std::vector<Check> chosen;
    if (names.empty()) {
        std::copy_if(checks().begin(), checks().end(), std::back_inserter(chosen),
                     [](Check const& check) { return !check.on_request; });
        return chosen;
    }
    std::vector<std::string> topics;
    std::vector<std::string> known;
    for (Check const& check : checks()) {
        topics.push_back(check.name);
        known.insert(known.end(), check.codes.begin(), check.codes.end());
    }
    known.insert(known.begin(), topics.begin(), topics.end());
    for (std::string const& name : names) {
        if (!has(known, name)) {
            throw base::Error(base::ExitCode::usage, fmt::format("unknown check \"{}\"", name),
                              fmt::format("Use {}, or the code of any finding, such as NODE-DOWN.{}",
                                          fmt::join(topics, ", "), base::did_you_mean(name, known)));
        }
        auto const& all = checks();
        auto const topic = std::find_if(all.begin(), all.end(), [&](Check const& check) { return check.name == name; });
        bool const again =
            std::any_of(chosen.begin(), chosen.end(), [&](Check const& check) { return check.name == name; });
        if (!again) {
            chosen.push_back(topic == all.end() ? Check{name, {name}} : *topic);
            chosen.back().named = true;
        }
    }
    return chosen;
}

std::set<std::string> codes_of(std::vector<Check> const& chosen)
{
    std::set<std::string> codes;
    for (Check const& check : chosen) {
        codes.insert(check.codes.begin(), check.codes.end());
    }
    return codes;
}

bool about_queues(std::string const& code)
{
    return codes::sources_of({code}).contains(codes::Source::queues);
}

bool needs(std::vector<Check> const& chosen, codes::Source source)
{
    return codes::sources_of(codes_of(chosen)).contains(source);
}

bool concerns(Finding const& finding, std::set<std::string> const& codes)
{
    auto const is_wanted = [&](std::string const& code) { return codes.contains(code); };
    return is_wanted(finding.code) || std::ranges::any_of(finding.also, is_wanted) ||
           std::ranges::any_of(finding.covers, is_wanted);
}

bool leaves_open(Finding const& finding, std::string const& code, Object const& object)
{
    // The object is a node, or something on one: `vhost "v" on rabbit@a`. Queues have members on several.
    auto const has_it = [&](std::string const& node) { return object.node() == node; };
    auto const& nodes = finding.nodes;
    bool const elsewhere = !nodes.empty() && !about_queues(code) && std::none_of(nodes.begin(), nodes.end(), has_it);
    return !finding.partial && !elsewhere && concerns(finding, {code});
}

std::vector<Finding> findings_for(std::vector<Check> const& chosen, Snapshot const& snapshot, Score const& score,
                                  std::vector<Finding> const& all, int score_min)
{
    auto const codes = codes_of(chosen);
    std::vector<Finding> findings;
    std::copy_if(all.begin(), all.end(), std::back_inserter(findings),
                 [&](Finding const& finding) { return concerns(finding, codes); });
    for (Check const& check : chosen) {
        if (auto const* why = check.named ? why_told_nothing(check, findings) : nullptr) {
            findings.push_back({why->code, Severity::unknown, why->object, why->evidence, {}, why->code});
        }
    }
    add_unasked_nodes(snapshot, codes, findings);
    add_uncounted_queues(snapshot, codes, findings);
    if (codes.contains(k_score_low)) {
        add_score(score, score_min, findings);
    }
    sort_by_urgency(findings);
    make_typed(findings, snapshot.reach);
    return findings;
}

Severity state_of(Check const& check, std::vector<Finding> const& findings)
{
    std::set<std::string> const codes(check.codes.begin(), check.codes.end());
    std::vector<Finding> own;
    std::copy_if(findings.begin(), findings.end(), std::back_inserter(own),
                 [&](Finding const& finding) { return concerns(finding, codes); });
    return state_of(own);
}

Severity state_of(std::vector<Finding> const& findings)
{
    auto worst = Severity::ok;
    for (Finding const& finding : findings) {
        worst = finding.severity == Severity::skipped ? worst : std::max(worst, finding.severity);
    }
    return worst;
}

} // namespace rmqha::health
