#include "base/advice.hpp"
#include "incident/present.hpp"
#include "logs/cause_rules.hpp"
#include "logs/words.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::incident {
namespace {

using logs::Cause;
using logs::Certainty;
using runner::ProcessState;

Cause node_down(Present const& now, logs::Time time)
{
    auto const supervision = now.status.supervision.value_or(runner::Supervision{});
    auto const process = now.status.process;
    bool const is_restarted = supervision.backing_off || (supervision.starting && supervision.restarts > 0);
    Cause cause{.code = "NODE-DOWN", .first = time, .last = time, .nodes = {now.node}};
    cause.summary = process == ProcessState::paused ? "the process of " + now.node + " is paused"
                    : is_restarted ? fmt::format("{} has exited, and {} restarts it", now.node, supervision.supervisor)
                    : process == ProcessState::stopped ? now.node + " is not running"
                    : supervision.starting
                        ? now.node + " has not finished starting"
                        : now.node + " has a process, but RabbitMQ is stopped in it, or still starting";
    if (now.status.supervision) {
        cause.evidence.push_back(to_text(supervision));
    }
    if (auto const words = logs::first_words(now.last_words, 400); !words.empty()) {
        cause.evidence.push_back("its last output: " + words);
    }
    cause.remedy = base::command("rmqha failover recover {}", now.node);
    return cause;
}

void add_alarm(std::vector<Cause>& causes, Cause alarm, std::string const& resource)
{
    if (std::ranges::count(causes, alarm.code, &Cause::code) == 0) {
        alarm.summary = fmt::format("{} has a {} alarm, which blocks all publishers", alarm.nodes.front(), resource);
        alarm.evidence = {"the node reports it now; it began before the time that was read"};
        alarm.remedy = "see what takes the space, and how to free it: " + base::command("rmqha monitor usage");
        causes.push_back(std::move(alarm));
    }
}

/// The peers that it waits for are not down.
void blame_network(std::vector<Cause>& causes, Present const& one, logs::Time now)
{
    std::erase_if(causes,
                  [&](Cause const& cause) { return cause.code == "PEERS-MISSING" && cause.nodes.front() == one.node; });
    auto const& first = one.blockages.front();
    auto remedy = remedy_of(first).text();
    remedy.front() = static_cast<char>(std::tolower(static_cast<unsigned char>(remedy.front())));
    causes.insert(causes.begin(), {.code = "PEER-UNREACHABLE",
                                   .first = now,
                                   .last = now,
                                   .nodes = {one.node},
                                   .summary = fmt::format("{} {}", one.node, reason_of(first)),
                                   .evidence = {"the node has tried it just now"},
                                   .remedy = remedy});
}

void check_cookies(Cause& cause, std::vector<Present> const& nodes)
{
    // How many nodes have the cookie of this one; 0 if that is not known.
    auto const sharers = [&](std::string const& name) {
        auto const node = std::ranges::find(nodes, name, &Present::node);
        return node == nodes.end() || node->cookie.empty() ? 0
                                                           : std::ranges::count(nodes, node->cookie, &Present::cookie);
    };
    auto const odd = std::ranges::min(cause.nodes, {}, sharers);
    auto const most = sharers(std::ranges::max(cause.nodes, {}, sharers));
    if (sharers(odd) == 0) {
        return;
    }
    if (sharers(odd) < most) {
        cause.certainty = Certainty::certain;
        if (sharers(cause.nodes.back()) == most) {
            logs::blame_cookie_on(cause, odd);
        }
    } else if (2 * most > std::ssize(nodes)) {
        cause.certainty = Certainty::probable;
        cause.evidence.emplace_back("their cookie files are the same now");
        cause.remedy = "no action if that was corrected. A node that has run since before then needs a restart";
    }
}

void check_death(Cause& cause, Present const& now, logs::Time time)
{
    constexpr auto k_clock_difference = std::chrono::minutes(1);
    if (auto const& uptime = now.status.uptime; uptime && time - *uptime + k_clock_difference < cause.first) {
        cause.certainty = Certainty::possible;
        cause.evidence.push_back("but its present process has run since " + logs::moment_text(time - *uptime));
    }
}

} // namespace

void add_present(logs::Diagnosis& diagnosis, std::vector<Present> const& nodes, logs::Time now)
{
    auto& causes = diagnosis.causes;
    std::set<std::string> odd_cookies;
    for (auto& cause : causes) {
        auto const node =
            cause.nodes.size() == 1 ? std::ranges::find(nodes, cause.nodes.front(), &Present::node) : nodes.end();
        if (cause.code == "COOKIE-MISMATCH") {
            check_cookies(cause, nodes);
            cause.code = odd_cookies.insert(cause.nodes.back()).second ? cause.code : "";
        } else if (cause.code == "NODE-DIED" && node != nodes.end()) {
            check_death(cause, *node, now);
        } else if (cause.code == "BOOT-FAILED" && node != nodes.end() && node->serves) {
            cause.remedy = "no action: it is running again";
        }
    }
    std::erase_if(causes, [](Cause const& cause) { return cause.code.empty(); });
    for (auto const& one : nodes) {
        if (!one.blockages.empty()) {
            blame_network(causes, one, now);
        }
        if (one.has_memory_alarm) {
            add_alarm(causes, {.code = "MEMORY-ALARM", .first = now, .last = now, .nodes = {one.node}}, "memory");
        }
        if (one.has_disk_alarm) {
            add_alarm(causes, {.code = "DISK-ALARM", .first = now, .last = now, .nodes = {one.node}}, "disk");
        }
        if (auto const readiness = one.status.supervision.value_or(runner::Supervision{}).readiness;
            one.serves && readiness && !readiness->is_ready && readiness->is_enforced) {
            causes.push_back({.code = "NODE-NOT-READY",
                              .first = now,
                              .last = now,
                              .nodes = {one.node},
                              .summary = fmt::format("{} runs, but {}", one.node, readiness->reason),
                              .remedy = "find out why: " + readiness->status_command});
        }
        bool const has_log =
            std::ranges::any_of(diagnosis.logs, [&](auto const& log) { return log.node == one.node && !log.problem; });
        if (!one.gap.empty()) {
            diagnosis.gaps.push_back(one.gap);
        } else if (!one.serves && one.status.process == ProcessState::stopped && !one.status.supervision && !has_log) {
            diagnosis.gaps.push_back(one.node + ": its host has no process, service or log of it");
        } else if (!one.serves) { // after what may have led to it
            auto const last = std::find_if(causes.rbegin(), causes.rend(), [&](Cause const& cause) {
                return cause.code == "NODE-DOWN" || cause.nodes == std::vector{one.node};
            });
            causes.insert(last.base(), node_down(one, now));
        }
    }
}

} // namespace rmqha::incident
