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
    std::map<std::string, std::uint64_t> memory{};    ///< bytes by the broker's categories; empty: not known
    std::optional<std::uint64_t> hard_memory_limit{}; ///< of its container or unit
    bool has_lower_hard_limit = false;                ///< it is killed before it blocks publishers
};

/// A queue has no share in anything as long as the broker has not reported its figures.
struct Queue {
    QueueKey key;
    std::string type{};
    std::string leader{};
    std::set<std::string> nodes{};      ///< with a replica
    base::Told<std::uint64_t> memory{}; ///< bytes, of the leader's process
    base::Told<std::uint64_t> ready{};
    base::Told<std::uint64_t> unacknowledged{};
    base::Told<std::uint64_t> bytes{}; ///< of all bodies
    base::Told<std::uint64_t> ram_bytes{};
    base::Told<std::uint64_t> segments{}; ///< of a stream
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
    base::Told<std::uint64_t> channels{}; ///< of those connections that have reported theirs
    double received = 0;                  ///< by the broker, in bytes per second
    double sent = 0;
};

struct Facts {
    std::string version{};
    std::vector<Node> nodes{};
    std::vector<Queue> queues{};
    std::vector<Client> clients{};
    base::Told<std::uint64_t> connections{};
    base::Told<double> opened{};     ///< connections per second
    std::optional<Client> churn{};   ///< who was seen to open most of them
    std::vector<std::string> gaps{}; ///< what is not known, and why
    bool has_all_queues = true;
};

} // namespace rmqha::usage
