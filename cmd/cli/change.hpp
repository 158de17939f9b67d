#pragma once

#include "cmd/cli/command.hpp"

#include "safety/harms.hpp"
#include "topology/difference.hpp"

#include <functional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::safety {
class Gate;
}

// The one way to change something, and the only place that asks the user. --yes agrees to what a command is for; any
// other loss needs --accept.
namespace rmqha::cmd {

struct ChangePlan {
    /// What the command is for, if that needs consent: `delete queue "a"`. Empty: it does not ask.
    std::string question{};
    std::vector<topology::Difference> differences{}; ///< shown before the question
    // Each of the next three needs --accept with its key.
    std::vector<topology::Difference> objections{};
    std::vector<topology::Obstacle> obstacles{}; ///< those that are not about a queue or an exchange
    safety::Harms harms{};                       ///< to other clients; those without a loss are only announced
    std::set<std::string> subjects{};            ///< what it changes; the plan after the answer must have no others
};

struct ChangeActions {
    /// Only reads. Called again after a person has answered, and while consumers take messages that would be lost.
    std::function<ChangePlan()> plan{};
    std::function<ExitStatus()> preview{}; ///< answers a dry run
    std::function<ExitStatus()> apply{};
    char const* declined = "nothing changed"; ///< the note after a "no"
    std::string cluster{};                    ///< for the question; empty: that of the context
    safety::Gate* gate = nullptr;             ///< to announce the harms, if the steps pass it again
    bool accepts_harms = false;               ///< an option of the command stands for the keys of all harms
    bool has_own_keys = false;                ///< --accept also takes words that its plan does not know
};

/// Plans, refuses what is not accepted, and previews, or asks and applies. Throws Error(no) for a loss that is not
/// accepted, and Error(usage) if nobody can be asked. Before `apply`, with_changed() is always false.
ExitStatus run_change(Context& context, ChangeActions const& change);

/// For a step that shows only while a change is applied. A person is asked, and so agrees to its losses too; with
/// --yes, they need --accept. Throws as run_change() does.
bool agree_to_step(Context& context, ChangePlan const& step, std::string const& cluster = {});

/// For set_action(): a change that has nothing to ask or to accept, and whose function shows its own preview.
template <typename Options, typename Result>
auto without_question(Result (*function)(Context&, Options const&))
{
    return [function](Context& context, Options const& options) {
        auto const act = [&]() -> ExitStatus { return function(context, options); };
        return run_change(context, {.preview = act, .apply = act});
    };
}

} // namespace rmqha::cmd
