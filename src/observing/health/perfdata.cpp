#include "health/perfdata.hpp"

#include "base/utf8.hpp"
#include "health/out_of_sight.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace rmqha::health {
namespace {

bool may_be_printed(base::Utf8Letter const& letter)
{
    auto const c = letter.code;
    bool const control = c < 0x20 || (c >= 0x7F && c < 0xA0);
    bool const turns_text =
        c == 0x61C || c == 0x200E || c == 0x200F || (c >= 0x2028 && c <= 0x202E) || (c >= 0x2066 && c <= 0x2069);
    return letter.valid && !control && !turns_text;
}

std::string ranges(config::Levels const& levels, bool critical)
{
    return critical ? (levels.critical ? std::to_string(*levels.critical) : std::string())
                    : std::to_string(levels.warning);
}

void add_percentage(std::vector<Perfdatum>& data, std::string label, std::optional<std::uint64_t> part,
                    std::optional<std::uint64_t> whole, config::Levels const& levels)
{
    if (part && whole > 0U) {
        double const value = 100.0 * static_cast<double>(*part) / static_cast<double>(*whole);
        data.push_back({std::move(label), value, "%", ranges(levels, false), ranges(levels, true), 0, std::nullopt});
    }
}

void add_nodes(std::vector<Perfdatum>& data, Report const& report, std::set<std::string> const& codes)
{
    auto const& nodes = report.snapshot->nodes;
    auto const& thresholds = report.rules.thresholds;
    if (codes.contains("NODE-DOWN")) {
        auto const up = std::count_if(nodes.begin(), nodes.end(), [](Node const& node) { return node.up(); });
        data.push_back({"nodes_up", static_cast<double>(up), {}, {}, {}, 0, static_cast<double>(nodes.size())});
    }
    for (Node const& node : nodes) {
        if (codes.contains("MEMORY-HIGH")) {
            add_percentage(data, node.label() + " memory", node.memory_used, node.memory_limit,
                           thresholds.memory_usage_max);
        }
        if (codes.contains("MEMORY-HIGH") && node.hard_memory_limit) {
            add_percentage(data, node.label() + " memory of hard limit", node.memory_used,
                           node.hard_memory_limit->bytes, thresholds.memory_usage_max);
        }
        if (codes.contains("DISK-LOW")) {
            add_percentage(data, node.label() + " disk", node.disk_limit, node.disk_free, thresholds.disk_usage_max);
        }
        if (codes.contains("FDS-HIGH")) {
            add_percentage(data, node.label() + " descriptors", node.fds_used, node.fds_total,
                           {report.rules.descriptors_max});
        }
    }
}

void add_queues(std::vector<Perfdatum>& data, Report const& report, std::set<std::string> const& codes)
{
    auto const& queues = *report.snapshot->queues;
    if (codes.contains("QUEUE-DOWN")) {
        auto const is_down = [](Finding const& finding) {
            return finding.code == "QUEUE-DOWN" && finding.severity == Severity::critical;
        };
        auto const down = std::ranges::count_if(report.findings, is_down) +
                          std::ranges::count_if(report.pending, is_down, &PendingProblem::finding);
        data.push_back({"queues", static_cast<double>(queues.size()), {}, {}, {}, 0, std::nullopt});
        data.push_back({"queues_down", static_cast<double>(down), {}, {}, "0", 0, std::nullopt});
    }
    if (codes.contains("QUEUE-BACKLOG")) {
        std::optional<double> total;
        std::optional<double> longest;
        for (Queue const& queue : queues) {
            if (queue.messages && queue.type != "stream") {
                auto const messages = static_cast<double>(*queue.messages);
                total = total.value_or(0) + messages;
                longest = std::max(longest.value_or(0), messages);
            }
        }
        if (queues.empty()) {
            total = longest = 0;
        } else if (!all_counted(*report.snapshot)) {
            total.reset();
            longest.reset();
        }
        auto const& levels = report.rules.thresholds.queue_backlog_max;
        data.push_back({"messages", total, {}, {}, {}, 0, std::nullopt});
        data.push_back({"longest_queue", longest, {}, ranges(levels, false), ranges(levels, true), 0, std::nullopt});
    }
}

} // namespace

std::string plugin_text(std::string_view text)
{
    std::string result;
    while (!text.empty()) {
        auto const letter = base::first_letter(text);
        if (letter.code == '|') {
            result += '/';
        } else if (may_be_printed(letter)) {
            result += text.substr(0, letter.length);
        } else {
            result += '?';
        }
        text.remove_prefix(letter.length);
    }
    return result;
}

std::string to_text(Perfdatum const& datum)
{
    auto const number = [](std::optional<double> value) {
        if (!value) {
            return std::string();
        }
        auto text = fmt::format("{:.3f}", *value);
        text.erase(text.find_last_not_of('0') + 1);
        text.erase(text.find_last_not_of('.') + 1);
        return text == "-0" ? "0" : text;
    };
    // No label may hold "=", and one with a quote or a blank is quoted, quotes doubled.
    std::string label;
    for (char const c : plugin_text(datum.label)) {
        label += c == '=' ? "_" : c == '\'' ? "''" : std::string(1, c);
    }
    if (label.find_first_of(" '\t;") != std::string::npos) {
        label = "'" + label + "'";
    }
    auto text =
        fmt::format("{}={}{};{};{};{};{}", label, datum.value ? number(datum.value) : "U",
                    datum.value ? datum.unit : "", datum.warning, datum.critical, number(datum.min), number(datum.max));
    text.erase(text.find_last_not_of(';') + 1);
    return text;
}

std::vector<Perfdatum> perfdata_of(Report const& report)
{
    auto const codes = codes_of(report.checks);
    std::vector<Perfdatum> data;
    if (report.score) {
        data.push_back({"score",
                        report.score->value,
                        {},
                        {},
                        fmt::format("{}:", report.rules.thresholds.cluster_health_min),
                        0,
                        100});
    }
    if (report.snapshot) {
        add_nodes(data, report, codes);
    }
    if (report.snapshot && report.snapshot->queues) {
        add_queues(data, report, codes);
    }
    if (report.took > base::Duration::zero()) {
        data.push_back({"time", std::chrono::duration<double>(report.took).count(), "s", {}, {}, 0, std::nullopt});
    }
    return data;
}

} // namespace rmqha::health
