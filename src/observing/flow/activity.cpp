#include "flow/activity.hpp"

#include "base/units.hpp"
#include "management/fields.hpp"
#include "session/management.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::flow {
namespace {

using std::chrono::seconds;
using Instant = std::chrono::system_clock::time_point;

constexpr seconds k_fine_interval{5};
constexpr seconds k_coarse_interval{60};

seconds seconds_since(Instant then, Instant now)
{
    return std::max(seconds(0), std::chrono::floor<seconds>(now - then));
}

/// Of both directions; nothing without samples, or for another protocol.
base::Told<seconds> quiet_time_in(nlohmann::json const& connection, seconds interval)
{
    auto const heartbeat = management::number(connection, "timeout");
    if (!heartbeat || management::text(connection, "protocol") != "AMQP 0-9-1") {
        return std::nullopt;
    }
    auto quiet = seconds::max();
    for (auto const* const key : {"recv_oct_details", "send_oct_details"}) {
        auto const* const listed = management::member(management::object_in(connection, key), "samples");
        if (listed == nullptr || listed->empty()) {
            return std::nullopt;
        }
        ByteSamples samples{{}, interval};
        for (auto const& one : *listed) {
            samples.bytes.push_back(management::number(one, "sample").lower_bound());
        }
        quiet = std::min(quiet, quiet_time(samples, *heartbeat));
    }
    return quiet;
}

/// Does nothing where the broker collects no statistics.
void for_each_listed(session::Management& api, std::string const& path,
                     std::function<void(nlohmann::json const&)> const& take)
{
    auto const problem = management::for_each_item(api.get(path), take);
    if (problem && problem->cause != management::Problem::Cause::statistics_disabled) {
        api.fail(*problem, "connections");
    }
}

std::string sampled_connections_path(seconds age, seconds interval)
{
    return fmt::format("/api/connections?columns=name,protocol,timeout,connected_at,recv_oct,send_oct,"
                       "recv_oct_details.samples,send_oct_details.samples&data_rates_age={}&data_rates_incr={}",
                       age.count(), interval.count());
}

/// Returns, by connection, the shortest idle time among its channels. One that is busy, or gives a time without a zone,
/// has none.
std::map<std::string, base::Told<seconds>> read_channel_activity(session::Management& api, Instant now,
                                                                 std::map<std::string, Activity>& all)
{
    std::map<std::string, base::Told<seconds>> times;
    auto const* const path =
        "/api/channels?columns=connection_details.name,idle_since,messages_uncommitted,acks_uncommitted";
    for_each_listed(api, path, [&](nlohmann::json const& channel) {
        auto const since = base::parse_time(management::text(channel, "idle_since"));
        auto const idle = since ? base::Told<seconds>(seconds_since(*since, now)) : std::nullopt;
        auto const connection = management::text(management::object_in(channel, "connection_details"), "name");
        auto& shortest = times.try_emplace(connection, idle).first->second;
        shortest = std::min(shortest, idle);
        if (management::number(channel, "messages_uncommitted") > 0U ||
            management::number(channel, "acks_uncommitted") > 0U) {
            all[connection].idle = seconds(0);
        }
    });
    return times;
}

/// Samples see channels that have come and gone; channels see further back, and a small message among many heartbeats.
void add_longer_idle_times(session::Management& api, Instant now, std::map<std::string, Activity>& all)
{
    if (std::ranges::any_of(all, [](auto const& one) { return one.second.idle >= k_coarse_interval; })) {
        for_each_listed(
            api, sampled_connections_path(k_sampled_time, k_coarse_interval), [&](nlohmann::json const& item) {
                auto const found = all.find(management::text(item, "name"));
                if (found != all.end() && found->second.idle >= k_coarse_interval) {
                    found->second.idle = std::max(found->second.idle, quiet_time_in(item, k_coarse_interval));
                }
            });
    }
    auto const of_channels = read_channel_activity(api, now, all);
    for (auto& [name, activity] : all) {
        auto const found = of_channels.find(name);
        auto const of_its_channels = found != of_channels.end() ? found->second : std::nullopt;
        bool const is_beyond_samples = activity.idle >= k_sampled_time - k_coarse_interval;
        activity.may_be_idle_longer = is_beyond_samples && !of_its_channels;
        if (activity.idle && of_its_channels) {
            activity.idle = is_beyond_samples ? of_its_channels : std::min(activity.idle, of_its_channels);
        }
        activity.idle = std::min(activity.idle, activity.age);
    }
}

} // namespace

seconds quiet_time(ByteSamples const& samples, std::uint64_t heartbeat)
{
    constexpr std::uint64_t k_frame = 8; // bytes of a heartbeat
    // Two are sent in each timeout, and a sample may be one statistics interval late.
    auto const most =
        heartbeat == 0 ? 0
                       : static_cast<std::uint64_t>((samples.interval + k_fine_interval).count()) * 2 / heartbeat + 1;
    auto const& bytes = samples.bytes;
    auto const busy = std::ranges::adjacent_find(bytes, [most](std::uint64_t newer, std::uint64_t older) {
        return older == 0 || (newer - older) % k_frame != 0 || (newer - older) / k_frame > most;
    });
    return samples.interval *
           (busy != bytes.end() ? busy - bytes.begin() : std::max<std::ptrdiff_t>(0, std::ssize(bytes) - 1));
}

std::map<std::string, Activity> get_activity(session::Management& api, Instant now, bool with_idle_times)
{
    std::map<std::string, Activity> all;
    auto const path = with_idle_times ? sampled_connections_path(k_coarse_interval, k_fine_interval)
                                      : "/api/connections?columns=name,connected_at,recv_oct,send_oct";
    for_each_listed(api, path, [&](nlohmann::json const& item) {
        auto& activity = all[management::text(item, "name")];
        if (auto const connected = management::number(item, "connected_at")) {
            activity.age = seconds_since(Instant(std::chrono::milliseconds(*connected)), now);
        }
        activity.bytes_from_client = management::number(item, "recv_oct");
        activity.bytes_to_client = management::number(item, "send_oct");
        activity.idle = quiet_time_in(item, k_fine_interval);
    });
    if (with_idle_times) {
        add_longer_idle_times(api, now, all);
    }
    return all;
}

} // namespace rmqha::flow
