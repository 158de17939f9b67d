#pragma once

#include "management/answer.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

/// What clients do to a broker. Read as answer.hpp has it; a field that was not asked for is empty.
namespace rmqha::management {

/// A longer list of connections, channels or queues takes the broker too much time and memory.
inline constexpr std::uint64_t k_most_listed = 20'000;

/// An AMQP, MQTT, ... connection of a client.
struct ClientConnection {
    std::string name{};       ///< "127.0.0.1:44934 -> 127.0.0.1:5672"
    std::string given_name{}; ///< by the client; often empty
    std::string product{};
    std::string node{};
    std::string user{};
    std::string protocol{};                ///< "AMQP 0-9-1"
    base::Told<std::uint64_t> timeout{};   ///< heartbeat in seconds, 0: none; not told in a connection's first seconds
    base::Told<std::uint64_t> frame_max{}; ///< bytes, 0: no limit
    std::string host{};                    ///< empty for a connection within the broker
    std::string vhost{};
    std::string state{};      ///< "running", "blocked", ...
    std::string client_api{}; ///< a client property of .NET frameworks

    bool uses_amqp10() const { return protocol.ends_with("AMQP 1-0") || protocol.ends_with("AMQP 1.0"); }
};

struct Consumer {
    std::string vhost;
    std::string queue;
    std::string user;
    std::string channel; ///< its name; empty for protocols without channels
    base::Told<std::uint64_t> prefetch;
    bool acknowledges = true; ///< else the broker forgets what it has sent, and heeds no prefetch
    std::string connection{};
    bool is_waiting = false; ///< behind a single active consumer
    bool exclusive = false;
    bool cancels_on_failover = false; ///< argument x-cancel-on-ha-failover
    std::string tag{};
};

/// What basic.qos with `global` set for a channel as a whole.
struct ChannelPrefetch {
    std::string name;
    base::Told<std::uint64_t> global;
};

struct ConnectionUse {
    std::string user;
    std::string host;       ///< the client's address
    std::string given_name; ///< as the client calls it
    std::uint64_t channels = 0;
    std::string name{}; ///< the broker's
};

struct ChannelUse {
    std::string user;
    std::string host;
    double redelivered = 0; ///< messages per second
    double unroutable = 0;
    std::string name{};
    std::string connection{};
    std::string given_name{};          ///< of that connection; the readers leave this and the next empty
    std::vector<std::string> queues{}; ///< that it consumes from
};

ClientConnection connection_in(nlohmann::json const& item);
Consumer consumer_in(nlohmann::json const& item);

/// Of a user without the tag monitoring, the broker lists only its own.
Answer<std::vector<ClientConnection>> read_connections(http::Result const& result);
Answer<std::vector<Consumer>> read_consumers(http::Result const& result);
Answer<std::vector<ChannelPrefetch>> read_channels(http::Result const& result);

/// A problem of kind not_supported where the broker collects no statistics.
Answer<ClientTotals> read_client_totals(http::Result const& result);
Answer<std::vector<ConnectionUse>> read_connection_use(http::Result const& result);
Answer<std::vector<ChannelUse>> read_channel_use(http::Result const& result);

} // namespace rmqha::management
