#pragma once

#include "base/advice.hpp"
#include "topology/model.hpp"

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::topology {

/// How much a difference matters, the least first.
enum class Impact {
    note,    ///< no message is treated worse
    change,  ///< clients would notice, but no message is lost
    unknown, ///< rmqha cannot tell
    loss,    ///< messages can be lost
};
/// "note", "change", "unknown", "loss".
std::string_view to_string(Impact impact);

/// One way in which messages would be treated differently after a change.
struct Difference {
    Impact impact = Impact::change;
    Object object;
    std::string key;       ///< what --accept names: "max-length", "dead-letters", "route"
    std::string text;      ///< lower case, without the object's name, so that equal ones can be shown once
    base::Advice remedy{}; ///< a full sentence, or empty
    std::string vhost{};
    std::string change{}; ///< of a setting: `text` without the effect

    bool operator==(Difference const&) const = default;
};

/// How the queue `object` would treat messages differently. What is not known is not included: see unknowns_of().
std::vector<Difference> differences(Object const& object, QueueBehavior const& before, QueueBehavior const& after);

/// What is not known about an object, as differences.
std::vector<Difference> unknowns_of(Object const& object, std::vector<Unknown> const& unknown);

/// All that would be different for messages of queues and exchanges that exist `before`: limits, dead-lettering,
/// routes, and what is not known about the objects that the change touches. That a deleted queue takes its messages
/// along is not listed; where other messages no longer arrive is. Pure; nearly linear in the size of both.
std::vector<Difference> differences(Model const& before, Model const& after);

/// The differences of at least this impact whose key is not accepted. "x-max-length" also accepts "max-length".
std::vector<Difference> unaccepted(std::vector<Difference> differences, Impact least,
                                   std::set<std::string> const& accepted);
bool is_accepted(std::string const& key, std::set<std::string> const& accepted);

/// Those that need --accept: what is unknown, and each loss that the change is not for. It is for the routes that it
/// removes and the objects that it replaces, and for the limits of which `is_stated` says so; that may be null.
std::vector<Difference> objections_among(std::vector<Difference> differences,
                                         std::function<bool(Difference const&)> const& is_stated = {});

/// What keeps a change from being made until --accept names its key.
struct Obstacle {
    std::string key;
    std::string text;      ///< with its object
    base::Advice remedy{}; ///< a full sentence, or empty
};
/// The gravest first.
std::vector<Obstacle> obstacles_of(std::vector<Difference> differences);

/// Throws Error(no) that names the first of them and all their keys, unless there are none. `outcome`: a sentence.
void refuse_obstacles(std::vector<Obstacle> const& obstacles, char const* outcome);
/// The same for differences, before anything was changed.
void refuse(std::vector<Difference> const& obstacles);

} // namespace rmqha::topology
