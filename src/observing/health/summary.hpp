#pragma once

#include "health/findings.hpp"

#include <string>
#include <vector>

/// What an OK rests on, and what stands beside it. All of it is pure.
namespace rmqha::health {

/// A plain fact that may be a loss, or may be intended. It has no code, and costs nothing.
struct Note {
    Object object;
    std::string text;
};
/// Without `of_flow`, only those from the logs.
std::vector<Note> notes_of(Snapshot const& snapshot, bool of_flow = true);

/// "240 messages acknowledged in the last minute"; empty if the broker does not count them.
std::string work_text(Snapshot const& snapshot);

/// What `findings` say was skipped, in a few words each: "stuck consumers", "logs".
std::vector<std::string> unchecked_in(std::vector<Finding> const& findings);

/// The same for what could not be asked: "partitions", "queues of other vhosts".
std::vector<std::string> unknown_in(std::vector<Finding> const& findings);

/// Whether it says that the user may not see the queues of all vhosts.
bool is_about_hidden_queues(Finding const& finding);

} // namespace rmqha::health
