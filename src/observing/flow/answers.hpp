#pragma once

#include "flow/facts.hpp"
#include "management/answer.hpp"

/// Paths of the management API, each with its reader. Readers are pure and throw nothing, as in management/answer.hpp.
namespace rmqha::flow {

using management::Answer;

/// Of a queue or a channel.
Traffic traffic_in(nlohmann::json const& item);

std::string queue_details_path(Queue const& queue);
/// `listed`, with the statistics and consumers of the answer.
Answer<Queue> read_queue_details(http::Result const& result, Queue listed);

/// With a sample for each minute of k_backlog_window. Also for read_queue_details().
std::string queue_history_path(QueueKey const& queue);
/// Empty if the answer has no samples.
std::vector<MinuteSample> read_minute_samples(http::Result const& result);

/// For management::read_queue(). A classic queue answers itself; others report their last tick.
std::string current_length_path(QueueKey const& queue);

std::string channel_path(std::string const& name);
Answer<Channel> read_channel(http::Result const& result);
/// The consumers in the same answer.
Answer<std::vector<Consumer>> read_channel_consumers(http::Result const& result);

/// Without a vhost: of all. With `sampled`, the counters have rates, which takes the broker longer.
struct ChannelsQuery {
    std::optional<std::string> vhost{};
    bool sampled = true;
};
std::string channels_path(ChannelsQuery const& query);
Answer<std::vector<Channel>> read_channels(http::Result const& result);

inline constexpr char const* k_consumers_path = "/api/consumers";
Answer<std::vector<Consumer>> read_consumers(http::Result const& result);

std::string connection_path(std::string const& name);
Answer<Connection> read_connection(http::Result const& result);

inline constexpr char const* k_connections_path =
    "/api/connections?columns=name,user,peer_host,vhost,node,protocol,state,user_provided_name,"
    "client_properties.connection_name,client_properties.client_id";
Answer<std::vector<Connection>> read_connections(http::Result const& result);

std::string exchanges_path(std::string const& vhost);
Answer<std::vector<Exchange>> read_exchanges(http::Result const& result);

/// Needs the plugin rabbitmq_stream_management.
inline constexpr char const* k_stream_consumers_path = "/api/stream/consumers";
Answer<std::vector<StreamConsumer>> read_stream_consumers(http::Result const& result);

inline constexpr char const* k_disk_use_path = "/api/queues?columns=vhost,name,type,messages,message_bytes,segments";
Answer<std::vector<DiskUse>> read_disk_use(http::Result const& result);

/// From RabbitMQ 3.13 on.
std::string log_status_path(QueueKey const& queue);
/// The most log entries that a member keeps beyond its last snapshot.
Answer<std::uint64_t> read_log_entries(http::Result const& result);

/// For administrators only.
std::string permissions_path(std::string const& user);
Answer<std::vector<std::string>> read_permitted_vhosts(http::Result const& result);

/// Followed by a node.
inline constexpr char const* k_logins_path = "/api/auth/attempts/";
Answer<std::uint64_t> read_failed_logins(http::Result const& result);

} // namespace rmqha::flow
