#pragma once

#include "topology/model.hpp"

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
    std::string key;      ///< what --accept names: "max-length", "dead-letters", "route"
    std::string text;     ///< lower case, without the object's name, so that equal ones can be shown once
    std::string remedy{}; ///< a full sentence, or empty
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

/// For commands whose losses are what the user asks for: only what is unknown has to be accepted.
std::vector<Difference> unaccepted_unknowns(std::vector<Difference> differences, std::set<std::string> const& accepted);

/// The losses as a part of a question: `risk losing messages of queue "a" and 2 more`. Empty when there are none.
std::string risk_text(std::vector<Difference> const& differences);

/// Throws Error(no) that names these differences and their keys, unless there are none.
void refuse(std::vector<Difference> const& obstacles);

} // namespace rmqha::topology
