#pragma once

#include "base/advice.hpp"
#include "usage/families.hpp"

// All pure. Each list has the largest first.
namespace rmqha::usage {

struct Share {
    std::string name;
    std::uint64_t bytes = 0;
};

/// The broker's categories, put together as operators think of them.
std::vector<Share> memory_categories(Node const& node);

/// Something that takes a resource, and can be changed.
struct Cause {
    std::string kind; ///< stable: "backlog", "unacknowledged", "connections", "queues", "write-ahead-log", "binaries"
    std::uint64_t amount = 0; ///< bytes or descriptors; an estimate
    std::string text{};
    base::Advice remedy{};
};

/// The broker does not say whose the binaries are without a request that is dangerous here. They are put down to the
/// messages that queues keep in memory, then to connections, and the rest to the write-ahead log of quorum queues,
/// in the releases in which that keeps consumed messages.
std::vector<Cause> memory_causes(Facts const& facts, std::string const& node);
std::vector<Cause> descriptor_causes(Facts const& facts, std::string const& node);

/// What a queue keeps on the disk of each replica, as far as the API shows it: its bodies, or all segments but the
/// last.
std::uint64_t disk_bytes(Queue const& queue);

/// Of twenty or more queues without consumers.
std::vector<Family> unused_families(Facts const& facts);

} // namespace rmqha::usage
