#include "logs/diagnosis.hpp"

#include "logs/downgrades.hpp"
#include "logs/lives.hpp"
#include "logs/merge.hpp"
#include "logs/nodes.hpp"
#include "logs/outputs.hpp"

#include <algorithm>
#include <list>
#include <map>
#include <set>

namespace rmqha::logs {

bool Diagnosis::incident() const
{
    return !causes.empty() || !errors.empty() || std::any_of(timeline.begin(), timeline.end(), [](Episode const& episode) {
        return traits_of(episode.kind).severity >= Severity::warning;
    });
}

bool Diagnosis::is_complete() const
{
    return not_read() == 0 && begun_late == 0 && gaps.empty();
}

std::size_t Diagnosis::not_read() const
{
    return static_cast<std::size_t>(
        std::count_if(logs.begin(), logs.end(), [](LogReport const& log) { return log.problem.has_value(); }));
}

Diagnosis diagnose(std::vector<LogInput> const& inputs, DiagnoseOptions const& options, LogReader::Patience patience)
{
    std::list<LogReader> readers; // stay where they are
    std::vector<EventSource> sources;
    Nodes nodes;
    for (auto const& input : inputs) {
        auto const log = readers.size();
        auto& reader = readers.emplace_back(input, patience, options.now);
        sources.push_back([&reader, &nodes, &input, log] {
            auto event = reader.next();
            if (event) {
                event->is_of_output = input.is_output;
                auto const within = event->node;
                auto const source = reader.name_of(within);
                event->node = nodes.number_of(log, within, input, source);
                if (event->kind == Kind::identity) {
                    nodes.learn(event->node, event->subject);
                    event->node = nodes.number_of(log, within, input, source);
                }
            }
            return event;
        });
    }
    Merge merge(std::move(sources));
    Outputs outputs;
    std::set<std::string> with_log;
    for (std::size_t log = 0; auto& reader : readers) { // each has read up to its first event
        if (auto const& input = inputs[log++]; !input.is_output && !input.node.empty()) {
            with_log.insert(input.node);
            if (auto const first = reader.reports().front().first; first || input.reaches_back) {
                outputs.add_log(nodes.number_of(log - 1, 0, input, {}), first.value_or(Time()));
            }
        }
    }
    Lives lives;
    Downgrades downgrades;
    Timeline timeline;
    Repeats repeats;
    auto const put = [&](Event const& event) {
        if ((!options.since || event.until >= *options.since) && (!options.until || event.time <= *options.until)) {
            timeline.add(event);
            repeats.add(event);
        }
    };
    while (auto const event = merge.next()) {
        if (!outputs.counts(*event)) {
            continue;
        }
        if (auto const death = event->kind == Kind::other_error ? std::nullopt : lives.see(*event)) {
            put(*death);
        }
        if (event->kind != Kind::no_default_user || lives.may_be_new(event->node)) { // it says so at each restart
            put(*event);
        }
        if (auto const downgrade = downgrades.see(*event)) {
            put(*downgrade);
        }
    }
    Diagnosis diagnosis;
    std::vector<std::size_t> numbers;
    for (std::size_t log = 0; auto& reader : readers) {
        bool const only_adds = inputs[log].is_output && with_log.contains(inputs[log].node);
        auto const reports = only_adds ? std::vector<LogReport>() : reader.reports();
        bool const told =
            std::ranges::any_of(reports, [](LogReport const& report) { return report.first.has_value(); });
        for (std::size_t node = 0; node < reports.size(); ++node) {
            if (reports[node].first || (!told && node == 0)) { // other programs' lines may stand beside
                numbers.push_back(nodes.number_of(log, node, inputs[log], reader.name_of(node)));
                diagnosis.logs.push_back(reports[node]);
            }
        }
        ++log;
    }
    std::optional<Time> last;
    for (auto const& log : diagnosis.logs) {
        last = std::max(last, log.last);
    }
    auto const now = std::min(options.now, options.until.value_or(options.now));
    for (auto event : last ? lives.end(*last, now) : std::vector<Event>()) {
        if (!options.current) { // a file may be a copy, made long ago
            event.until = std::min(event.until, *last);
        }
        put(event);
    }
    diagnosis.timeline = timeline.episodes();
    nodes.guess(diagnosis.timeline);
    diagnosis.nodes = nodes.names();
    for (std::size_t log = 0; log < numbers.size(); ++log) {
        auto& report = diagnosis.logs[log];
        report.node = diagnosis.nodes[numbers[log]];
        if (!report.problem && lives.logs_elsewhere(numbers[log])) {
            report.problem = LogProblem{.reason = "holds only the node's console output, not its log",
                                        .hint = "Use the log file that this output names after \"Logs:\"."};
        }
    }
    diagnosis.begun_late = options.since ? begun_after(diagnosis.logs, *options.since).size() : 0;
    diagnosis.gap = timeline.gap();
    for (auto& repeat : repeats.all()) {
        (repeat.kind == Kind::other_error ? diagnosis.errors : diagnosis.refusals).push_back(std::move(repeat));
    }
    diagnosis.causes = causes_of({diagnosis.timeline, diagnosis.nodes, diagnosis.logs, diagnosis.refusals});
    if (!options.current && std::ranges::any_of(diagnosis.causes, [](Cause const& one) { return one.code != "BOOT-UNFINISHED"; })) {
        // The file may have been copied during the boot that followed the incident.
        std::erase_if(diagnosis.causes, [](Cause const& one) { return one.code == "BOOT-UNFINISHED"; });
    }
    return diagnosis;
}

std::vector<LogReport> begun_after(std::vector<LogReport> const& logs, Time since)
{
    std::map<std::string, LogReport> earliest; // by node
    for (auto const& log : logs) {
        if (log.first) {
            auto& known = earliest.try_emplace(log.node, log).first->second;
            if (*log.first < *known.first) {
                known = log;
            }
        }
    }
    std::vector<LogReport> late;
    for (auto const& [node, log] : earliest) {
        if (*log.first > since && !log.reaches_back && (!log.from_start || log.container)) {
            late.push_back(log);
        }
    }
    return late;
}

} // namespace rmqha::logs
