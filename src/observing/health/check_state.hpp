#pragma once

#include "base/advice.hpp"
#include "flow/history.hpp"
#include "health/findings.hpp"
#include "health/out_of_sight.hpp"

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

/// What `monitor check` remembers from one run to the next.
namespace rmqha::health {

/// A problem as the runs up to now have seen it.
struct SeenProblem {
    int runs = 0;          ///< in a row, the last one included
    int critical_runs = 0; ///< as critical, in a row
    std::chrono::system_clock::time_point since{};
    Severity severity = Severity::ok; ///< as it counted in the last run; ok: it did not count
    std::string evidence;
    base::Advice remedy;
    std::string cause{};                          ///< empty in files of older versions
    std::chrono::system_clock::time_point seen{}; ///< last; the epoch in files of older versions
    std::string cluster{};                        ///< as it was called when the problem began to count
};

/// What a command is told of a problem.
struct Notice {
    std::string command; ///< a line for the shell
    std::string code;
    std::string object;
    std::string text;                              ///< what it reads
    int tries = 0;                                 ///< in vain; not those it could not be begun for
    std::chrono::system_clock::time_point since{}; ///< of the first try; the epoch: there was none
    Severity severity = Severity::ok;              ///< of the problem, or as it was; ok: not known
    std::string together{}; ///< notices of which this is equal go to one run of the command; empty: it goes alone
};

struct CheckState {
    std::map<std::pair<std::string, Object>, SeenProblem> problems; ///< by code and object
    std::map<std::string, base::milliseconds> uptimes;              ///< by node, as last told
    std::map<std::string, std::string> names;                       ///< of nodes by "host:port", as last told
    std::vector<Notice> untold;                                     ///< commands have not taken them yet
    std::chrono::system_clock::time_point updated{};                ///< the last run; the epoch: there was none
    flow::History flow{};
};

/// By cluster: one file serves several.
using CheckStates = std::map<std::string, CheckState>;

/// The file's text read; nothing when it is damaged or of another version. Throws nothing.
std::optional<CheckStates> parse_check_states(std::string const& text);
/// Of a text that it does not take: whether that may be a damaged file of this kind, and not something else, which
/// nobody may replace. Throws nothing.
bool may_be_check_states(std::string const& text);
/// What parse_check_states() reads; clusters not checked for 30 days before `now` are left out.
std::string to_text(CheckStates const& states, std::chrono::system_clock::time_point now);

/// A problem that is there, but has not been seen often enough yet.
struct PendingProblem {
    Finding finding;
    int runs = 1; ///< in a row
};

/// A problem that counted in the run before and is gone.
struct GoneProblem {
    std::string code;
    Object object;
    std::chrono::system_clock::time_point since{};
    Severity severity = Severity::ok; ///< as it counted
    std::string cause{};              ///< as Finding has it; empty: not known
    std::string cluster{};            ///< as SeenProblem has it; empty: not known
};

/// Since when problems have been there, by code and object.
using Since = std::map<std::pair<std::string, Object>, std::chrono::system_clock::time_point>;

struct Judgement {
    std::vector<Finding> counting; ///< the worst first; what was skipped stays among them
    std::vector<Finding> begun;    ///< of these, what did not count in the run before, or not with this severity
    std::vector<PendingProblem> pending;
    std::vector<GoneProblem> gone;
    std::vector<Notice> untold; ///< what earlier runs left to tell
    Since since;                ///< of what counts
    bool changed = false;       ///< something counts that did not, or no longer, or more or less than before
    std::size_t silenced = 0;   ///< restarts
};

struct JudgeOptions {
    int runs = 1;                ///< how many in a row make a problem count, 1 and more
    std::set<std::string> codes; ///< looked for in this run; others are left alone
    std::chrono::system_clock::time_point now{};
    OutOfSight out_of_sight{}; ///< stays as it was
    std::vector<Silence> silences{}; ///< for the restarts that a state file adds
    std::string cluster{};           ///< what this run calls it
};

/// For Snapshot::unsynced_since: what the runs up to now have seen. Pure.
UnsyncedSince unsynced_since(CheckState const& state);

/// NODE-RESTARTED for each node that has been up for less than when it was last seen, or than has passed since the last
/// run; remembers how long each is up now. Comes before judge(), which takes the time of this run. Pure.
std::vector<Finding> restarts_of(CheckState& state, Snapshot const& snapshot);

/// Adds a run to `state` and says which of its findings count: those seen in the last `runs` runs, as critical only
/// when all of these saw it critical. A problem that is no longer there is gone at once; but one that could not be
/// looked for stays as it was. A restart is over when the next run looks: it counts at once, as does that the check
/// itself could not be done (NOT-CHECKED). What could not be asked counts at once when there has been no run before to
/// rely on. Pure.
Judgement judge(CheckState& state, std::vector<Finding> const& findings, JudgeOptions const& options);

} // namespace rmqha::health
