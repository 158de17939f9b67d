#pragma once

#include <string>
#include <string_view>
#include <vector>

// What rmqha has a node evaluate. k_NAME is the file NAME.erl of this folder, which says what it takes and returns.
namespace rmqha::erlang {

/// Expressions on one line, as cmake/embedding.cmake makes them of a file.
struct Script {
    std::string_view text;
};

/// `rabbitmqctl eval` of the script, which sees `values` as the binaries _1, _2 and so on. Pure.
std::vector<std::string> eval_command(Script script, std::vector<std::string> const& values = {});

/// What a script has printed in Base64 on a line that begins with `mark` and a colon; empty if there is none. Pure.
std::string marked_answer(std::string_view output, std::string_view mark);

/// One value for several that have no comma. It is never empty. Pure.
std::string list(std::vector<std::string> const& values);

extern Script const k_add_mirrors;
extern Script const k_answer;
extern Script const k_booted_with;
extern Script const k_census;
extern Script const k_close_connections;
extern Script const k_count_messages;
extern Script const k_count_replicas;
extern Script const k_declare_queues;
extern Script const k_default_names;
extern Script const k_delete_lost_queues;
extern Script const k_delete_stray_server;
extern Script const k_delete_stream_replica;
extern Script const k_delete_unused_khepri;
extern Script const k_disconnect;
extern Script const k_drain_state;
extern Script const k_drop_lost_members;
extern Script const k_enabled_plugins;
extern Script const k_expect_one_node;
extern Script const k_flush_raft_log;
extern Script const k_force_named_group;
extern Script const k_force_quorum_queues;
extern Script const k_halt;
extern Script const k_has_memory_alarm;
extern Script const k_identity;
extern Script const k_is_running;
extern Script const k_memory_watermark;
extern Script const k_ping;
extern Script const k_print_config;
extern Script const k_print_definitions;
extern Script const k_print_global_prefetch;
extern Script const k_print_named_files;
extern Script const k_print_places;
extern Script const k_print_status;
extern Script const k_promote_mirrors;
extern Script const k_reconnect;
extern Script const k_restore_coordinator_member;
extern Script const k_restore_quorum_members;
extern Script const k_restore_service_member;
extern Script const k_round_trips;
extern Script const k_set_extra_bcc;
extern Script const k_shrink_lost_streams;
extern Script const k_shrink_quorum_queues;
extern Script const k_shrink_streams;
extern Script const k_sync_mirrors;
extern Script const k_transfer_leadership;
extern Script const k_try_peers;

} // namespace rmqha::erlang
