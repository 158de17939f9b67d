#include "base/advice.hpp"
#include "logs/cause_rules.hpp"
#include "logs/words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

// What takes nodes away.
namespace rmqha::logs {

using namespace std::chrono_literals;

namespace {

/// Where to look for the reason why the node's process ended.
base::Advice exit_reason_hint(Case const& the_case, std::string const& node)
{
    if (auto const* const container = the_case.container_of(node)) {
        return container->out_of_memory
                   ? base::advice("raise the memory limit of its container, or lower vm_memory_high_watermark; to see "
                                  "the limit: {}",
                                  container->status_command)
                   : base::advice("check the last exit code and the events of its container: {}",
                                  container->status_command);
    }
    return fmt::format("on the host of {}, check: journalctl -k | grep -i -E 'oom|killed'; the log of its service or "
                       "container; erl_crash.dump in the log directory; last -x for a restart of the host",
                       node);
}

} // namespace

Causes node_died(Case const& the_case)
{
    auto const all = the_case.of({Kind::died});
    std::map<std::string, std::vector<Episode const*>> deaths;
    std::map<std::string, std::set<std::string>> reasons;
    for (auto const* const death : all) {
        deaths[the_case.facts.node_of(*death)].push_back(death);
    }
    for (auto const* const killed : the_case.of({Kind::killed})) {
        auto const& node = the_case.facts.node_of(*killed);
        reasons[node].insert(killed->detail);
        bool const back = std::any_of(all.begin(), all.end(), [&](Episode const* death) {
            return death->node == killed->node && killed->first >= death->first - 5s &&
                   killed->first <= death->last + 5s;
        });
        if (!back) {
            deaths[node].push_back(killed);
        }
    }
    auto const alarms = the_case.of({Kind::memory_alarm});
    Causes causes;
    for (auto const& [node, episodes] : deaths) {
        auto cause = cause_of(the_case, "NODE-DIED", Certainty::certain, episodes);
        cause.evidence.clear();
        std::uint64_t times = 0;
        for (auto const* const death : episodes) {
            times += death->times;
            if (death->kind == Kind::killed) {
                add_evidence(cause, evidence_of(the_case, *death));
            } else if (cause.evidence.size() < k_most_evidence) {
                cause.evidence.push_back(fmt::format("{} {}: last message; logging resumed {} later",
                                                     moment_text(death->first), node,
                                                     span_text(death->first, death->last)));
            }
        }
        auto const& why = reasons[node];
        cause.summary = fmt::format("the server process of {} {}, {}", node,
                                    why.empty() ? std::string("ended unexpectedly")
                                                : fmt::format("was killed ({})", fmt::join(why, ", ")),
                                    times_text(times));
        for (auto const& loss : the_case.losses) {
            if (loss.node == node && loss.fate == Fate::died) {
                add_evidence(cause, loss_text(loss));
            }
        }
        bool const alarmed = std::any_of(alarms.begin(), alarms.end(), [&](Episode const* alarm) {
            return alarm->subject == node && alarm->first <= cause.last && alarm->last >= cause.first - 15min;
        });
        auto const* const container = the_case.container_of(node);
        if (container != nullptr && container->out_of_memory) {
            add_evidence(cause, "its container last exited because it ran out of memory (OOMKilled)");
        }
        cause.remedy =
            exit_reason_hint(the_case, node) + (alarmed ? ". Check memory first: it had a memory alarm" : "");
        if (container != nullptr && (container->out_of_memory || !alarmed)) {
            cause.remedy += ". If its memory watermark is above the container's limit, it is killed without an alarm: "
                            "set vm_memory_high_watermark.absolute to 60 % of that limit";
        }
        causes.push_back(std::move(cause));
    }
    return causes;
}

Causes node_silent(Case const& the_case)
{
    Causes causes;
    for (auto const* const loss : the_case.lost(Fate::silent)) {
        Cause cause{.code = "NODE-SILENT", .certainty = Certainty::probable, .first = loss->first, .last = loss->last};
        cause.nodes = {loss->node};
        cause.summary =
            fmt::format("{} stopped logging when the other nodes lost contact with it: it died or is hung", loss->node);
        cause.evidence = {loss_text(*loss)};
        for (auto const& log : the_case.facts.logs) {
            if (log.node == loss->node && log.last) {
                add_evidence(cause,
                             fmt::format("{} {}: last message in {}", moment_text(*log.last), log.node, log.path));
            }
        }
        auto const* const container = the_case.container_of(loss->node);
        cause.remedy = base::advice("check whether it is running and, if not, why ({}); then: {}",
                                    container != nullptr ? container->status_command
                                                         : "the status of its service or container; journalctl -k, "
                                                           "\"Killed process\"",
                                    base::command("rmqha failover recover {}", loss->node));
        causes.push_back(std::move(cause));
    }
    return causes;
}

/// Its container's log begins with a start after the loss: the log that would explain it went with the old container.
void note_replacement(Cause& cause, std::vector<LogReport> const& logs)
{
    auto const log = std::ranges::find(logs, cause.nodes.front(), &LogReport::node);
    if (log != logs.end() && log->container && log->from_start && log->first > cause.first) {
        cause.code = "CONTAINER-REPLACED";
        cause.certainty = Certainty::probable;
        cause.summary = fmt::format("{} has a new pod or container since {}", log->node, moment_text(*log->first));
        cause.remedy = "nothing, if it was restarted or updated on purpose; else see why it was replaced: " +
                       log->container->status_command;
    }
}

Causes node_lost(Case const& the_case)
{
    Causes causes;
    auto const parted = [&](Loss const& loss) {
        return std::any_of(the_case.separations.begin(), the_case.separations.end(), [&](Separation const& separation) {
            return std::any_of(separation.pairs.begin(), separation.pairs.end(),
                               [&](auto const& pair) { return pair.first == loss.node || pair.second == loss.node; }) &&
                   loss.first >= separation.first - 30min && loss.first <= separation.last + 15min;
        });
    };
    std::map<std::string, std::vector<Loss const*>> nodes;
    for (auto const* const loss : the_case.lost(Fate::unknown)) {
        if (!parted(*loss)) {
            nodes[loss->node].push_back(loss);
        }
    }
    for (auto const& [node, losses] : nodes) {
        Cause cause{.code = "NODE-LOST",
                    .certainty = Certainty::possible,
                    .first = losses.front()->first,
                    .last = losses.back()->last};
        cause.nodes = {node};
        bool connection = false;
        bool ticked = false;
        for (auto const* const loss : losses) {
            add_evidence(cause, loss_text(*loss));
            connection = connection || loss->connection;
            ticked = ticked || loss->reasons.contains("net_tick_timeout");
        }
        auto const& logs = the_case.facts.logs;
        bool const has_log = std::ranges::any_of(
            logs, [&node = node](LogReport const& log) { return log.node == node && !log.problem; });
        cause.summary =
            fmt::format("{} was lost, {}: {}", node, times_text(losses.size()),
                        !connection ? "RabbitMQ stopped, but Erlang kept running (stop_app, or the application crashed)"
                        : ticked    ? "it stopped responding: its host or the network failed or hung"
                                    : "its process ended, or the connection was cut");
        cause.remedy = has_log ? fmt::format("its log does not explain it; check its host and the network at {}",
                                             moment_text(losses.front()->first))
                               : fmt::format("to find out which, run this again with the log of {} as well", node);
        if (!ticked) {
            note_replacement(cause, logs);
        }
        causes.push_back(std::move(cause));
    }
    return causes;
}

Causes node_stopped(Case const& the_case)
{
    std::map<std::string, std::vector<Loss const*>> nodes;
    for (auto const* const loss : the_case.lost(Fate::stopped)) {
        nodes[loss->node].push_back(loss);
    }
    Causes causes;
    for (auto const& [node, losses] : nodes) {
        Cause cause{.code = "NODE-STOPPED",
                    .certainty = Certainty::certain,
                    .first = losses.front()->first,
                    .last = losses.back()->last};
        cause.nodes = {node};
        cause.summary = fmt::format("{} was shut down cleanly, {}: manually, by an upgrade, or by its service manager",
                                    node, times_text(losses.size()));
        for (auto const* const loss : losses) {
            add_evidence(cause, loss_text(*loss));
        }
        cause.remedy = "no action if this was planned; next time, check first: " +
                       base::command("rmqha failover can-stop {}", node);
        causes.push_back(std::move(cause));
    }
    return causes;
}

Causes link_saturated(Case const& the_case)
{
    auto const episodes = the_case.of({Kind::link_busy});
    if (episodes.empty()) {
        return {};
    }
    auto cause = cause_of(the_case, "LINK-SATURATED", Certainty::possible, episodes);
    cause.summary = "connections between nodes were overloaded: large messages, many replicas, or a slow network; this "
                    "delays the heartbeats between nodes";
    cause.remedy = "set a larger buffer, RABBITMQ_DISTRIBUTION_BUFFER_SIZE=192000 (KiB), in rabbitmq-env.conf; keep "
                   "payloads of several MB outside the broker";
    return {cause};
}

} // namespace rmqha::logs
