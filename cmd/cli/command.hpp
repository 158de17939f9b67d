#pragma once

#include "cmd/cli/traits.hpp"

#include "base/error.hpp"
#include "output/console.hpp"
#include "session/session.hpp"

#include <nlohmann/json_fwd.hpp>

#include <functional>
#include <map>
#include <set>
#include <vector>

namespace CLI {
class App;
class Option;
} // namespace CLI
namespace rmqha::cmd {

/// What the user has agreed to, and the way to ask for more, which only change.hpp can use.
class Confirmation {
public:
    using Ask = std::function<bool(std::string const& question)>;

    /// `ask` says yes at once if `assumes_yes`, and throws Error(usage) if nobody can be asked.
    Confirmation(Ask ask, bool assumes_yes, std::set<std::string> accepted)
        : m_ask(std::move(ask)), m_assumes_yes(assumes_yes), m_accepted(std::move(accepted))
    {
    }

    bool assumes_yes() const { return m_assumes_yes; }
    std::set<std::string> const& accepted() const { return m_accepted; }
    /// Whether run_change() has begun to apply the change.
    bool is_applying() const { return m_is_applying; }

private:
    friend class ChangeRun;

    Ask m_ask;
    bool m_assumes_yes;
    std::set<std::string> m_accepted;
    bool m_is_applying = false;
};

/// What every command gets: its cluster and the world it acts in, and how it is to answer.
class Context : public session::Session {
public:
    virtual output::Format format() const = 0;
    bool wants_table() const { return format() == output::Format::table; }
    /// Only lists have it, and ask answer_list(); their format() is then a table.
    virtual bool wants_csv() const { return false; }
    virtual bool dry_run() const = 0;
    virtual Confirmation& confirmation() = 0;
    /// --yes: nobody has agreed to the figures of a question.
    bool assumes_yes() { return confirmation().assumes_yes(); }
    /// The keys of --accept.
    std::set<std::string> const& accepted() { return confirmation().accepted(); }
    /// Whether the option, by its long name, stood on the command line; a variable or a file does not count.
    virtual bool is_typed(std::string const& /*option*/) const { return false; }
    /// The command's default deadline counts from now. One that was given does not move.
    virtual void restart_default_deadline() {}

protected:
    using Session::Session;
};

/// Answers with one document: over several lines, or in one when that was asked for.
void answer_json(Context& context, nlohmann::ordered_json const& answer);

/// Answers with the page or with the document, as --format says. Where one of them is long, ask wants_table() instead.
void answer(Context& context, std::string const& page, nlohmann::ordered_json const& json);

/// The document with the key "changed", which every changing command answers with. It is false until run_change()
/// applies the change, and so in a dry run.
nlohmann::ordered_json with_changed(Context& context, nlohmann::ordered_json json, bool changed);

/// For a command whose JSON has nothing else to say. It prints no page.
void answer_changed(Context& context, bool changed);

/// What the process ends with: one of the table of exit codes or, for commands that answer to Nagios, one of its four.
struct ExitStatus {
    ExitStatus(base::ExitCode of_table) : code(static_cast<int>(of_table)) {} // implicit: most actions return one
    explicit ExitStatus(int other) : code(other) {}

    int code;
};

/// What a command does once everything is parsed; main runs it after parsing, never within.
using Action = std::function<ExitStatus(Context&)>;

/// How commands that promise a form and codes of their own tell that they failed, wrong usage and interruption
/// included. Called instead of writing an error to stderr; must not throw.
using Failed = std::function<ExitStatus(output::Console&, base::Error const&)>;

/// About the options of a run, once all have their values.
using OptionCondition = std::function<bool(Context&)>;

/// An option that has no effect under a condition.
struct UnusedRule {
    CLI::Option const* option;
    OptionCondition applies;
    char const* reason;
};

/// What commands do, and how those with a way of their own tell that they failed.
struct Behaviour {
    Action action;
    Failed failed;
    Traits traits{Need::nothing, Effect::reads, Scope::local};
    std::vector<std::function<void(Context&)>> checks{}; ///< of the options; they run first, and warn or throw
    bool is_list = false;                                ///< it takes --format csv
    bool* if_exists = nullptr;                           ///< what --if-exists sets; null: it has no such option
    bool own_if_exists = false;                          ///< that, unless the command reads it too
    // What the options say of themselves: see Option.
    std::vector<UnusedRule> unused{};
    std::set<CLI::Option const*> safeguards{};
    std::set<CLI::Option const*> consents{};
    std::vector<CLI::Option const*> only_reading{};
    std::vector<CLI::Option const*> changed_contexts{};
    CLI::Option const* changed_vhost = nullptr;
    OptionCondition spares_own_context{};
};
using Behaviours = std::map<CLI::App const*, Behaviour>;

class Command;

/// One per command of the program: describes it, and those below it.
void add_connect(Command root);
void add_publish(Command root);
void add_consume(Command root);
void add_setup(Command root);
void add_policy(Command root);
void add_queue(Command root);
void add_client(Command root);
void add_monitor(Command root);
void add_failover(Command root);
void add_site(Command root);
void add_bench(Command root);
void add_cluster(Command root);
void add_context(Command root);
void add_completion(Command root);

} // namespace rmqha::cmd
