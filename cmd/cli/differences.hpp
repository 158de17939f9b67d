#pragma once

#include "cmd/cli/options.hpp"

#include "output/layout.hpp"
#include "topology/difference.hpp"

#include <nlohmann/json_fwd.hpp>

#include <set>
#include <string>
#include <vector>

namespace rmqha::cmd {

// How every command that changes what happens to messages reports it.

/// The keys of --accept.
struct Accepted {
    std::vector<std::string> words;

    std::set<std::string> keys() const { return {words.begin(), words.end()}; }
};
/// For a command that objects to differences: warns of a word that is none of their keys.
Option add_accept(Command command, Accepted& accepted);
/// For a command with these keys alone: refuses any other word.
Option add_accept(Command command, Accepted& accepted, std::vector<std::string> const& keys, std::string const& help);

/// A paragraph for each difference, the gravest first; what several objects share is said once. Those among
/// `obstacles` name their --accept key. Empty when there are none. Pure.
std::string differences_page(std::vector<topology::Difference> const& differences,
                             std::vector<topology::Difference> const& obstacles, output::Layout layout);

/// That page on stderr, before a question or a refusal; nothing when it is empty.
void note_differences(Context& context, std::vector<topology::Difference> const& differences,
                      std::vector<topology::Difference> const& obstacles);

/// For a dry run: warns of the waiting messages that passes_gate() would ask about.
void warn_of_messages_hit(Context& context, std::vector<topology::Difference> const& differences);

/// The gate before a change: shows the differences, and throws Error(no) at obstacles. Then it asks if messages that
/// wait now would be lost, and in any case before `action` ("delete policy \"a\""), unless that is empty.
bool passes_gate(Context& context, std::string const& action, std::vector<topology::Difference> const& differences,
                 std::vector<topology::Difference> const& obstacles);

/// The page as a JSON array, for the key "differences". Pure.
nlohmann::ordered_json differences_json(std::vector<topology::Difference> const& differences,
                                        std::vector<topology::Difference> const& obstacles);

} // namespace rmqha::cmd
