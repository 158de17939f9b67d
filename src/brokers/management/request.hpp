#pragma once

#include "base/connection_options.hpp"
#include "config/node.hpp"
#include "http/transport.hpp"

#include <string>
#include <string_view>

namespace rmqha::management {

struct Queue;

/// How to get in, the same for every node.
struct Access {
    base::Credentials credentials;
    base::TlsOptions tls;
    base::milliseconds connect_timeout{3000};
};

/// Where something of a vhost is: path_of("/api/queues", "/", "orders") is "/api/queues/%2F/orders".
std::string path_of(std::string_view kind, std::string_view vhost, std::string_view name);
/// "/api/queues/%2F/orders".
std::string queue_path(std::string_view vhost, std::string_view name);
std::string path_of(Queue const& queue);
/// "/api/queues/quorum/%2F/orders": where RabbitMQ from 3.13 on has what concerns its members.
std::string members_path_of(Queue const& queue);

/// For read_node_memory(). The node inspects each of its Erlang processes for the answer.
std::string memory_path(std::string_view node);

/// Path of a list for read_names(); `kind` is "vhosts", "nodes", "queues", "exchanges" or "policies". Queues and
/// exchanges can be many, so the broker is asked only for the first 200 whose names begin with `prefix`.
std::string names_path(std::string_view kind, std::string_view vhost, std::string_view prefix);

/// Whether a path can name what is called so. "", "." and ".." are lost from it on the way, also when written %2E: a
/// request about ORDERS/./contents would be one about ORDERS/contents.
bool has_address(std::string_view name);

/// Where a node's management API is, as messages name it: "rabbit1:15672", "mq.example.com:443/rabbitmq".
std::string management_label(config::Node const& node);

/// GET of `path` ("/api/whoami") at the node's management API; over HTTPS when TLS is on, unless the node says
/// otherwise.
http::Request get(config::Node const& node, Access const& access, std::string const& path);

/// The same with another method, and a body unless that is empty.
struct Write {
    std::string method; ///< "PUT", "DELETE", "POST"
    std::string path;
    std::string body{};      ///< JSON
    bool repeatable = false; ///< may be said twice when an answer got lost, as any PUT may
};
http::Request write(config::Node const& node, Access const& access, Write const& wanted);

/// GET of `path` at the node's Prometheus port. It gets no credentials, which most do not ask for. Over HTTPS when TLS
/// is on; but the plugin's own two ports are what they are: 15692 plain HTTP, 15691 HTTPS, unless the node says
/// otherwise.
http::Request get_metrics(config::Node const& node, Access const& access, std::string const& path);

/// Paths by what they cost. With a peer that hangs, a healthy node answers the first group at once, while the others
/// take 1 to 60 s (measured on 3.10.8 and 4.0.5).
namespace path {
inline constexpr char const* k_whoami = "/api/whoami";
inline constexpr char const* k_alarms = "/api/health/checks/alarms";
inline constexpr char const* k_stopped_vhosts = "/api/health/checks/virtual-hosts";
/// Followed by a port. At once on RabbitMQ 3.10; on 4.0, with a peer that hangs, after 10 s.
inline constexpr char const* k_port_listener = "/api/health/checks/port-listener/";
inline constexpr char const* k_policies = "/api/policies";
inline constexpr char const* k_operator_policies = "/api/operator-policies";
inline constexpr char const* k_deprecated_features = "/api/deprecated-features";
inline constexpr char const* k_metrics = "/metrics"; ///< all of a node's: 90 KB
inline constexpr char const* k_raft_indexes = "/metrics/detailed?family=ra_metrics";
/// A node's own figures: 4 KB; not before RabbitMQ 3.10.
inline constexpr char const* k_figures = "/metrics/detailed?family=node_coarse_metrics&family=node_metrics";
/// The same with messages and consumers of the queues it leads.
inline constexpr char const* k_figures_and_depths =
    "/metrics/detailed?family=node_coarse_metrics&family=node_metrics&family=queue_coarse_metrics&"
    "family=queue_consumer_count";

inline constexpr char const* k_overview = "/api/overview?disable_stats=true";
/// Where queues live, without statistics: the one form that neither loses queues nor tells one twice.
inline constexpr char const* k_queues = "/api/queues?disable_stats=true";

inline constexpr char const* k_nodes =
    "/api/nodes?columns=name,running,being_drained,partitions,mem_used,mem_limit,mem_alarm,disk_free,disk_free_limit,"
    "disk_free_alarm,fd_used,fd_total,sockets_used,sockets_total,uptime";
/// With statistics, and so with a word from every node.
inline constexpr char const* k_client_totals =
    "/api/overview?columns=object_totals,queue_totals,churn_rates,message_stats,rates_mode,rabbitmq_version"
    "&msg_rates_age=60&msg_rates_incr=5&lengths_age=60&lengths_incr=5&node_stats_age=60&node_stats_incr=5";
inline constexpr char const* k_connection_use =
    "/api/connections?columns=name,user,peer_host,channels,connected_at,user_provided_name";
inline constexpr char const* k_channel_use =
    "/api/channels?columns=name,user,connection_details,message_stats.redeliver_details,"
    "message_stats.return_unroutable_details,message_stats.drop_unroutable_details&msg_rates_age=60&msg_rates_incr=5";
inline constexpr char const* k_cluster_id = "/api/global-parameters/internal_cluster_id";
inline constexpr char const* k_vhosts = "/api/vhosts";
/// Of administrators only up to RabbitMQ 3.10 (of any management user on 4.0).
inline constexpr char const* k_feature_flags = "/api/feature-flags?columns=name,state,stability";
/// The only form of the overview with listeners on RabbitMQ 3.10.
inline constexpr char const* k_listeners = "/api/overview?columns=listeners";
inline constexpr char const* k_web_contexts = "/api/nodes?columns=name,contexts";
inline constexpr char const* k_users = "/api/users";
inline constexpr char const* k_connections =
    "/api/connections?columns=name,node,user,protocol,timeout,frame_max,client_properties.product,"
    "client_properties.connection_name";
inline constexpr char const* k_channels = "/api/channels?columns=name,global_prefetch_count";
inline constexpr char const* k_consumers =
    "/api/"
    "consumers?columns=queue.name,queue.vhost,prefetch_count,ack_required,channel_details.name,channel_details.user";
/// What only statistics tell; for brokers whose Prometheus endpoint does not answer.
inline constexpr char const* k_queue_statistics =
    "/api/queues?columns=vhost,name,messages,messages_ready,messages_unacknowledged,consumers,policy";
/// The queues with their types and counts, which any management user may list.
inline constexpr char const* k_queue_counts =
    "/api/queues?columns=vhost,name,type,messages,messages_ready,messages_unacknowledged,consumers";
/// Which policies queues have; up to 10 s behind what is in force.
inline constexpr char const* k_policy_queues =
    "/api/queues?columns=vhost,name,type,arguments,policy,operator_policy,effective_policy_definition";
} // namespace path

} // namespace rmqha::management
