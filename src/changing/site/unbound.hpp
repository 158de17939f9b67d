#pragma once

#include "site/links.hpp"
#include "site/probe.hpp"
#include "topology/difference.hpp"

#include <functional>

// Once a queue or a binding has been deleted, its copies may be all that is left of some messages. So its link is
// marked as unbound, the copies are put into the unrouted queue, and only then may they be trimmed, or the link be
// deleted.
namespace rmqha::site {

class Pair;
struct PairNames;

inline constexpr char const* k_only_copies_key = "only-copies"; ///< of --accept

/// The exchange type and routing key of each stale tap. An empty type stands for the queue itself.
using DeletedRoutes = std::set<std::pair<std::string, std::string>>;
using Unbound = std::map<QueueKey, DeletedRoutes>;

/// The links that have to be marked before their taps or inlets are changed. Pure.
Unbound unbound_links(SiteFacts const& active, SiteFacts const& standby, Record const& record);

/// The marks, which the standby stores. Both throw Error.
Unbound read_unbound(Site& standby, std::uint64_t epoch);
void write_unbound(Site& standby, std::uint64_t epoch, Unbound const& unbound);

/// Adds to the stored marks, and returns all. Needs lock_changes(). Throws Error.
Unbound mark_unbound(Pair& pair, Unbound const& more);

struct KeepOptions {
    SiteFacts const& active; ///< since its links were changed
    base::Duration probe_timeout;
    /// Makes `site run` give back the copies of a queue. Returns how many of the oldest came while its taps were right.
    std::function<std::uint64_t(QueueKey const&)> release;
};

/// Fills the unrouted queues, and removes the marks. Those of links that do not drain, or still have stale taps, stay.
/// The copies of a deleted queue are moved, or they would pass for those of a new one of that name. Needs
/// lock_changes(). Throws Error.
void keep_only_copies(Pair& pair, Unbound& unbound, KeepOptions const& options);

struct Deletions {
    std::array<SiteFacts const*, 2> sites; ///< by slot; may be null
    std::vector<LinkChange> const& links;
    std::set<std::string> vhosts{}; ///< at the standby
    Unbound kept{};
};

/// One for each queue that would be deleted, and may hold the only copies of its messages. Throws Error.
std::vector<topology::Obstacle> only_copy_obstacles(Pair& pair, Deletions const& deletions);

/// The command that moves the messages of one of rmqha's queues into `target` at the active site.
std::string move_back_command(PairNames const& from_and_to, QueueKey const& queue, std::string const& target);

} // namespace rmqha::site
