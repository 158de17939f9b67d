#pragma once

#include "session/session.hpp"
#include "transfer/passage.hpp"

#include "cluster/connector.hpp"
#include "messaging/consumer.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace rmqha::transfer {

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

struct QueuePlace {
    std::string queue;
    std::string vhost;
    std::string context; ///< empty: the one in force
};

/// What `queue move` and `queue copy` have done.
struct MoveReport {
    bool copy = false;
    QueuePlace from;
    std::optional<QueuePlace> to; ///< nothing: where each message came from
    Tally tally;
    bool worn_out = false;
    std::uint64_t reconnects = 0;
    std::uint64_t missing = 0;
    std::uint64_t remaining = 0; ///< that the source still held at the end, though all were wanted
    /// Of the published messages, those that the target does not hold; nothing when not asked or not known.
    std::optional<std::uint64_t> lost{};
    base::Duration elapsed{};
};

/// Called from another thread, at most 10 times a second; may be null. `total`: where it is known.
using MoveProgress = std::function<void(messaging::Ledger const&, std::size_t in_flight, std::string const& node,
                                        std::optional<std::uint64_t> total)>;

/// Messages from a queue of one vhost to one of another, or of the same, with notes on the console. `there` has a
/// stop of its own, which this uses up.
class Move {
public:
    /// Throws Error when one of the queues does not exist, or cannot be read that way.
    Move(session::Session& here, session::Session& there, MoveOrder order);

    std::uint64_t messages() const noexcept { return m_messages; } ///< that were ready at the beginning
    /// Whether there is nothing to move. Of a quorum queue that says so this is not sure: it may have no leader.
    bool empty() const noexcept { return m_messages == 0 && m_kind.classic; }
    /// What was done so far.
    MoveReport const& report() const noexcept { return m_report; }
    /// Throws what ended it; report() is complete even then.
    void run(MoveProgress const& progress);

private:
    struct QueueKind {
        bool classic = false;
        bool stream = false;
        std::optional<std::int64_t> delivery_limit; ///< of a quorum queue; nothing: none
    };

    static QueueKind kind_of(session::Session& context, std::string const& queue, std::string const& version);
    void check_source(std::uint32_t consumers) const;
    std::uint64_t remaining();
    void verify(messaging::ConsumeOptions const& source, std::vector<std::uint64_t> const& published);

    session::Session& m_here;
    session::Session& m_there;
    MoveOrder const m_order;
    cluster::Connector m_source;
    cluster::Connector m_target;
    QueueKind m_kind;
    std::uint64_t m_messages = 0;
    MoveReport m_report;
};

} // namespace rmqha::transfer
