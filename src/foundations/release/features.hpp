#pragma once

#include "release/version.hpp"

#include <string_view>

namespace rmqha::release {

/// Something that only some releases of RabbitMQ do. The table in releases.cpp says which.
enum class Feature {
    // Clusters
    mnesia,                     ///< metadata can be kept in Mnesia, which needs cluster_partition_handling
    khepri,                     ///< or in Khepri. Between the two, ask the broker: health::Snapshot::khepri
    supported_khepri,           ///< no longer experimental: later releases can read its data
    parallel_first_boot,        ///< the nodes of a new cluster can start together
    cluster_size_hint,          ///< cluster_formation.target_cluster_size_hint
    cluster_size_check,         ///< the health check reached-target-cluster-size, which the Cluster Operator asks
    loopback_by_peer_host,      ///< loopback users are checked by the peer's host, which reverse DNS makes a name
    default_users,              ///< default_users in rabbitmq.conf; the last patches of 3.11 have them too
    leader_locator_setting,     ///< queue_leader_locator in rabbitmq.conf
    node_default_queue_type,    ///< default_queue_type in rabbitmq.conf; a vhost without one of its own follows it
    reset_on_join,              ///< join_cluster resets the node itself
    adopts_flags_on_join,       ///< a node that joins gives up its own feature flags for those of the cluster
    denies_deprecated_features, ///< transient shared queues and global prefetch are refused by default
    // Queues
    mirroring,
    drops_for_unavailable_queues, ///< messages for a classic queue whose node is down are confirmed, and dropped
    streams,
    stream_rebalancing,          ///< rebalancing moves the leaders of streams, too
    quorum_queue_expiry,         ///< x-expires
    classic_queue_type_argument, ///< x-queue-type "classic" in definitions is the same as none
    relaxed_redeclaration,       ///< quorum_queue.property_equivalence.relaxed_checks_on_redeclaration
    default_delivery_limit,      ///< of quorum queues: k_default_delivery_limit
    two_quorum_priorities,       ///< at least
    strict_quorum_priorities,    ///< 32 levels
    quorum_counts_properties,    ///< towards max-length-bytes
    quorum_log_compaction,       ///< one unsettled message no longer keeps the rest of the log on disk
    wal_keeps_consumed,          ///< the write-ahead log keeps consumed messages in memory until it is full
    quorum_queue_wal_settings,   ///< the log is set by quorum_queue.wal_*, and raft.wal_* is ignored
    delayed_retries,             ///< quorum queues can withhold messages that were given back
    scheduled_messages,          ///< they withhold a published message until its x-opt-delivery-time
    uncounted_nacks,             ///< basic.nack does not count towards a delivery limit
    ignores_published_x_death,   ///< the x-death header of a published message does not count towards a cycle
    strict_classic_arguments,    ///< classic queues refuse x-queue-version 1 and x-consumer-timeout
    // Consumers
    consumer_timeout_policy,      ///< consumer-timeout for single queues
    consumer_timeout_argument,    ///< x-consumer-timeout for single consumers
    active_consumer_priority,     ///< a consumer of a higher priority takes over as the single active one
    disconnected_consumer_grace,  ///< quorum queues wait for a node that is gone before they requeue its messages
    global_prefetch_per_consumer, ///< quorum queues apply a channel's prefetch limit to each consumer
    timeouts_in_quorum_queues,    ///< only they have a consumer timeout, which cancels the consumer
    // Connections
    small_default_channel_max, ///< k_small_channel_max, not 2047
    closes_on_permission,      ///< any change of a user's permissions closes its connections in that vhost
    strict_openid_discovery,   ///< the issuer must match, and its endpoints must use HTTPS
    // Messages
    small_default_mqtt_packet, ///< 16 MiB, not 256 MiB
    transient_amqp10_default,  ///< an AMQP 1.0 message without a header section is not durable
    message_containers,        ///< messages of other protocols are stored in their own form
    native_amqp10,
    counted_direct_replies,     ///< replies of direct reply-to count as routed, not as dropped
    small_default_message_size, ///< max_message_size is 16 MiB, not 128 MiB
    large_minimum_frame,        ///< AMQP 0-9-1 clients need a frame_max of 8192, not 4096
    // Management
    new_raft_metrics,       ///< many of rabbitmq_raft_* are renamed or gone
    federation_queue_type,  ///< queue-type and resource-cleanup-mode in federation upstreams
    vhost_metadata_updates, ///< the description and tags of a vhost can be changed
    vhost_default_queue_type,
    vhost_deletion_protection,
    complete_bindings_export,  ///< definitions have all bindings
    private_user_limits,       ///< only administrators may list the limits of all users
    flags_for_monitoring,      ///< users who are not administrators may list the feature flags
    lists_dead_members,        ///< a member of a quorum queue is "online" while its node runs, even if it has died
    stream_coordinator_memory, ///< a node's memory breakdown shows whether it runs the stream coordinator
};

inline constexpr int k_default_delivery_limit = 20;
inline constexpr std::size_t k_small_channel_max = 256;
inline constexpr unsigned k_large_minimum_frame = 8192; ///< bytes

/// Versions before the first in the table count as that one, those after the last as the last.
bool has(Version const& version, Feature feature);
/// The same of a version as a broker reports it. One that cannot be read counts as the newest.
bool has(std::string_view version, Feature feature);
/// As has(), but false for a version that cannot be read.
bool is_known_to_have(std::string_view version, Feature feature);

/// The version that was read, or else one that is newer than all.
Version version_or_newest(std::string_view version);

/// Whether password hashes that name no algorithm are MD5, as before RabbitMQ 3.6.
bool hashes_with_md5(std::string_view version);

} // namespace rmqha::release
