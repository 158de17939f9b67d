#pragma once

#include "topology/topology.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::migration {

/// What became of one pass over the messages that a queue held at its beginning.
struct Pass {
    std::uint64_t moved = 0;
    bool target_full = false; ///< the rest has stayed
};

/// The vhost in which queues are replaced. All calls may be repeated; they throw base::Error and Interrupted.
class VhostClient {
public:
    VhostClient() = default;
    VhostClient(VhostClient const&) = delete;
    VhostClient& operator=(VhostClient const&) = delete;
    virtual ~VhostClient() = default;

    virtual std::optional<topology::Queue> find(std::string const& queue) = 0; ///< as it is now
    virtual void declare(std::string const& queue, topology::Arguments const& arguments) = 0;
    /// Deletes the queue if it is known to have no messages, acknowledged or not, and no consumers. False: it stays.
    virtual bool remove_unused(std::string const& queue) = 0;

    /// Whether the queue is seen to get no message for a moment.
    virtual bool is_idle(std::string const& queue) = 0;

    virtual std::vector<topology::Binding> bindings(std::string const& queue) = 0;
    /// Returns when the broker lists all of them with the same arguments.
    virtual void bind(std::vector<topology::Binding> const& bindings) = 0;
    virtual void unbind(std::vector<topology::Binding> const& bindings) = 0;

    virtual void set_policy(management::Policy const& policy) = 0;
    virtual void remove_policy(std::string const& name) = 0; ///< if there is one

    virtual Pass move(std::string const& from, std::string const& to) = 0;
};

} // namespace rmqha::migration
