#pragma once

#include "base/clock.hpp"
#include "base/parallel.hpp"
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

/// What a queue says of itself at once. A busy quorum queue says 0 for both.
struct Usage {
    std::uint64_t ready = 0;
    std::uint64_t consumers = 0;
};

/// Whether messages are known to be in a queue. If not, one that says it is empty is not read, which would take a
/// second.
enum class Expect { nothing, messages };

/// What VhostClient::declare() throws at a limit of the number of queues.
class QueueLimitReached : public base::Error {
public:
    using Error::Error;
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
    virtual Usage usage(std::string const& queue) = 0;
    /// Deletes the queue if it is known to have no messages, acknowledged or not, and no consumers. False: it stays.
    /// A spare queue may have consumers: it counts that of an earlier move while the node of its connection is down.
    /// `since` is a time at which it had neither bindings nor consumers. The wait that makes sure counts from then, so
    /// queues with the same time wait once.
    virtual bool remove_unused(std::string const& queue, base::TimePoint since) = 0;

    virtual std::vector<topology::Binding> bindings(std::string const& queue) = 0;
    /// Returns when the broker lists all of them with the same arguments.
    virtual void bind(std::vector<topology::Binding> const& bindings) = 0;
    virtual void unbind(std::vector<topology::Binding> const& bindings) = 0;

    virtual void set_policy(management::Policy const& policy) = 0;
    virtual void remove_policy(std::string const& name) = 0; ///< if there is one

    virtual Pass move(std::string const& from, std::string const& to, Expect expect) = 0;

    /// Runs jobs that make the calls above, several at once if it can.
    [[nodiscard]] virtual base::Failures run(std::size_t count, base::Job const& job) = 0;
    virtual base::TimePoint now() = 0;
    virtual void pause(base::milliseconds time) = 0;
};

} // namespace rmqha::migration
