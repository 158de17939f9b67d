#include "cmd/failover/detect_page.hpp"

#include "cmd/page/parts.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "output/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace rmqha::cmd {
namespace {

using health::Condition;
using health::Detected;
using health::PeerWord;
using output::Align;
using output::Cell;
using output::Style;

constexpr std::size_t k_detail_indent = 13;

Style style_of(Condition condition)
{
    return condition == Condition::running ? Style::good : failed(condition) ? Style::bad : Style::warning;
}

std::string words_of(Condition condition)
{
    std::string words(to_string(condition));
    std::ranges::replace(words, '_', ' ');
    return words;
}

std::string count_of(std::vector<PeerWord> const& peers, std::optional<bool> PeerWord::*what, bool value)
{
    auto const count = std::ranges::count_if(peers, [&](PeerWord const& peer) { return peer.*what == value; });
    return count == 0 ? std::string() : std::to_string(count);
}

/// RabbitMQ's word counts; Erlang connections where nobody has it.
std::string peers_text(std::vector<PeerWord> const& peers)
{
    std::vector<std::string> parts;
    auto const add = [&](std::string const& count, char const* what) {
        if (!count.empty()) {
            parts.push_back(count + what);
        }
    };
    add(count_of(peers, &PeerWord::running, true), " up");
    add(count_of(peers, &PeerWord::running, false), " down");
    if (parts.empty()) {
        add(count_of(peers, &PeerWord::connected, true), " linked");
        add(count_of(peers, &PeerWord::connected, false), " not");
    }
    return parts.empty() ? "-" : fmt::format("{}", fmt::join(parts, ", "));
}

/// Of what is remembered in milliseconds.
bool is_now(DetectReport const& report, std::chrono::system_clock::time_point time)
{
    return report.taken - time < std::chrono::milliseconds(1);
}

std::string since_text(DetectReport const& report, Detected const& one)
{
    auto const since = failover::since(one, report.sightings, report.taken);
    if (!since) {
        return "-";
    }
    return is_now(report, *since) ? "now" : base::format_duration(report.taken - *since);
}

std::string headline(DetectReport const& report, PageOptions const& options)
{
    auto const& nodes = report.detection.nodes;
    std::string name = report.cluster.empty() ? report.context : report.cluster;
    if (name.empty()) {
        name = "cluster";
    }
    std::map<Condition, std::size_t> counts;
    for (Detected const& one : nodes) {
        ++counts[one.condition];
    }
    std::vector<std::string> parts;
    for (auto const& [condition, count] : counts) {
        parts.push_back(output::styled(fmt::format("{} {}", count, words_of(condition)), style_of(condition),
                                       options.layout.color));
    }
    bool const well = all_run(report) && counts[Condition::running] == nodes.size();
    std::string const verdict =
        well ? output::styled(fmt::format("all {} nodes are running", nodes.size()), Style::good, options.layout.color)
             : fmt::format("{}", fmt::join(parts, ", "));
    std::string text = fmt::format("{}: {}\n", output::escaped(name), verdict);
    auto const& cut_off = report.detection.cut_off;
    if (cut_off.chance != health::CutOff::Chance::no) {
        auto const* const what = cut_off.chance == health::CutOff::Chance::likely
                                     ? "probably this host is cut off, not the nodes: "
                                     : "possibly this host is cut off, not the nodes: ";
        text += "  " + wrapped(output::escaped(what + cut_off.reason), options.layout.width, 2) + "\n";
    }
    return text;
}

std::string table_of(DetectReport const& report, PageOptions const& options)
{
    output::Table table({output::Table::nodes("NODE"),
                         {"STATE"},
                         {"SINCE", Align::right},
                         {"AMQP", Align::right},
                         {"HTTP", Align::right},
                         {"METRICS", Align::right},
                         {"PEERS REPORT"}});
    for (Detected const& one : report.detection.nodes) {
        table.add({one.node.label(), Cell(words_of(one.condition), style_of(one.condition)), since_text(report, one),
                   outcome_text(one.node.amqp), outcome_text(one.node.management), outcome_text(one.node.metrics),
                   peers_text(one.peers)});
    }
    return table.render(options.layout);
}

/// A word in its colour, and behind it what there is to say, wrapped.
std::string entry(std::string const& word, Style style, std::string const& text, base::Advice const& remedy,
                  PageOptions const& options)
{
    return "\n" +
           entry_lines({.label = word, .style = style, .text = text, .remedy = remedy, .indent = k_detail_indent},
                       options.layout);
}

std::string upper(std::string text)
{
    std::ranges::transform(text, text.begin(), [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
    return text;
}

std::string what_is_wrong(DetectReport const& report, Detected const& one)
{
    std::string text = one.node.label();
    auto const since = failover::since(one, report.sightings, report.taken);
    auto const found = report.sightings.nodes.find(failover::key_of(one.node));
    bool const known = since && found != report.sightings.nodes.end();
    // Of what was seen so the first time nobody knows since when.
    if (known && (found->second.otherwise || !is_now(report, *since))) {
        text += " at every check since " + base::format_time(*since);
        if (found->second.otherwise) {
            text += fmt::format(" (was {} at {})", words_of(found->second.before),
                                base::format_time(*found->second.otherwise));
        }
    }
    return text + ": " + one.why;
}

std::string evidence_of(Detected const& one, PageOptions const& options)
{
    std::string text = "\n" + output::escaped(one.node.label()) + "\n";
    auto const add = [&](std::string const& line) {
        text += wrapped("  " + output::escaped(line), options.layout.width, 4) + "\n";
    };
    auto const way = [&](char const* name, health::Asked const& asked) {
        add(asked.answered() ? fmt::format("{}: answered in {}", name, base::format_duration(asked.took))
                             : fmt::format("{}: {} after {}", name, asked.reason.empty() ? "not asked" : asked.reason,
                                           base::format_duration(asked.took)));
    };
    if (!one.node.address.empty()) {
        way("AMQP", one.node.amqp);
        way("management API", one.node.management);
        way("metrics", one.node.metrics);
    }
    for (PeerWord const& peer : one.peers) {
        std::vector<std::string> says;
        if (peer.running) {
            says.emplace_back(*peer.running ? "running" : "not running");
        }
        if (peer.connected) {
            says.emplace_back(*peer.connected ? "Erlang connection up" : "no Erlang connection");
        }
        add(fmt::format("{} reports: {}", peer.node, fmt::join(says, ", ")));
    }
    return text;
}

} // namespace

bool any_failed(DetectReport const& report)
{
    return std::ranges::any_of(report.detection.nodes, [](Detected const& one) { return failed(one.condition); });
}

bool all_run(DetectReport const& report)
{
    return report.detection.unknown.empty() && !any_failed(report);
}

std::string detect_page(DetectReport const& report, PageOptions const& options)
{
    std::string page = headline(report, options) + "\n" + table_of(report, options);
    for (Detected const& one : report.detection.nodes) {
        if (one.condition != Condition::running) {
            page += entry(upper(words_of(one.condition)), style_of(one.condition), what_is_wrong(report, one),
                          one.remedy, options);
        }
    }
    if (!report.detection.minority.empty()) {
        page += entry("NO MAJORITY", Style::bad, report.detection.minority, report.detection.minority_remedy, options);
    }
    for (health::Gap const& gap : report.detection.unknown) {
        page += entry("UNKNOWN", Style::warning, fmt::format("{} {}: {}", gap.code, gap.object.text(), gap.reason),
                      gap.remedy, options);
    }
    if (options.explain) {
        for (Detected const& one : report.detection.nodes) {
            page += evidence_of(one, options);
        }
    }
    return page;
}

} // namespace rmqha::cmd
