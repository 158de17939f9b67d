#pragma once

#include "health/snapshot.hpp"

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

/// Nodes that fail: seen, decided on, acted upon.
/// Nodes that fail: since when, and what is done about it.
namespace rmqha::failover {

/// How a node counts, once it has been seen so often enough.
enum class Standing {
    up,
    draining, ///< in maintenance
    down,     ///< takes no clients from here: down, silent, or unreachable
};
std::string_view to_string(Standing standing);
/// Nothing for another word.
std::optional<Standing> standing_of(std::string_view word);

struct WatchOptions {
    int down_after = 3; ///< looks in a row that see it down until it counts as down; at least 1
    int up_after = 2;   ///< and the other way
};

/// How long a look waits for a node to let us in, by the time from one look to the next. Long, as a slow node has not
/// failed; yet with looks every second one that freezes must be found within 5 s: in one look, and seen in two more.
base::milliseconds login_time(base::milliseconds interval);

/// One node as it counts.
struct Watched {
    std::string address; ///< host:port as configured, which tells it apart
    std::string name;    ///< Erlang name, else the address
    Standing standing = Standing::up;
    health::NodeState state = health::NodeState::running; ///< as seen last
    std::string why;                                      ///< what that rests on
    std::optional<int> score;                             ///< of the node, as health_based sees it
    /// When it was first seen otherwise than it counts; nothing when it is as it counts.
    std::optional<std::chrono::system_clock::time_point> otherwise_since;
    int otherwise = 0; ///< looks in a row that saw it so
};

/// What one look made of the nodes.
struct Look {
    std::vector<Watched> nodes; ///< the configured ones, in their order
    std::string held;           ///< why nothing was judged: too few nodes answer; empty when all was
};

/// Turns looks into standings, slowly: one bad look, or one good, decides nothing. When no majority of the configured
/// nodes answers in any way, we may be the one cut off: then nothing is judged, whatever was seen. Pure but for its
/// memory. Not thread-safe.
class Watch {
public:
    explicit Watch(WatchOptions const& options) : m_options(options) {}
    /// Goes on where another watch was: with the nodes of its last look.
    Watch(WatchOptions const& options, std::vector<Watched> const& before);

    Look look(health::Snapshot const& snapshot);

private:
    WatchOptions const m_options;
    std::map<std::string, Watched> m_nodes; ///< by address
};

} // namespace rmqha::failover
