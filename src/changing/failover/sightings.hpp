#pragma once

#include "base/clock.hpp"
#include "base/event_log.hpp"
#include "config/node.hpp"
#include "failover/controller.hpp"
#include "health/detection.hpp"

#include <chrono>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::failover {

/// Since when a node has been as it is, as looks up to now have seen it. What happened between two looks nobody knows:
/// it has become so between `otherwise` and `since`.
struct Sighting {
    health::Condition condition = health::Condition::running;
    std::chrono::system_clock::time_point since{}; ///< the first look that saw it so, without one since that did not
    std::optional<std::chrono::system_clock::time_point> otherwise{}; ///< the last look before, which did not
    health::Condition before = health::Condition::running;                            ///< and saw this instead
    std::chrono::system_clock::time_point seen{};                     ///< the last look
    std::string name{}; ///< Erlang name, as last told: when all nodes are down nobody tells it

    bool operator==(Sighting const&) const = default;
};

struct Sightings {
    std::map<std::string, Sighting> nodes;           ///< by address, else by name
    std::chrono::system_clock::time_point updated{}; ///< the last look

    bool operator==(Sightings const&) const = default;
};

/// What `nodes` are remembered by.
std::string key_of(health::Node const& node);

/// When others saw nodes up last, by name.
using SeenUp = std::map<std::string, std::chrono::system_clock::time_point>;

/// As the controllers of this user have written it into the history. Throws Error(config).
SeenUp seen_up(base::History const& history);

/// Adds a look taken at `taken`. A failed node that was `up` since the last one has failed anew. One that is older than
/// the last, of a slower process, changes nothing; but when the clock was set back by more than an hour all begins
/// anew. Nodes not seen for 30 days are forgotten. Pure.
void add_look(Sightings& sightings, std::vector<health::Detected> const& nodes,
              std::chrono::system_clock::time_point taken, SeenUp const& up = {});

/// Since when the node has been as it is, for people: a node that runs tells itself since when, unless it has been seen
/// otherwise later than that (its Erlang has run on). Nothing without a look of that kind. Pure.
std::optional<std::chrono::system_clock::time_point> since(health::Detected const& node, Sightings const& sightings,
                                                           std::chrono::system_clock::time_point taken);

/// The nodes that the look at `taken`, the last one, saw otherwise than the one before did. Pure.
std::vector<Event> changes_in(Sightings const& sightings, std::vector<health::Detected> const& nodes,
                              std::chrono::system_clock::time_point taken);

/// The file's text read; nothing when it is damaged or of another version. Throws nothing.
std::optional<Sightings> parse_sightings(std::string const& text);
std::string to_text(Sightings const& sightings);

/// A file of sightings (0600, with a lock file next to it) that several processes may use at once.
class SightingsFile {
public:
    explicit SightingsFile(std::filesystem::path path) : m_path(std::move(path)) {}

    /// $XDG_STATE_HOME/rmqha/failover/seen-HASH.json, one for the same nodes in any order.
    static std::filesystem::path path_for(std::vector<config::Node> const& nodes);

    /// Adds a look to those in the file, as add_look() does, and returns them all. When the file cannot be read,
    /// written or, until the deadline, locked, there is this look alone, and a note says why. Throws nothing.
    Sightings add(std::vector<health::Detected> const& nodes, std::chrono::system_clock::time_point taken,
                  base::TimePoint deadline, SeenUp const& up = {});

    std::vector<std::string> const& notes() const noexcept { return m_notes; }

private:
    std::filesystem::path m_path;
    std::vector<std::string> m_notes;
};

} // namespace rmqha::failover
