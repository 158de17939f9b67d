#include "cmd/page/status.hpp"

#include "cmd/page/parts.hpp"

#include "base/units.hpp"
#include "health/node_scores.hpp"
#include "health/summary.hpp"
#include "output/table.hpp"
#include "output/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

namespace rmqha::cmd {
namespace {

using health::Finding;
using health::NodeState;
using health::Severity;
using output::Align;
using output::Cell;
using output::Style;

template <typename Maybe, typename Format>
std::string shown(Maybe const& value, Format format)
{
    return value ? format(*value) : std::string("-");
}

std::string nodes_table(Status const& status, PageOptions const& options)
{
    auto const& nodes = status.snapshot.nodes;
    // A message that came through says more than a login, and there is room for one of them.
    bool const probed = std::any_of(nodes.begin(), nodes.end(), [](auto const& node) { return node.end_to_end; });
    output::Table table({output::Table::nodes("NODE"),
                         {"STATE"},
                         {probed ? "PROBE" : "AMQP", Align::right},
                         {"MEMORY", Align::right},
                         {"DISK FREE", Align::right},
                         {"ALARMS"},
                         output::Table::shared("VERSION"),
                         {"UPTIME", Align::right}});
    for (health::Node const& node : nodes) {
        table.add({node.label(), state_cell(node), outcome_text(node.end_to_end ? node.end_to_end->asked : node.amqp),
                   memory_text(node), shown(node.disk_free, base::format_size), alarms_cell(node),
                   node.version.empty() ? "-" : node.version,
                   shown(node.uptime, [](base::milliseconds uptime) { return base::format_duration(uptime); })});
    }
    return table.render(options.layout);
}

/// The most urgent findings, as many as fit into `width` columns.
std::string worst_text(Status const& status, int width)
{
    constexpr std::size_t k_most = 3;
    std::vector<std::string> parts;
    for (auto const& entry : health::digest_of(status.findings, false)) {
        auto const& first = entry.first();
        auto const more = entry.objects.size() > 1 ? fmt::format(" (+{})", entry.objects.size() - 1) : "";
        auto const part = entry.is_folded ? fmt::format("{} {}", first.code, role_text(entry))
                                          : fmt::format("{} {}{}", first.code, health::short_name(first.object), more);
        width -= output::display_width(part) + (parts.empty() ? 0 : 2);
        if (first.severity != status.score.state || parts.size() == k_most || (width < 0 && !parts.empty())) {
            break;
        }
        parts.push_back(part);
    }
    return fmt::format("{}", fmt::join(parts, "; "));
}

std::string headline(Status const& status, PageOptions const& options)
{
    auto const& score = status.score;
    std::string name = status.snapshot.cluster_name.empty() ? status.context : status.snapshot.cluster_name;
    if (name.empty()) {
        name = "cluster";
    }
    std::string text =
        fmt::format("{}: {}  score {} of 100{}\n", output::escaped(name),
                    output::styled(std::string(to_string(score.state)), style_of(score.state), options.layout.color),
                    score.value, score.partial ? ", partial: some data is missing" : "");
    auto const counts =
        (status.silenced > 0 ? fmt::format("; {} silenced", base::counted(status.silenced, "finding")) : "") +
        (status.known > 0 ? fmt::format("; {} known", base::counted(status.known, "finding")) : "");
    std::string why;
    if (score.state <= Severity::unknown) {
        auto const& queues = status.snapshot.queues;
        why = fmt::format(
            "{} up, {}",
            base::counted(static_cast<std::size_t>(std::ranges::count_if(status.snapshot.nodes, &health::Node::up)),
                          "node"),
            queues ? base::counted(queues->size(), "queue") : "queues not checked");
        if (auto const work = health::work_text(status.snapshot); !work.empty()) {
            why += ", " + work;
        }
    } else {
        why = worst_text(status, options.layout.width - 2 - output::display_width(counts));
    }
    why += counts;
    text += "  " + wrapped(output::escaped(why), options.layout.width, 2) + "\n";
    if (score.state == Severity::unknown) {
        bool const has_hidden_queues = std::ranges::any_of(status.findings, health::is_about_hidden_queues);
        text += wrapped(fmt::format("  not checked: {}{}", fmt::join(health::unknown_in(status.findings), ", "),
                                    has_hidden_queues ? "; to check only your vhost, use --only-vhost" : ""),
                        options.layout.width, 2) +
                "\n";
    }
    if (auto const unchecked = health::unchecked_in(status.findings);
        !unchecked.empty() && score.state == Severity::ok) {
        auto const logs = std::ranges::find(status.findings, std::optional(codes::Fact::logs), &Finding::missing);
        text += escaped_and_wrapped(base::advice("  not checked: {}{}", fmt::join(unchecked, ", "),
                                                 logs == status.findings.end() ? "" : " (" + logs->remedy + ")"),
                                    options.layout.width, 2) +
                "\n";
    }
    return text;
}

std::string notes_list(Status const& status, PageOptions const& options)
{
    constexpr std::size_t k_indent = 10;
    constexpr std::size_t k_most_notes = 8;
    auto const notes = health::notes_of(status.snapshot);
    std::string text;
    for (std::size_t i = 0; i < std::min(notes.size(), k_most_notes); ++i) {
        text += fmt::format(
            "{:<{}}{}\n", "NOTE", k_indent,
            wrapped(output::escaped(notes[i].object.text() + ": " + notes[i].text), options.layout.width, k_indent));
    }
    if (notes.size() > k_most_notes) {
        text += fmt::format("… and {} more (--format json lists all)\n", notes.size() - k_most_notes);
    }
    return text;
}

/// What clients do, as far as it was asked for and told. A client counts only some seconds after it has connected: that
/// there are none is no news.
std::string clients_line(Status const& status)
{
    auto const& clients = status.snapshot.clients;
    if (!clients || !(clients->totals.connections > 0U) || !clients->totals.channels) {
        return "";
    }
    auto const& totals = clients->totals;
    auto text = fmt::format("clients: {}, {}", base::counted(*totals.connections, "connection"),
                            base::counted(*totals.channels, "channel"));
    auto const add = [&](base::Told<double> const& rate, char const* what) {
        if (rate >= 0.1) { // brokers round to that
            text += fmt::format(", {:.1f} {}/s", *rate, what);
        }
    };
    add(totals.opened, "new connections");
    add(totals.redelivered, "redelivered");
    add(totals.unroutable, "unroutable");
    return text + "\n";
}

std::string explanation(Status const& status, PageOptions const& options)
{
    auto const& score = status.score;
    std::string text = fmt::format("\nScore breakdown\n  {:>6.1f}  availability: weight {} of {} is up\n",
                                   score.availability, score.weight_up, score.weight_all);
    for (auto const& deduction : score.deductions) {
        std::string line = output::escaped(deduction.cause);
        if (deduction.code != deduction.cause) {
            line += ": " + deduction.code;
        }
        if (deduction.findings > 1) {
            line += fmt::format(" and {} more with the same cause", deduction.findings - 1);
        }
        text += fmt::format("  {:>6}  {}\n", -deduction.points, wrapped(line, options.layout.width, 10));
    }
    if (score.capped) {
        text += fmt::format("  {:>6}  highest score with a critical finding\n", health::k_most_with_critical);
    }
    text += fmt::format("  {:>6}  score, rounded down; at least {} is healthy\n", score.value, status.score_min);
    text += "\nSources\n";
    auto const scores = health::node_scores_of(status.snapshot);
    for (std::size_t i = 0; i < scores.size(); ++i) {
        health::Node const& node = status.snapshot.nodes[i];
        std::string const figures = node.figures_source.empty() ? "none" : node.figures_source;
        text += fmt::format("  {}: score {}; metrics: {}, peers: {}\n", output::escaped(node.label()), scores[i].score,
                            figures, node.view ? node.view->source : "none");
    }
    text += wrapped("  queues: " + output::escaped(status.snapshot.queues_source), options.layout.width, 4) + "\n";
    if (!status.snapshot.depths_source.empty()) {
        text += fmt::format("  messages and consumers: {}\n", output::escaped(status.snapshot.depths_source));
    }
    return text;
}

} // namespace

Cell state_cell(health::Node const& node)
{
    switch (node.state) {
    case NodeState::running:
        return node.is_unready() ? Cell("not ready", Style::bad) : Cell("running", Style::good);
    case NodeState::draining:
        return {"draining", Style::warning};
    case NodeState::unreachable:
        return {"no login", Style::warning};
    case NodeState::silent:
        return {"silent", Style::bad};
    case NodeState::down:
        break;
    }
    return {"down", Style::bad};
}

std::string outcome_text(health::Asked const& asked)
{
    using Outcome = health::Asked::Outcome;
    switch (asked.outcome) {
    case Outcome::answered:
        return base::format_duration(asked.took);
    case Outcome::denied:
        return "denied";
    case Outcome::refused:
        return "refused";
    case Outcome::silent:
        return "silent";
    case Outcome::timed_out:
        return "timeout";
    case Outcome::failed:
        return "failed";
    case Outcome::not_asked:
        break;
    }
    return "-";
}

std::string memory_text(health::Node const& node)
{
    auto const limit = node.first_memory_limit();
    if (!node.memory_used || !(limit > 0U)) {
        return node.memory_used ? base::format_size(*node.memory_used) : "-";
    }
    double const percent = 100.0 * static_cast<double>(*node.memory_used) / static_cast<double>(*limit);
    // An alarm forced with a tiny limit would take a column of its own.
    return percent < 1000 ? fmt::format("{:.0f} %", percent) : std::string(">999 %");
}

Cell alarms_cell(health::Node const& node)
{
    if (!node.up() || (!node.memory_alarm && !node.disk_alarm)) {
        return node.up() ? Cell("unknown", Style::warning) : Cell("-", Style::faint);
    }
    bool const memory = node.memory_alarm == true;
    bool const disk = node.disk_alarm == true;
    if (!memory && !disk) {
        return "none";
    }
    return {memory && disk ? "mem+disk" : memory ? "memory" : "disk", Style::bad};
}

std::string status_page(Status const& status, PageOptions const& options)
{
    auto const findings = findings_list(status, options);
    auto const notes = notes_list(status, options);
    std::string page = headline(status, options) + "\n" + nodes_table(status, options) + clients_line(status) +
                       queues_table(status, options) + findings + (findings.empty() && !notes.empty() ? "\n" : "") +
                       notes;
    if (options.explain) {
        page += explanation(status, options);
    }
    return page;
}

} // namespace rmqha::cmd
