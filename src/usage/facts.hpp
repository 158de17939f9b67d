#pragma once

#include "base/told.hpp"
#include "flow/facts.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

/// What takes the memory, disk and descriptors of nodes, and who makes the load.
namespace rmqha::usage {

using flow::QueueKey;

struct Node {
    std::string name;
    bool running = false;
    base::Told<std::uint64_t> memory_used{}; ///< this and the next three: bytes
    base::Told<std::uint64_t> memory_limit{};
    base::Told<std::uint64_t> disk_free{};
    base::Told<std::uint64_t> disk_limit{};
    base::Told<std::uint64_t> fds_used{};
    base::Told<std::uint64_t> fds_total{};
    std::map<std::string, std::uint64_t> memory{}; ///< bytes by the broker's categories; empty: not known
};

/// A figure that the broker has not reported yet is 0: the queue then has no share in anything.
struct Queue {
    QueueKey key;
    std::string type{};
    std::string leader{};
    std::set<std::string> nodes{}; ///< with a replica
    std::uint64_t memory = 0;      ///< bytes, of the leader's process
    std::uint64_t ready = 0;
    std::uint64_t unacknowledged = 0;
    std::uint64_t bytes = 0; ///< of all bodies
    std::uint64_t ram_bytes = 0;
    std::uint64_t segments = 0; ///< of a stream
    base::Told<std::uint64_t> consumers{};
    double published = 0; ///< messages per second
    double delivered = 0;
};

/// A user's connections from one address to one node.
struct Client {
    std::string user;
    std::string host;
    std::string node{};
    std::uint64_t connections = 0;
    std::uint64_t channels = 0;
    double received = 0; ///< by the broker, in bytes per second
    double sent = 0;
};

struct Facts {
    std::vector<Node> nodes{};
    std::vector<Queue> queues{};
    std::vector<Client> clients{};
    base::Told<double> opened{};     ///< connections per second
    std::optional<Client> churn{};   ///< who was seen to open most of them
    std::vector<std::string> gaps{}; ///< what is not known, and why
};

} // namespace rmqha::usage
