#pragma once

#include "management/counter.hpp"
#include "site/coverage.hpp"

#include <map>
#include <set>

namespace rmqha::site {

class Site;

inline constexpr std::chrono::minutes k_traffic_time{5};

/// What was published in a vhost. The broker counts only what comes through channels: neither dead letters, nor MQTT,
/// nor local shovels, nor AMQP 1.0 from RabbitMQ 4.0 on.
struct Traffic {
    struct Counter {
        std::uint64_t total = 0;
        management::CounterSamples samples{}; ///< of k_traffic_time; of exchanges a little more
    };

    std::map<std::string, Counter> queues{};
    std::map<std::string, Counter> exchanges{};
    std::set<std::string> addressed{};             ///< queues that AMQP 1.0 clients send to directly
    bool has_open_addresses = false;               ///< an AMQP 1.0 client may send to any queue
    std::map<std::string, std::string> shoveled{}; ///< by queue: a local shovel that has it as its dest-queue
};

/// Throws Error.
Traffic get_traffic(Site& site, topology::Model const& model);

} // namespace rmqha::site
