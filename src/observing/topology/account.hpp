#pragma once

#include <cstdint>
#include <optional>

namespace rmqha::topology {

/// What became of the messages that a queue or file had at the start, and of those that have arrived since. The
/// summary, the JSON and the exit code of each command that takes, copies or deletes messages follow from it.
struct Account {
    std::uint64_t handled = 0;    ///< each once, however often it was delivered
    std::uint64_t left = 0;       ///< on purpose: not selected, beyond the count, or new and not part of the job
    std::uint64_t remaining = 0;  ///< wanted, and still there
    std::uint64_t undecided = 0;  ///< the selection could not judge them
    std::uint64_t unreadable = 0; ///< AMQP 0-9-1 does not deliver them
    /// Unacknowledged by other clients; nothing: there are consumers, and what they hold could not be counted.
    std::optional<std::uint64_t> held = 0;
    std::uint64_t unknown = 0; ///< neither seen nor still there: expired, or taken by others
    std::uint64_t lost = 0;    ///< dropped at a delivery limit, or not found in the target; they may also be handled

    /// Whether nothing is left to do or to doubt. Otherwise the exit code is 3.
    bool is_settled() const { return remaining + undecided + unreadable + unknown + lost == 0 && held == 0U; }
};

/// What a run has seen of its source.
struct Evidence {
    std::uint64_t before = 0;             ///< ready at the start
    std::optional<std::uint64_t> after{}; ///< ready at the end; nothing: not known
    std::optional<std::uint64_t> count{}; ///< so many handled messages are enough
    bool selects = false;                 ///< any message that was not read may be wanted
    bool removes = false;                 ///< handled messages leave the source
    bool empties = false;                 ///< new messages are part of the job
    std::uint64_t handled = 0;
    std::uint64_t repeated = 0;  ///< at most so many of those were handled twice
    std::uint64_t skipped = 0;   ///< not selected
    std::uint64_t undecided = 0; ///< of those
    std::uint64_t dropped = 0;   ///< when they went back
    std::uint64_t unreadable = 0;
    bool leaves_unreadable = false; ///< that was accepted
    std::optional<std::uint64_t> held = 0;
};

/// `all` less `used`, but not below 0.
inline std::uint64_t rest_of(std::uint64_t all, std::uint64_t used)
{
    return all > used ? all - used : 0;
}

/// Pure.
Account account_of(Evidence const& evidence);

} // namespace rmqha::topology
