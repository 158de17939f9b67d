#pragma once

#include "base/advice.hpp"
#include "runner/runner.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

/// Work on a cluster that takes several steps: look -> decide -> one step -> look again, until all is done or a person
/// is needed. What differs from one kind of work to the next are its looks and its pure decisions.
namespace rmqha::procedure {

struct Command {
    std::string node;
    std::variant<runner::Act, std::vector<std::string>> what;
    std::string cookie_of = {}; ///< its standard input is the Erlang cookie of this node, or k_new_cookie
    std::string input = {};     ///< its standard input; a secret when it is a cookie
    base::Duration time = std::chrono::minutes(5); ///< on a busy machine join_cluster takes a while
    bool offline = false;                          ///< on the files of a stopped node: see Runner::run_offline()
};
inline constexpr char const* k_new_cookie = "new"; ///< no node can be called so

/// A queue of which a step loses messages.
struct LostQueue {
    enum class Loss {
        queue,    ///< it is deleted
        copy,     ///< what only `node` knows or holds under this name, apart from the cluster
        messages, ///< some of them
    };
    std::string vhost;
    std::string name;
    std::string node; ///< that has the messages
    Loss loss = Loss::queue;
    std::string text{}; ///< its label, and what is known of it
    /// Those that are declared again with it: the exchange, and the key and arguments. Nothing: it loses all.
    std::optional<std::set<std::pair<std::string, std::string>>> bindings{};
};

/// What a step is to achieve, besides that its reason goes away and that it loses no more than it says.
struct Expectation {
    std::set<std::string> keeps{};    ///< nodes whose data goes on
    std::set<std::string> discards{}; ///< nodes whose data gives way
    int tries = 1;                    ///< more, if the broker may put it off while another change is under way
};

/// One thing to do, by commands that follow each other.
struct Step {
    std::string code; ///< stable: "start", "replace", ...
    std::string node;
    std::string reason;
    std::string loss; ///< what is gone for good afterwards; empty: nothing, so nobody has to be asked
    std::vector<Command> commands;
    bool finishing = false;                  ///< should it fail, the work is done all the same
    bool is_checked = false;                 ///< its result is checked afterwards, and it is repeated if need be
    std::vector<LostQueue> lost_queues = {}; ///< all that `loss` sums up
    std::string condition = {};              ///< of a dry run: what it depends on, which is not known yet
    bool starts_empty = false;               ///< it starts its node without data
    bool lists_queues_again = false;         ///< between a stop and a removal: see recover::run_step()
    /// Vhost and name of queues that have no process, and so lose nothing when their node stops.
    std::set<std::pair<std::string, std::string>> dead_queues = {};
    Expectation expects = {};
};

struct Done {};
/// How far that has come which is waited for. It has made progress when a counter is new, or higher than ever before.
struct Progress {
    static constexpr std::chrono::minutes k_usual_patience{3};

    /// Of something that only goes from one named stage to the next.
    explicit Progress(std::string stage, base::Duration limit = k_usual_patience)
        : counters{{std::move(stage), 0}}, patience(limit)
    {
    }

    /// Of a wait that its work ends in good time by itself.
    static Progress limited() { return Progress("", base::Duration::max()); }

    std::map<std::string, std::uint64_t> counters;
    base::Duration patience; ///< without progress
};
/// Time will tell.
struct Wait {
    std::string node; ///< at which to look
    std::string reason;
    Progress progress;
};
/// A person has to do something first.
struct Stuck {
    std::string node;
    std::string reason;
    base::Advice remedy;
    std::vector<Command> commands = {}; ///< that the remedy ends with
};
using Decision = std::variant<Done, Step, Wait, Stuck>;

} // namespace rmqha::procedure
