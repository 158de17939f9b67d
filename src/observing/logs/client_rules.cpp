#include "base/advice.hpp"
#include "logs/cause_rules.hpp"
#include "logs/refusals.hpp"
#include "release/features.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>

// What troubles clients.
namespace rmqha::logs {
namespace {

constexpr std::uint64_t k_many = 10;

/// Objects of all the episodes; a "+" behind the number when there were more.
std::string distinct_text(std::vector<Episode const*> const& episodes, char const* what)
{
    std::set<std::string> objects;
    bool more = false;
    for (auto const* const episode : episodes) {
        objects.insert(episode->objects.begin(), episode->objects.end());
        more = more || episode->more_objects;
    }
    return fmt::format("{}{} {}{}", objects.size(), more ? "+" : "", what, objects.size() == 1 && !more ? "" : "s");
}

std::uint64_t total(std::vector<Episode const*> const& episodes)
{
    std::uint64_t sum = 0;
    for (auto const* const episode : episodes) {
        sum += episode->times;
    }
    return sum;
}

std::vector<Episode const*> sieved(std::vector<Episode const*> episodes,
                                   std::function<bool(Episode const&)> const& wanted)
{
    episodes.erase(
        std::remove_if(episodes.begin(), episodes.end(), [&](Episode const* episode) { return !wanted(*episode); }),
        episodes.end());
    return episodes;
}

/// A cause for episodes of a kind that alone means little, when there are many of it.
Causes many(Case const& the_case, Kind kind, char const* code, std::string const& summary, base::Advice remedy)
{
    auto const episodes = sieved(the_case.of({kind}), [&](Episode const& episode) {
        return episode.times >= k_many && !the_case.unrest_throughout(episode); // nodes that fail cut connections
    });
    if (episodes.empty()) {
        return {};
    }
    auto cause = cause_of(the_case, code, Certainty::possible, episodes);
    cause.summary = fmt::format("{} {}", times_text(total(episodes)), summary);
    cause.remedy = std::move(remedy);
    return {cause};
}

} // namespace

Causes consumers_time_out(Case const& the_case)
{
    auto const episodes = the_case.of({Kind::consumer_timeout});
    if (episodes.empty()) {
        return {};
    }
    auto cause = cause_of(the_case, "CONSUMER-TIMEOUT", Certainty::certain, episodes);
    cause.summary =
        fmt::format("consumers of {} did not acknowledge messages within {}, {}: the broker closed their channels and "
                    "redelivers the messages",
                    distinct_text(episodes, "queue"), episodes.front()->detail, times_text(total(episodes)));
    bool const by_queue =
        release::is_known_to_have(the_case.version_of(cause.nodes.front()), release::Feature::consumer_timeout_policy);
    cause.remedy = fmt::format("acknowledge each message as soon as it is processed, and lower the prefetch. If "
                               "processing takes longer, raise consumer_timeout in rabbitmq.conf{}",
                               by_queue ? ", or consumer-timeout in a policy for those queues alone" : "");
    return {cause};
}

Causes heartbeats_missed(Case const& the_case)
{
    constexpr std::size_t k_several_hosts = 3;
    auto const storm = [](Episode const& episode) {
        return episode.times >= k_many && episode.objects.size() >= k_several_hosts;
    };
    auto const calm = [&](Episode const& episode) { return !the_case.unrest_throughout(episode); };
    auto const all = sieved(the_case.of({Kind::heartbeat_missed}), calm); // what goes with lost nodes, they explain
    Causes causes;
    if (auto const storms = sieved(all, storm); !storms.empty()) {
        auto cause = cause_of(the_case, "HEARTBEAT-STORM", Certainty::probable, storms);
        cause.summary = fmt::format("heartbeats of {} stopped at the same time, {}: the node, or the network between "
                                    "clients and node, was blocked",
                                    distinct_text(storms, "client host"), times_text(total(storms)));
        cause.remedy = "check the network between them, and the node's CPU, memory and disk at that time; if clients "
                       "on other nodes kept working, only this node or its network was affected";
        causes.push_back(std::move(cause));
    }
    if (auto const rest = sieved(all, [&](Episode const& episode) { return !storm(episode); }); !rest.empty()) {
        auto cause = cause_of(the_case, "HEARTBEATS-MISSED", Certainty::possible, rest);
        cause.summary = fmt::format("{} sent nothing for two heartbeat intervals, {}: busy, frozen or disconnected",
                                    distinct_text(rest, "client host"), times_text(total(rest)));
        cause.remedy = "make clients send heartbeats from a separate thread, also while they process a message; a "
                       "longer interval only hides the problem";
        causes.push_back(std::move(cause));
    }
    return causes;
}

Causes clients_do_not_read(Case const& the_case)
{
    auto const episodes = the_case.of({Kind::send_timeout});
    if (episodes.empty()) {
        return {};
    }
    auto cause = cause_of(the_case, "CLIENTS-NOT-READING", Certainty::probable, episodes);
    cause.summary = fmt::format("{} stopped reading from a connection, {}: the broker closed it, and redelivers its "
                                "unacknowledged messages",
                                distinct_text(episodes, "client host"), times_text(total(episodes)));
    cause.remedy =
        std::string(k_limit_the_prefetch) + "; if they have one, check the network between them and the node";
    return {cause};
}

Causes clients_vanish(Case const& the_case)
{
    return many(the_case, Kind::client_vanished, "CLIENTS-VANISH",
                "a client closed its TCP connection without closing AMQP",
                "check whether clients crash or are killed, or whether a proxy closes idle connections (its timeout "
                "must exceed the heartbeat)");
}

Causes handshakes_unfinished(Case const& the_case)
{
    return many(the_case, Kind::handshake_timeout, "HANDSHAKES-UNFINISHED",
                "a client connected but did not log in in time: a health check that only opens the port, a client with "
                "another protocol, or an overloaded node",
                "find out which clients use these addresses; have health checks use AMQP, or point them at " +
                    base::command("rmqha monitor serve"));
}

Causes negotiation_refused(Case const& the_case)
{
    auto const episodes = the_case.of({Kind::negotiation_refused});
    if (episodes.empty()) {
        return {};
    }
    auto cause = cause_of(the_case, "NEGOTIATION-REFUSED", Certainty::certain, episodes);
    auto const& detail = episodes.front()->detail;
    cause.summary = fmt::format("{} could not connect, {}: {}", distinct_text(episodes, "client host"),
                                times_text(total(episodes)), detail);
    cause.remedy = detail.starts_with("frame_max") && detail.find("lower") != std::string::npos
                       ? "set frame_max to 131072 in these clients, or upgrade their library (amqplib for Node.js "
                         "needs 0.10.7 or later)"
                       : "change this setting in these clients, or the limit of the same name in rabbitmq.conf";
    return {cause};
}

Causes tool_cookie(Case const& the_case)
{
    auto const episodes = the_case.of({Kind::tool_refused});
    if (episodes.empty()) {
        return {};
    }
    auto cause = cause_of(the_case, "TOOL-COOKIE", Certainty::certain, episodes);
    cause.summary = fmt::format("a command-line tool used a different Erlang cookie, {}", times_text(total(episodes)));
    cause.remedy = "run rabbitmqctl as the node's user (sudo -u rabbitmq), or give the caller the node's cookie";
    return {cause};
}

} // namespace rmqha::logs
