#pragma once

#include "cmd/cli/command.hpp"
#include "cmd/queue/move_page.hpp"

#include "cluster/connector.hpp"
#include "messaging/consumer.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace rmqha::cmd {

/// Which messages move, and how.
struct MoveOrder {
    std::string from;
    std::string to; ///< empty: each dead letter goes back to its origin
    bool copy = false;
    bool follow = false; ///< do not stop when the source is empty
    bool verify = false; ///< read the target afterwards
    std::optional<std::uint64_t> count;
    double rate = 0; ///< messages per second; 0: as fast as possible
    std::uint16_t window = 1000;
    base::milliseconds idle_timeout{1'000};

    char const* verb() const { return copy ? "copy" : "move"; }
};

/// Messages from a queue of one vhost to one of another, or of the same, with progress on the console. `there` has a
/// stop of its own, which this uses up.
class Move {
public:
    /// Throws Error when one of the queues does not exist, or cannot be read that way.
    Move(Context& here, Context& there, MoveOrder order);

    std::uint64_t messages() const noexcept { return m_messages; } ///< that were ready at the beginning
    /// Whether there is nothing to move. Of a quorum queue that says so this is not sure: it may have no leader.
    bool empty() const noexcept { return m_messages == 0 && m_kind.classic; }
    /// What was done so far.
    MoveReport const& report() const noexcept { return m_report; }
    /// Throws what ended it; report() is complete even then.
    void run();

private:
    struct QueueKind {
        bool classic = false;
        bool stream = false;
        std::optional<std::int64_t> delivery_limit; ///< of a quorum queue; nothing: none
    };

    static QueueKind kind_of(Context& context, std::string const& queue, std::string const& version);
    void check_source(std::uint32_t consumers) const;
    std::uint64_t remaining();
    void verify(messaging::ConsumeOptions const& source, std::vector<std::uint64_t> const& published);

    Context& m_here;
    Context& m_there;
    MoveOrder const m_order;
    cluster::Connector m_source;
    cluster::Connector m_target;
    QueueKind m_kind;
    std::uint64_t m_messages = 0;
    MoveReport m_report;
};

} // namespace rmqha::cmd
