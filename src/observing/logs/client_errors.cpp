#include "logs/client_errors.hpp"

#include "base/units.hpp"
#include "logs/refusals.hpp"
#include "logs/words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <span>

namespace rmqha::logs {
namespace {

using namespace std::chrono_literals;

/// By vhost and kind.
using Groups = std::map<std::pair<std::string, Kind>, Repeats>;

/// Empty for an event that is not about a client.
std::string error_text(Event const& event)
{
    switch (event.kind) {
    case Kind::client_refused:
    case Kind::login_refused:
        return event.detail;
    case Kind::negotiation_refused:
        return "negotiated " + event.detail;
    case Kind::heartbeat_missed:
        return "missed heartbeats from client";
    case Kind::send_timeout:
        return "a client was dropped because it did not read from its socket";
    case Kind::client_vanished:
        return "client unexpectedly closed TCP connection";
    case Kind::consumer_timeout:
        return fmt::format("a consumer of {} timed out after {}", event.subject, event.detail);
    default:
        return {};
    }
}

void add(Event event, Groups& groups)
{
    constexpr std::size_t k_most_groups = 500;
    event.detail = error_text(event);
    if (event.detail.empty()) {
        return;
    }
    if (event.vhost.empty()) {
        event.vhost = event.kind == Kind::consumer_timeout ? between(event.subject, "\" in vhost \"", "\"")
                                                           : between(event.detail, "vhost '", "'");
    }
    if (event.host.empty() && event.kind != Kind::login_refused && event.kind != Kind::consumer_timeout) {
        event.host = event.subject;
    }
    auto& group = groups[{groups.size() < k_most_groups ? event.vhost : "", event.kind}];
    event.kind = Kind::client_refused; // one that Repeats keeps
    group.add(event);
}

bool goes_on(Repeat const& repeat, Time now)
{
    constexpr std::uint64_t k_least_times = 5;
    constexpr auto k_least_span = 8s;
    constexpr auto k_log_delay = 15s; // a node writes its log every 5 s, and its clock may differ
    auto const span = repeat.last - repeat.first;
    return repeat.times >= k_least_times && span >= k_least_span &&
           now - repeat.last <= k_log_delay + 2 * span / static_cast<std::int64_t>(repeat.times - 1);
}

/// Errors about queues with generated names differ in nothing else.
std::vector<Repeat> merge_names(std::vector<Repeat> const& repeats)
{
    constexpr std::size_t k_most_apart = 3;
    std::map<std::string, std::vector<Repeat>> alike;
    for (auto const& repeat : repeats) {
        alike[without_names(repeat.text)].push_back(repeat);
    }
    std::vector<Repeat> merged;
    for (auto const& [shape, group] : alike) {
        if (group.size() <= k_most_apart) {
            merged.insert(merged.end(), group.begin(), group.end());
            continue;
        }
        auto& sum = merged.emplace_back(group.front());
        for (auto const& more : std::span(group).subspan(1)) {
            add_to(sum, more);
        }
    }
    return merged;
}

ClientError error_of(Repeat repeat, std::string const& vhost, Kind kind, Time now)
{
    repeat.kind = kind;
    ClientError error{.repeat = repeat, .vhost = vhost, .goes_on = goes_on(repeat, now)};
    error.queue = kind == Kind::consumer_timeout ? between(repeat.text, "queue \"", "\" in vhost")
                                                 : between(repeat.text, "queue '", "' in vhost");
    if (kind == Kind::client_refused) {
        error.remedy = remedy_for_refusal(repeat.text);
        error.may_be_intended = may_be_intended(repeat.text);
    } else if (kind == Kind::login_refused) {
        error.remedy = "check which client still uses an old password, and whether its user exists";
    } else if (kind == Kind::negotiation_refused) {
        error.remedy = "change this setting in these clients, or upgrade their library";
    } else if (kind == Kind::send_timeout) {
        error.remedy = k_limit_the_prefetch;
    } else if (kind == Kind::consumer_timeout) {
        error.remedy =
            "acknowledge each message as soon as it is processed, and lower the prefetch, or raise consumer_timeout";
    } else {
        error.may_be_intended = true; // clients that are stopped, or are at a long job
    }
    return error;
}

} // namespace

std::string text_of(ClientError const& error, Time now)
{
    auto const& repeat = error.repeat;
    auto const seconds = std::max(std::chrono::ceil<std::chrono::seconds>(now - repeat.last), 1s);
    auto const ago = seconds < 1min ? fmt::format("{}s", seconds.count()) : base::format_duration(seconds);
    return fmt::format("{} ({} ago{})", repeat.text,
                       repeat.times == 1 ? "once, " + ago
                                         : fmt::format("{} times, last {}", base::format_count(repeat.times), ago),
                       clients_text(repeat));
}

RecentLogs read_recent(std::vector<LogInput> const& inputs, Time now, LogReader::Patience patience)
{
    RecentLogs recent{.time = now};
    Groups groups;
    for (auto const& input : inputs) {
        try {
            LogReader reader(input, patience, now);
            while (auto const event = reader.next()) {
                if (event->time >= now - k_recent_time && event->time <= now + k_recent_time) {
                    add(*event, groups);
                }
            }
            auto const report = reader.reports().front();
            recent.is_partial = recent.is_partial || (!input.reaches_back && !report.from_start &&
                                                      report.first.value_or(now) > now - k_recent_time);
            if (report.problem && (report.bytes > 0 || report.problem->whole)) { // else it has just been rotated
                recent.unread.push_back(report.problem->whole
                                            ? report.problem->reason
                                            : fmt::format("{}: {}", input.path, report.problem->reason));
            }
        } catch (base::Error const& error) {
            recent.unread.push_back(fmt::format("{}: {}", input.node, error.what()));
        }
    }
    for (auto const& [key, repeats] : groups) {
        for (auto const& repeat : merge_names(repeats.all())) {
            recent.errors.push_back(error_of(repeat, key.first, key.second, now));
        }
    }
    std::ranges::stable_sort(recent.errors, std::greater(), [](ClientError const& one) {
        return std::tuple(one.is_trouble(), !one.may_be_intended, one.repeat.times);
    });
    return recent;
}

} // namespace rmqha::logs
