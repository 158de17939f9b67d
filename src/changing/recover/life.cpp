#include "recover/life.hpp"

#include "logs/streams.hpp"
#include "logs/words.hpp"
#include "release/features.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <unordered_set>

namespace rmqha::recover {
namespace {

using logs::Kind;

/// What keeps a node from booting; the first of them is behind those that follow.
constexpr std::array k_troubles{Kind::disk_full,       Kind::database_corrupt, Kind::cluster_disagrees,
                                Kind::port_taken,      Kind::name_taken,       Kind::name_unknown,
                                Kind::files_out,       Kind::files_short,      Kind::cookie_exposed,
                                Kind::setting_refused, Kind::peers_timeout,    Kind::boot_failed};

void add(Life& life, logs::Event const& event)
{
    auto const rank = [](Kind kind) { return std::ranges::find(k_troubles, kind); };
    if (rank(event.kind) != k_troubles.end() && life.state != Life::State::serves &&
        (!life.trouble || rank(event.kind) < rank(life.trouble->kind))) {
        life.trouble = event;
    }
    life.began_empty = logs::is_empty_after(event.kind, life.began_empty);
    switch (event.kind) {
    case Kind::boot:
        life = {.booted = event.time,
                .state = Life::State::boots,
                .trouble = {},
                .refused = {},
                .earlier_trouble = life.trouble,
                .began_empty = life.began_empty,
                .served_version = life.served_version,
                .served = life.served};
        break;
    case Kind::peers_awaited:
        life.awaits = true;
        break;
    case Kind::start:
        life.version = event.detail;
        break;
    case Kind::ready:
        life.served_version = life.version;
        life.served = event.time;
        life.state = Life::State::serves;
        life.awaits = false;
        life.trouble.reset();
        life.earlier_trouble.reset();
        break;
    case Kind::boot_failed:
        life.state = Life::State::failed;
        break;
    case Kind::stopped:
        life.state = Life::State::stopped;
        life.trouble.reset(); // it ended because it was told to
        break;
    case Kind::cookie_refused:
        life.refused = event;
        break;
    default:
        break;
    }
}

/// A node that waits repeats itself, but for times and numbers.
std::size_t different_lines(std::string_view log)
{
    std::unordered_set<std::string> seen;
    for (auto const line : log | std::views::split('\n')) {
        seen.emplace(std::from_range,
                     line | std::views::filter([](char letter) { return letter < '0' || letter > '9'; }));
    }
    return seen.size();
}

/// "<0.349.0> Deleting invalid v2 segment file PATH", and later "<0.349.0> Queue NAME in vhost VHOST dropped 0/0/0
/// ...".
std::set<std::pair<std::string, std::string>> damaged_queues_in(std::string_view log)
{
    constexpr std::string_view k_deletion = "> Deleting invalid v2 segment file ";
    constexpr std::string_view k_vhost = " in vhost ";
    std::set<std::pair<std::string, std::string>> queues;
    for (auto at = log.find(k_deletion); at != std::string_view::npos; at = log.find(k_deletion, at + 1)) {
        auto const process = log.substr(0, at).substr(std::min(log.rfind('<', at), at));
        auto const words = logs::between(log.substr(at), std::string(process) + "> Queue ", " dropped ");
        if (auto const end = words.rfind(k_vhost); end != std::string_view::npos) {
            queues.emplace(words.substr(end + k_vhost.size()), words.substr(0, end));
        }
    }
    return queues;
}

Life::Join join_in(std::string_view log)
{
    if (auto const ready = log.rfind("Server startup complete"); ready != std::string_view::npos) {
        log.remove_prefix(ready);
    }
    if (log.find("Khepri clustering: Failed to add node") != std::string_view::npos) {
        return Life::Join::failed;
    }
    bool const begun = log.find("Khepri clustering: Attempt to add node") != std::string_view::npos;
    return begun ? Life::Join::begun : Life::Join::none;
}

} // namespace

bool Life::is_half_upgraded() const
{
    return !version.empty() && !served_version.empty() &&
           release::series_text(version) != release::series_text(served_version);
}

Life life_of(std::string_view log)
{
    Life life;
    logs::Streams streams(
        [&](logs::Entry const& entry, std::size_t /*stream*/) {
            for (auto const& event : logs::events_of(entry)) {
                add(life, event);
            }
        },
        {}); // the journal's times have their year
    streams.take(log);
    streams.end();
    life.join = join_in(log);
    if (auto const boot = log.rfind("configured log handlers are now ACTIVE"); boot != std::string_view::npos) {
        log.remove_prefix(boot);
    }
    life.lines = life.state == Life::State::serves ? 0 : different_lines(log);
    life.was_denied = log.find("eacces") != std::string_view::npos;
    life.damaged_queues = damaged_queues_in(log);
    life.met_read_only = log.contains("erofs");
    life.has_schema_conflict = log.find("merge_schema_failed") != std::string_view::npos;
    constexpr std::string_view k_wait = "Waiting for Khepri projections"; // once in every boot of RabbitMQ 3.13
    life.awaits_projections =
        life.state == Life::State::boots && life.version.empty() && log.find(k_wait) != log.rfind(k_wait);
    return life;
}

} // namespace rmqha::recover
