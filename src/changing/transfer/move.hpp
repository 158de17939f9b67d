#pragma once

#include "session/session.hpp"
#include "topology/account.hpp"
#include "topology/difference.hpp"
#include "transfer/forwarder.hpp"
#include "transfer/passage.hpp"
#include "transfer/safety_copy.hpp"
#include "transfer/selection.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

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
    /// Go on until the source is idle. Otherwise no more messages are taken than it held at the start.
    bool until_idle = false;
    /// How long a message is offered to a full target that has consumers; 0: the move ends when the target is full.
    base::milliseconds full_timeout{0};
    std::set<std::string> accepted{}; ///< keys of differences
    bool compared = false;            ///< the caller has compared the settings of source and target
    /// The target stands in for the source, so what its length limits drop, those of the source would have dropped.
    bool same_queue = false;
    /// It will not run: send the broker nothing but questions. Permissions are then not tried out.
    bool preview = false;
    bool retry = false;    ///< without `to`: only to the queue where each has died, not through its exchange
    Selection selection{}; ///< `count` counts the selected messages; not with `follow`
    Keys keys = Keys::as_needed;
    std::string origin_header{}; ///< see origin_of()
    /// A message stays if it would lose fields or begin a long delay again, unless that is accepted.
    bool keeps_intact = false;
    bool stands_alone = false; ///< else it is a step of a caller who has a lock, and counts what stays
    /// Changes the encoded properties of each message; may be null.
    std::string (*edit_properties)(std::string const& encoded) = nullptr;

    std::function<void(amqp::Delivery const&)> observe{}; ///< sees each message before it is forwarded

    char const* verb() const { return copy ? "copy" : retry ? "retry" : "move"; }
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
    std::optional<QueuePlace> to;                    ///< nothing: where each message came from
    std::vector<topology::Difference> differences{}; ///< known beforehand
    Tally tally{};
    Alterations alterations{};
    std::string hazard_key{};                ///< of --accept, if a message failed because the target would have lost it
    std::string hazard_text{};               ///< how
    std::vector<std::string> full_origins{}; ///< whose length limit explains why dead letters were refused
    std::uint64_t reconnects = 0;
    std::uint64_t missing = 0;
    topology::Account account{};
    /// Of the published messages, those that the target does not hold; nothing when not asked or not known.
    std::optional<std::uint64_t> lost{};
    base::Duration elapsed{};
    bool retry = false;
    std::vector<std::string> where{}; ///< the conditions of the selection
    std::uint64_t without_age = 0;    ///< not selected because their age is not known
    Dropped dropped{};                ///< by the source
    bool is_from_stream = false;

    /// Whether messages may have had AMQP 1.0 fields, which are neither moved nor verified.
    bool may_lack_amqp10_fields() const;
};

/// Called from another thread, at most 10 times a second; may be null. `total`: where it is known.
using MoveProgress = std::function<void(messaging::Ledger const&, std::size_t in_flight, std::string const& node,
                                        std::optional<std::uint64_t> total)>;

/// Messages from a queue of one vhost to one of another, or of the same, with notes on the console.
class Move {
public:
    /// Looks at both queues, and changes nothing. Throws Error when one does not exist, or cannot be read that way.
    Move(session::Session& here, session::Session& there, MoveOrder order);
    Move(Move const&) = delete;
    Move& operator=(Move const&) = delete;
    ~Move();

    /// That are to be moved, of those that were ready at the beginning.
    std::uint64_t messages() const;
    /// Whether there is nothing to move. Of a quorum queue that says so this is not sure: it may have no leader.
    bool empty() const;
    /// Why the limits of the target are not known; empty if they are.
    std::string why_target_unknown() const;
    /// Those of the report's differences that keep run() from starting.
    std::vector<topology::Difference> obstacles() const;
    /// What was done so far.
    MoveReport const& report() const noexcept;
    /// Throws Error(no) for obstacles, and what ended it; report() is complete even then. Also when there is nothing to
    /// move, it removes the temporary relay that a killed run has left.
    void run(MoveProgress const& progress);

private:
    class Run;
    std::unique_ptr<Run> m_run;
};

} // namespace rmqha::transfer
