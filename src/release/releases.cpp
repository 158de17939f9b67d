#include "release/releases.hpp"

#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

namespace rmqha::release {
namespace {

std::vector<Release> table_of_releases()
{
    return {
        {.series = {3, 8}, .from = {}, .erlang = "23.2 to 24.3", .erlang_first = 23, .erlang_last = 24},
        {.series = {3, 9}, .from = {{{3, 8}, {}}}, .erlang = "24.3 to 25.2", .erlang_first = 24, .erlang_last = 25},
        // RabbitMQ documents the way over 3.9; from 3.8 is what an upgrade from Debian 11 to 12 does, and a live test.
        {.series = {3, 10},
         .from = {{{3, 8}, {}}, {{3, 9}, {}}},
         .erlang = "24.3 to 25.3",
         .erlang_first = 24,
         .erlang_last = 25},
        {.series = {3, 11},
         .from = {{{3, 10}, {}}},
         .erlang = "25.0 to 25.3",
         .erlang_first = 25,
         .erlang_last = 25,
         .flags = {"quorum_queue", "implicit_default_bindings", "virtual_host_metadata", "maintenance_mode_status",
                   "user_limits"}},
        {.series = {3, 12},
         .from = {{{3, 11}, 18}},
         .erlang = "25.0 to 26.2",
         .erlang_first = 25,
         .erlang_last = 26,
         .flags = {"empty_basic_get_metric", "drop_unroutable_metric", "stream_queue", "classic_mirrored_queue_version",
                   "classic_queue_type_delivery_support", "stream_single_active_consumer", "feature_flags_v2",
                   "direct_exchange_routing_v2", "listener_records_in_ets", "tracking_records_in_ets"}},
        {.series = {3, 13}, .from = {{{3, 12}, {}}}, .erlang = "26.0 to 26.2", .erlang_first = 26, .erlang_last = 26},
        {.series = {4, 0},
         .from = {{{3, 13}, {}}},
         .erlang = "26.2 to 27",
         .erlang_first = 26,
         .erlang_last = 27,
         .flags = {"stream_sac_coordinator_unblock_group", "restart_streams", "stream_filtering", "message_containers",
                   "stream_update_config_command"},
         .plugin_flags = {"delete_ra_cluster_mqtt_node", "mqtt_v5", "rabbit_mqtt_qos0_queue"},
         .settings = {{"classic_queue.default_version", "1", "remove it: the new storage is the only one left"},
                      {"cluster_formation.randomized_startup_delay_range.min", {}, "remove it"},
                      {"cluster_formation.randomized_startup_delay_range.max", {}, "remove it"},
                      {"mqtt.default_user", {}, "use anonymous_login_user after the upgrade"},
                      {"mqtt.default_password", {}, "use anonymous_login_pass after the upgrade"},
                      {"amqp1_0.default_user", {}, "use anonymous_login_user after the upgrade"},
                      {"amqp1_0.default_vhost", {}, "use default_vhost"}}},
        {.series = {4, 1},
         .from = {{{3, 13}, {}}, {{4, 0}, {}}},
         .erlang = "26.2 to 27",
         .erlang_first = 26,
         .erlang_last = 27,
         .settings = {{"cluster_formation.etcd.ssl_options.fail_if_no_peer_cert", {}, "remove it"},
                      {"cluster_formation.etcd.ssl_options.dh", {}, "remove it"},
                      {"cluster_formation.etcd.ssl_options.dhfile", {}, "remove it"}}},
        {.series = {4, 2},
         .from = {{{3, 13}, {}}, {{4, 0}, {}}, {{4, 1}, {}}},
         .erlang = "26.2 to 27",
         .erlang_first = 26,
         .erlang_last = 27,
         .settings = {{"*.cacerts", {}, "use cacertfile"}}},
        {.series = {4, 3},
         .from = {{{4, 2}, {}}},
         .erlang = "27",
         .erlang_first = 27,
         .erlang_last = 27,
         .flags = {"khepri_db", "quorum_queue_non_voters", "message_containers_deaths_v2", "detailed_queues_endpoint",
                   "rabbitmq_4.0.0", "rabbitmq_4.1.0", "rabbitmq_4.2.0", "rabbit_exchange_type_local_random"}},
    };
}

} // namespace

std::string to_string(Series series)
{
    return fmt::format("{}.{}", series.major, series.minor);
}

std::string to_string(Version const& version)
{
    return version.patch ? fmt::format("{}.{}", to_string(version.series), *version.patch) : to_string(version.series);
}

std::optional<Version> parse_version(std::string_view text)
{
    std::array<int, 3> numbers{};
    std::size_t count = 0;
    while (count < numbers.size()) {
        auto const end = std::min(text.find_first_not_of("0123456789"), text.size());
        auto const number = base::parse_integer(text.substr(0, end), 0, 1000);
        if (!number) {
            return std::nullopt;
        }
        numbers.at(count++) = static_cast<int>(*number);
        text.remove_prefix(end);
        if (!text.starts_with('.')) {
            break;
        }
        text.remove_prefix(1);
    }
    bool const ends = text.empty() || (count == 3 && text.find_first_of("-+~.") == 0);
    if (count < 2 || !ends) {
        return std::nullopt;
    }
    return Version{{numbers[0], numbers[1]}, count == 3 ? std::optional(numbers[2]) : std::nullopt};
}

std::span<Release const> releases()
{
    static std::vector<Release> const table = table_of_releases();
    return table;
}

Release const* find_release(Series series)
{
    auto const found = std::ranges::find(releases(), series, &Release::series);
    return found == releases().end() ? nullptr : &*found;
}

std::vector<Series> path_of_upgrade(Series from, Series to)
{
    std::map<Series, std::vector<Series>> paths{{from, {}}}; // the table is in order, so that a step leads forward
    for (auto const& release : releases()) {
        for (auto const& before : release.from) {
            auto const way = paths.find(before.series);
            if (way == paths.end()) {
                continue;
            }
            auto longer = way->second;
            longer.push_back(release.series);
            auto const known = paths.find(release.series);
            if (known == paths.end() || longer.size() < known->second.size()) {
                paths[release.series] = longer;
            }
        }
    }
    auto const found = paths.find(to);
    return found == paths.end() ? std::vector<Series>{} : found->second;
}

} // namespace rmqha::release
