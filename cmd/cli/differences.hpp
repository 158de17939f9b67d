#pragma once

#include "cmd/cli/change.hpp"
#include "cmd/cli/options.hpp"

#include "output/layout.hpp"
#include "topology/difference.hpp"
#include "topology/waiting.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace rmqha::cmd {

// How every command that changes what happens to messages reports it.

/// --accept, which Context::accepted() then has. Refuses a word that is a misspelt key.
Option add_accept(Command command);
/// For a command with these keys alone: refuses any other word.
Option add_accept(Command command, std::vector<std::string> const& keys, std::string const& help);
/// For a command that stops nodes or disconnects clients, with the keys of what that can cost them, and `more`.
Option add_accepted_losses(Command command, std::vector<std::string> const& more = {});

/// Whether it is in the manual, or has the form of a queue argument.
bool is_known_key(std::string const& word);
base::Error unknown_key_error(std::string const& word);

/// A paragraph for each difference, the gravest first; what several objects share is said once. Those among
/// `obstacles` name their --accept key. Empty when there are none. Pure.
std::string differences_page(std::vector<topology::Difference> const& differences,
                             std::vector<topology::Difference> const& obstacles, output::Layout layout);

/// That page on stderr, before a question or a refusal; nothing when it is empty.
void note_differences(Context& context, std::vector<topology::Difference> const& differences,
                      std::vector<topology::Difference> const& obstacles);

/// Returns the waiting messages that would lose their way.
std::vector<topology::Waiting> warn_of_messages_hit(Context& context,
                                                    std::vector<topology::Difference> const& differences);

/// Of a change to queues, exchanges or policies. Warns of those messages, and adds them to the `question`, unless that
/// is empty. Those of a delayed exchange are an obstacle.
ChangePlan plan_with_waiting(Context& context, std::string question, std::vector<topology::Difference> differences,
                             std::vector<topology::Difference> objections);

/// The obstacle of a change whose effect on the queues the broker has not reported in time.
topology::Obstacle unchecked_effect(std::string const& reason);

/// The page as a JSON array, for the key "differences". Pure.
nlohmann::ordered_json differences_json(std::vector<topology::Difference> const& differences,
                                        std::vector<topology::Difference> const& obstacles);

} // namespace rmqha::cmd
