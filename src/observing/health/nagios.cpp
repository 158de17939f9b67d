#include "health/nagios.hpp"

#include "base/first_few.hpp"
#include "base/units.hpp"
#include "base/utf8.hpp"
#include "health/digest.hpp"
#include "health/flow_findings.hpp"
#include "health/out_of_sight.hpp"
#include "health/perfdata.hpp"
#include "health/summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>

namespace rmqha::health {
namespace {

constexpr std::size_t k_line = 79; // and the blank before the performance data
constexpr std::size_t k_most_findings = 25;

std::size_t characters(std::string_view text)
{
    return static_cast<std::size_t>(std::count_if(
        text.begin(), text.end(), [](char byte) { return (static_cast<unsigned char>(byte) & 0xC0U) != 0x80U; }));
}

std::string shortened(std::string_view text, std::size_t most)
{
    if (characters(text) <= most) {
        return std::string(text);
    }
    std::string result;
    for (std::size_t kept = 0; kept < most - 3; ++kept) {
        auto const letter = base::first_letter(text);
        result += text.substr(0, letter.length);
        text.remove_prefix(letter.length);
    }
    return result + "...";
}

/// Why all is well: what was looked at, and what was not. Where `room` is short, it leaves out the counts that the
/// performance data repeat.
std::string good_news(Report const& report, std::size_t room)
{
    std::vector<std::string> counts;
    std::vector<std::string> rest;
    if (report.snapshot) {
        auto const up = std::ranges::count_if(report.snapshot->nodes, &Node::up);
        counts.push_back(base::counted(static_cast<std::size_t>(up), "node") + " up");
        if (report.snapshot->queues) {
            counts.push_back(base::counted(report.snapshot->queues->size(), "queue"));
        }
        if (auto const& clients = report.snapshot->clients; !work_text(*report.snapshot).empty()) {
            rest.push_back(fmt::format("{} acks/min", base::format_count(clients->totals.acknowledged)));
        }
    }
    if (report.silenced > 0) {
        rest.push_back(fmt::format("{} silenced", report.silenced));
    }
    if (report.known > 0) {
        rest.push_back(fmt::format("{} known", report.known));
    }
    if (!report.pending.empty()) {
        rest.push_back(base::counted(report.pending.size(), "problem") + " pending");
    }
    auto unchecked = report.unchecked();
    if (std::ranges::count(unchecked, codes::unchecked_without(codes::Fact::logs)) > 0) { // which would show them
        std::erase(unchecked, codes::unchecked_without(codes::Fact::logins));
    }
    for (;; counts.pop_back()) {
        auto parts = counts;
        if (report.score) {
            parts.insert(parts.begin(), fmt::format("score {}", report.score->value));
        }
        parts.insert(parts.end(), rest.begin(), rest.end());
        auto text = fmt::format("{}{}{}", fmt::join(parts, ", "),
                                unchecked.empty() ? "" : "; not checked: ", fmt::join(unchecked, ", "));
        if (characters(text) <= room || counts.empty() || parts.size() == 1) {
            return text;
        }
    }
}

/// Those that the text marks as new, and the others.
std::pair<std::vector<Finding>, std::vector<Finding>> new_and_old(Report const& report)
{
    std::set<std::pair<std::string, Object>> begun;
    for (auto const& finding : report.leads_with_changes ? report.begun : std::vector<Finding>{}) {
        begun.emplace(finding.code, finding.object);
    }
    std::pair<std::vector<Finding>, std::vector<Finding>> parts;
    for (auto const& finding : report.findings) {
        if (finding.severity != Severity::skipped) {
            (begun.contains({finding.code, finding.object}) ? parts.first : parts.second).push_back(finding);
        }
    }
    return parts;
}

/// The worst finding by code and object, how many more there are, and why: the reason comes last, as it may be cut. A
/// long name is cut before it.
std::string bad_news(Report const& report, std::string const& start)
{
    auto const state = report.state();
    if (!report.snapshot) {
        return report.findings.front().evidence;
    }
    std::vector<Finding const*> worst;
    auto const [begun, older] = new_and_old(report);
    for (auto const* const findings : {&begun, &older}) {
        for (Finding const& finding : *findings) {
            if (finding.severity == state) {
                worst.push_back(&finding);
            }
        }
    }
    // What is not known says nothing without the reason.
    if (state == Severity::unknown || worst.front()->object == k_check_itself) {
        return worst.front()->evidence;
    }
    constexpr std::size_t k_reason = 15; // "49,000 messages"
    constexpr std::size_t k_shortest_name = 8;
    Finding const& first = *worst.front();
    auto const more = worst.size() > 1 ? fmt::format(" (+{})", worst.size() - 1) : std::string();
    auto const others = characters(start) + first.code.size() + more.size() + 3 + // a blank, a colon, a blank
                        std::min(characters(first.evidence), k_reason);
    auto const room = std::max(k_line - std::min(others, k_line), k_shortest_name);
    return fmt::format("{} {}{}: {}", first.code, shortened(plugin_text(short_name(first.object)), room), more,
                       first.evidence);
}

/// Whether what is told of an unreachable cluster names the address that stands for it: the line has no room for both.
bool names_address(Report const& report)
{
    return !report.snapshot && !report.findings.empty() && report.context.find(':') != std::string::npos &&
           report.findings.front().evidence.find(report.context) != std::string::npos;
}

std::string first_line(Report const& report)
{
    auto start = fmt::format("RABBITMQ {}: ", to_string(report.state()));
    std::size_t const most = report.state() == Severity::ok || !report.snapshot ? 24 : 12; // room for what is wrong
    auto const label = shortened(plugin_text(report.label()), most);
    if (!label.empty() && !names_address(report)) {
        start += label + ": ";
    }
    auto const news =
        report.state() == Severity::ok ? good_news(report, k_line - characters(start)) : bad_news(report, start);
    return shortened(start + plugin_text(news), k_line);
}

std::string since(std::chrono::system_clock::time_point time)
{
    return base::format_time(time);
}

std::string finding_line(Finding const& finding)
{
    return fmt::format("{} {} {}: {}", to_string(finding.severity), finding.code, finding.object.text(),
                       finding.evidence);
}

std::string folded_line(DigestEntry const& entry)
{
    constexpr std::size_t k_most_named = 3;
    std::vector<std::string> names;
    std::ranges::transform(entry.objects, std::back_inserter(names), short_name);
    return fmt::format("{} {} {} with old messages: {}", to_string(entry.first().severity), entry.codes(),
                       role_text(entry), base::first_few(names, k_most_named));
}

/// Each entry gets a line and its remedy. Its other findings get theirs while there is room.
std::string findings_lines(std::vector<Finding> const& findings, std::string const& mark)
{
    auto digest = digest_of(findings, false);
    std::map<std::string, std::size_t> left_out;
    for (auto const& entry : cut_digest(digest, k_most_findings)) {
        std::ranges::for_each(entry.findings, [&](Finding const* one) { ++left_out[one->code]; });
    }
    auto room = k_most_findings - std::min(k_most_findings, digest.size());
    std::string text;
    for (auto const& entry : digest) {
        text += mark + plugin_text(entry.is_folded ? folded_line(entry) : finding_line(entry.first())) + "\n";
        for (std::size_t i = 1; i < entry.findings.size() && !entry.is_folded; ++i) {
            if (room > 0) {
                --room;
                text += mark + plugin_text(finding_line(*entry.findings[i])) + "\n";
            } else {
                ++left_out[entry.findings[i]->code];
            }
        }
        if (auto const remedy = entry.remedy(); !remedy.empty()) {
            text += "  next: " + plugin_text(remedy.text()) + "\n";
        }
    }
    for (auto const& [code, count] : left_out) {
        text += fmt::format("{}and {} more {}\n", mark, count, code);
    }
    return text;
}

std::string resolved_lines(Report const& report)
{
    std::string text;
    auto const shown = std::min(report.gone.size(), k_most_findings);
    for (auto const& gone : std::span(report.gone).first(shown)) {
        text += plugin_text(
                    fmt::format("resolved: {} {}, first seen {}", gone.code, gone.object.text(), since(gone.since))) +
                "\n";
    }
    return text +
           (shown < report.gone.size() ? fmt::format("resolved: and {} more\n", report.gone.size() - shown) : "");
}

std::string long_output(Report const& report)
{
    auto const [begun, older] = new_and_old(report);
    auto text = findings_lines(begun, "new: ") + (report.leads_with_changes ? resolved_lines(report) : "") +
                findings_lines(older, "");
    std::size_t more = 0;
    for (PendingProblem const& pending : report.pending) {
        if (++more <= k_most_findings) {
            text += plugin_text(fmt::format("pending, seen in {} of {} runs: {} {} {}: {}", pending.runs,
                                            report.runs_wanted, to_string(pending.finding.severity),
                                            pending.finding.code, pending.finding.object.text(),
                                            pending.finding.evidence)) +
                    "\n";
        }
    }
    text += report.leads_with_changes ? "" : resolved_lines(report);
    for (Finding const& finding : report.findings) {
        if (is_flow_note(finding)) {
            text += plugin_text(fmt::format("not checked: {}; {}", finding.evidence, finding.remedy.text())) + "\n";
        }
    }
    auto const notes = report.observations();
    for (std::size_t i = 0; i < std::min(notes.size(), k_most_findings); ++i) {
        text += plugin_text(fmt::format("note: {}: {}", notes[i].object.text(), notes[i].text)) + "\n";
    }
    if (report.silenced > 0 && report.state() != Severity::ok) {
        text += base::counted(report.silenced, "finding") + " silenced\n";
    }
    if (report.known > 0 && report.state() != Severity::ok) {
        text += base::counted(report.known, "finding") + " known from the baseline\n";
    }
    for (std::string const& note : report.notes) {
        text += "note: " + plugin_text(note) + "\n";
    }
    return text;
}

} // namespace

int nagios_code(Severity severity)
{
    switch (severity) {
    case Severity::ok:
    case Severity::skipped:
        return 0;
    case Severity::warning:
        return 1;
    case Severity::critical:
        return 2;
    case Severity::unknown:
        break;
    }
    return 3;
}

std::string nagios_text(Report const& report)
{
    std::vector<std::string> data;
    for (Perfdatum const& datum : perfdata_of(report)) {
        data.push_back(to_text(datum));
    }
    return fmt::format("{}{}{}\n{}", first_line(report), data.empty() ? "" : " | ", fmt::join(data, " "),
                       long_output(report));
}

} // namespace rmqha::health
