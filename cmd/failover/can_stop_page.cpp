#include "cmd/failover/can_stop_page.hpp"

#include "cmd/page/parts.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "output/text.hpp"
#include "safety/harms.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace rmqha::cmd {
namespace {

using safety::Objection;
using safety::StopAnswer;
using safety::Stopping;
using safety::Verdict;
using health::Severity;
using output::Align;
using output::Cell;
using output::Style;

constexpr std::size_t k_text_column = 10;

Style verdict_style(Verdict verdict)
{
    return verdict == Verdict::yes ? Style::good : verdict == Verdict::no ? Style::bad : Style::warning;
}

bool is_gone(Stopping const& node)
{
    return node.state == health::NodeState::down || node.state == health::NodeState::silent;
}

template <typename Number>
std::string count_text(std::optional<Number> const& count)
{
    return count ? base::format_count(*count) : std::string("-");
}

Cell state_cell_of(Stopping const& node)
{
    health::Node shown;
    shown.state = node.state;
    shown.readiness = node.readiness;
    return state_cell(shown);
}

std::string cluster_name(CanStopReport const& report)
{
    std::string const& name = report.cluster.empty() ? report.context : report.cluster;
    return output::escaped(name.empty() ? "cluster" : name);
}

std::string headline(CanStopReport const& report, output::Layout layout)
{
    auto const verdict = verdict_of(report);
    std::string text;
    if (report.each) {
        auto const may = std::ranges::count(report.answers, Verdict::yes, &StopAnswer::verdict);
        text = output::styled(fmt::format("{} of {} nodes can be stopped, one at a time", may, report.answers.size()),
                              verdict_style(verdict), layout.color);
    } else {
        auto const& nodes = report.answers.front().nodes;
        std::vector<std::string> names;
        for (Stopping const& node : nodes) {
            names.push_back(output::escaped(node.name));
        }
        std::string const who = fmt::format("{}", fmt::join(names, " and "));
        std::string const together = nodes.size() > 1 ? " together" : "";
        bool const loses = !safety::losses_among(report.answers.front().objections).empty();
        text = verdict == Verdict::yes  ? fmt::format("{} can be stopped{}{}", who, together,
                                                      loses ? ", but that can lose messages" : "")
               : verdict == Verdict::no ? fmt::format("{} must not be stopped{} now", who, together)
                                        : fmt::format("not known whether {} can be stopped{}", who, together);
        text = output::styled(text, loses && verdict == Verdict::yes ? Style::warning : verdict_style(verdict),
                              layout.color);
    }
    return fmt::format("{}: {}\n\n", cluster_name(report), text);
}

/// What the stop does in any case.
std::string nodes_table(StopAnswer const& answer, output::Layout layout)
{
    output::Table table({output::Table::nodes("NODE"),
                         {"STATE"},
                         {"CONNECTIONS", Align::right},
                         {"LEADS", Align::right},
                         {"EXCLUSIVE QUEUES", Align::right}});
    for (Stopping const& node : answer.nodes) {
        table.add({node.name, state_cell_of(node), count_text(node.connections), count_text(node.leaders),
                   count_text(node.exclusive)});
    }
    return table.render(layout);
}

/// Objections of one kind: they follow each other.
using Group = std::vector<Objection const*>;

std::vector<Group> groups_of(std::vector<Objection> const& objections)
{
    std::vector<Group> groups;
    for (Objection const& objection : objections) {
        bool const same = !groups.empty() && groups.back().front()->code == objection.code &&
                          groups.back().front()->severity == objection.severity;
        if (!same) {
            groups.emplace_back();
        }
        groups.back().push_back(&objection);
    }
    return groups;
}

std::string group_text(Group const& group, std::size_t limit, output::Layout layout)
{
    auto const& first = *group.front();
    std::string const severity(to_string(first.severity));
    auto const line = [&](std::string const& text) {
        return wrapped(output::escaped(text), layout.width, k_text_column) + "\n";
    };
    std::string text = "\n" + output::styled(severity, style_of(first.severity), layout.color) +
                       std::string(k_text_column - severity.size(), ' ');
    if (group.size() == 1) {
        text += line(fmt::format("{} {}: {}", first.code, first.object, first.reason));
    } else {
        text += line(fmt::format("{}: {}", first.code,
                                 first.severity == Severity::skipped ? "not checked"
                                                                     : safety::summary_of(first.code, group.size())));
        for (std::size_t i = 0; i < std::min(limit, group.size()); ++i) {
            text += std::string(k_text_column, ' ') + line(group[i]->object + ": " + group[i]->reason);
        }
        if (group.size() > limit) {
            text += std::string(k_text_column, ' ') + fmt::format("… and {} more (--limit, or --format json for all)\n",
                                                             base::format_count(group.size() - limit));
        }
    }
    return text + next_step_lines(first.remedy, layout.width, k_text_column);
}

std::string next_step(StopAnswer const& answer, base::Reach const& reach, output::Layout layout)
{
    std::vector<base::Advice> drains;
    for (Stopping const& node : answer.nodes) {
        if (node.state == health::NodeState::running) {
            drains.push_back(base::command("rmqha cluster drain {}", node.name).reaching(reach));
        }
    }
    if (answer.verdict != Verdict::yes || drains.empty()) {
        return {};
    }
    return "\n" + next_step_lines(base::advice("{}, to move clients and leaders to other nodes; then stop {}",
                                               base::joined(drains, " && "), answer.nodes.size() > 1 ? "them" : "it"),
                                  layout.width);
}

std::string because_of(StopAnswer const& answer)
{
    if (answer.verdict == Verdict::yes && std::ranges::all_of(answer.nodes, is_gone)) {
        return "already down";
    }
    std::vector<std::string> parts;
    for (Group const& group : groups_of(answer.objections)) {
        constexpr std::size_t k_most = 2;
        bool const tells = answer.verdict == Verdict::yes ? group.front()->severity == Severity::warning
                                                          : group.front()->severity >= Severity::unknown;
        // Besides a no, only what says no; besides "unknown", what is not known.
        bool const weighs = answer.verdict != Verdict::no || group.front()->severity == Severity::critical;
        if (tells && weighs && parts.size() < k_most) {
            parts.push_back(safety::summary_of(group.front()->code, group.size()));
        }
    }
    return parts.empty() ? "-" : fmt::format("{}", fmt::join(parts, "; "));
}

std::string each_table(CanStopReport const& report, output::Layout layout)
{
    output::Table table({output::Table::nodes("NODE"),
                         {"STATE"},
                         {"CAN STOP"},
                         {"CONNECTIONS", Align::right},
                         {"LEADS", Align::right},
                         {.heading = "REASON", .wraps = true}});
    for (StopAnswer const& answer : report.answers) {
        auto const& node = answer.nodes.front();
        table.add({node.name, state_cell_of(node),
                   Cell(std::string(to_string(answer.verdict)), verdict_style(answer.verdict)),
                   count_text(node.connections), count_text(node.leaders), because_of(answer)});
    }
    return table.render(layout);
}

/// What is about no queue, told once though it goes for several nodes.
std::vector<Objection> about_the_cluster(CanStopReport const& report)
{
    std::vector<Objection> shared;
    std::set<std::tuple<std::string, std::string, std::string>> told;
    for (StopAnswer const& answer : report.answers) {
        for (Objection const& objection : answer.objections) {
            if (objection.queue.empty() && told.emplace(objection.code, objection.object, objection.reason).second) {
                shared.push_back(objection);
            }
        }
    }
    std::ranges::stable_sort(shared, [](Objection const& a, Objection const& b) {
        return std::tuple(b.severity, std::string_view(a.code)) < std::tuple(a.severity, std::string_view(b.code));
    });
    return shared;
}

std::string survival_line(safety::Survival const& survival, output::Layout layout)
{
    std::string const lead = "survives the loss of any one node: ";
    auto const verdict =
        survival.verdict == Verdict::unknown ? std::string("not known") : std::string(to_string(survival.verdict));
    auto line = wrapped(lead + verdict + ", because " + output::escaped(survival.because), layout.width, 2);
    if (line.compare(lead.size(), verdict.size(), verdict) == 0) { // and not on two lines of a narrow terminal
        line.replace(lead.size(), verdict.size(),
                     output::styled(verdict, verdict_style(survival.verdict), layout.color));
    }
    return "\n" + line + "\n";
}

bool any_queue(CanStopReport const& report)
{
    return std::ranges::any_of(report.answers, [](StopAnswer const& answer) {
        return std::ranges::any_of(answer.objections, [](Objection const& one) { return !one.queue.empty(); });
    });
}

} // namespace

Verdict verdict_of(CanStopReport const& report)
{
    auto const any = [&](Verdict verdict) {
        return std::ranges::count(report.answers, verdict, &StopAnswer::verdict) > 0;
    };
    return any(Verdict::no) ? Verdict::no : any(Verdict::unknown) ? Verdict::unknown : Verdict::yes;
}

std::string can_stop_page(CanStopReport const& report, output::Layout layout)
{
    std::string page = headline(report, layout);
    std::vector<Objection> const shared = report.each ? about_the_cluster(report) : report.answers.front().objections;
    page += report.each ? each_table(report, layout) : nodes_table(report.answers.front(), layout);
    for (Group const& group : groups_of(shared)) {
        page += group_text(group, report.limit, layout);
    }
    if (!report.each) {
        page += next_step(report.answers.front(), report.reach, layout);
    } else if (any_queue(report)) {
        page += base::advice("\nrun \"{}\" to list the queues\n", base::command("rmqha failover can-stop NODE"))
                    .reaching(report.reach)
                    .text();
    }
    return page + survival_line(report.survival, layout);
}

} // namespace rmqha::cmd
