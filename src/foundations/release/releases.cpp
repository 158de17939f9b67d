#include "release/releases.hpp"

#include <algorithm>
#include <map>

namespace rmqha::release {
namespace {

std::vector<Release> table_of_releases()
{
    using namespace std::chrono;
    return {
        {.series = {3, 8},
         .support_ends = 2022y / July / 31,
         .adds = {{Feature::mnesia},
                  {Feature::mirroring},
                  {Feature::drops_for_unavailable_queues},
                  {Feature::wal_keeps_consumed}},
         .from = {},
         .erlang = "23.2 to 24.3",
         .erlang_first = 23,
         .erlang_last = 24},
        {.series = {3, 9},
         .support_ends = 2023y / January / 31,
         .adds = {{Feature::streams},
                  {Feature::quorum_queue_expiry},
                  {Feature::parallel_first_boot},
                  {Feature::cluster_size_hint, 9}},
         .from = {{{3, 8}, {}}},
         .erlang = "24.3 to 25.2",
         .erlang_first = 24,
         .erlang_last = 25},
        // RabbitMQ documents the way over 3.9; from 3.8 is what an upgrade from Debian 11 to 12 does, and a live test.
        {.series = {3, 10},
         .support_ends = 2023y / July / 31,
         .adds = {{Feature::leader_locator_setting},
                  {Feature::classic_queue_type_argument},
                  {Feature::vhost_metadata_updates}},
         .from = {{{3, 8}, {}}, {{3, 9}, {}}},
         .erlang = "24.3 to 25.3",
         .erlang_first = 24,
         .erlang_last = 25},
        {.series = {3, 11},
         .support_ends = 2023y / December / 31,
         .adds = {{Feature::vhost_default_queue_type}, {Feature::relaxed_redeclaration, 16}},
         .from = {{{3, 10}, {}}},
         .erlang = "25.0 to 25.3",
         .erlang_first = 25,
         .erlang_last = 25},
        {.series = {3, 12},
         .support_ends = 2024y / February / 21,
         .adds = {{Feature::stream_rebalancing},
                  {Feature::consumer_timeout_policy},
                  {Feature::default_users},
                  {Feature::stream_coordinator_memory}},
         .from = {{{3, 11}, 18}},
         .erlang = "25.0 to 26.2",
         .erlang_first = 25,
         .erlang_last = 26},
        {.series = {3, 13},
         .support_ends = 2024y / September / 17,
         .adds = {{Feature::khepri},
                  {Feature::message_containers},
                  {Feature::lists_dead_members},
                  {Feature::flags_for_monitoring},
                  {Feature::federation_queue_type, 1}},
         .removes = {Feature::drops_for_unavailable_queues},
         .from = {{{3, 12}, {}}},
         .erlang = "26.0 to 26.2",
         .erlang_first = 26,
         .erlang_last = 26,
         .settings = {{"mqtt.subscription_ttl", {}, "use mqtt.max_session_expiry_interval_seconds, in seconds"}}},
        {.series = {4, 0},
         .support_ends = 2025y / April / 15,
         .adds = {{Feature::supported_khepri},
                  {Feature::node_default_queue_type},
                  {Feature::reset_on_join},
                  {Feature::default_delivery_limit},
                  {Feature::two_quorum_priorities},
                  {Feature::ignores_published_x_death},
                  {Feature::active_consumer_priority},
                  {Feature::native_amqp10},
                  {Feature::small_default_message_size},
                  {Feature::vhost_deletion_protection, 6}},
         .removes = {Feature::mirroring},
         .from = {{{3, 13}, {}}},
         .erlang = "26.2 to 27",
         .erlang_first = 26,
         .erlang_last = 27,
         .settings = {{"classic_queue.default_version", "1", "version 2 is the only one left"},
                      {"mqtt.default_user", {}, "use anonymous_login_user after the upgrade"},
                      {"mqtt.default_pass", {}, "use anonymous_login_pass after the upgrade"},
                      {"amqp1_0.default_user", {}, "use anonymous_login_user after the upgrade"},
                      {"amqp1_0.default_vhost", {}, "use default_vhost"}}},
        {.series = {4, 1},
         .support_ends = 2026y / January / 31,
         .adds = {{Feature::adopts_flags_on_join},
                  {Feature::large_minimum_frame},
                  {Feature::small_default_mqtt_packet}},
         .removes = {Feature::wal_keeps_consumed},
         .from = {{{3, 13}, {}}, {{4, 0}, {}}},
         .erlang = "26.2 to 27",
         .erlang_first = 26,
         .erlang_last = 27},
        {.series = {4, 2},
         .support_ends = 2026y / July / 31,
         .adds = {{Feature::counted_direct_replies},
                  {Feature::transient_amqp10_default},
                  {Feature::new_raft_metrics},
                  {Feature::cluster_size_check, 4},
                  {Feature::loopback_by_peer_host, 6},
                  {Feature::private_user_limits, 9}},
         .from = {{{3, 13}, {}}, {{4, 0}, {}}, {{4, 1}, {}}},
         .erlang = "26.2 to 27",
         .erlang_first = 26,
         .erlang_last = 27,
         .settings = {{".cacerts.", {}, "use cacertfile"}}},
        {.series = {4, 3},
         .support_ends = 2027y / January / 31,
         .adds = {{Feature::denies_deprecated_features},
                  {Feature::strict_quorum_priorities},
                  {Feature::quorum_counts_properties},
                  {Feature::quorum_log_compaction},
                  {Feature::delayed_retries},
                  {Feature::quorum_queue_wal_settings},
                  {Feature::uncounted_nacks},
                  {Feature::timeouts_in_quorum_queues},
                  {Feature::strict_classic_arguments},
                  {Feature::consumer_timeout_argument},
                  {Feature::disconnected_consumer_grace},
                  {Feature::global_prefetch_per_consumer},
                  {Feature::complete_bindings_export},
                  {Feature::closes_on_permission, 9}},
         .removes = {Feature::mnesia},
         .from = {{{4, 2}, {}}},
         .erlang = "27",
         .erlang_first = 27,
         .erlang_last = 27,
         .newer_erlang = {{28, 6}, {29, 7}},
         // Its boot step requires no other. On 4.3.6 it ran before the workers that it waits for, and the boot hung.
         .settings = {{"management.load_definitions", {}, "use load_definitions instead"}}},
        {.series = {4, 4},
         .support_ends = 2027y / July / 31,
         .adds = {{Feature::scheduled_messages},
                  {Feature::strict_openid_discovery},
                  {Feature::small_default_channel_max, 1},
                  {Feature::closes_on_permission, 2}},
         .from = {{{4, 2}, {}}, {{4, 3}, {}}},
         .erlang = "27 to 29",
         .erlang_first = 27,
         .erlang_last = 29},
    };
}

} // namespace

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
