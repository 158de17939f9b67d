#pragma once

#include "cmd/cli/command.hpp"

#include "base/clock.hpp"
#include "config/levels.hpp"

#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace CLI {
class App;
class Option;
} // namespace CLI

namespace rmqha::cmd {

// How a command is described: its name, options, examples, and what it does. CLI11 is behind it, and dear to compile:
// only what looks at the option tree as a whole includes it.

/// An option or argument of a command. A handle: what is called on a copy is done to the one option.
class Option {
public:
    Option(CLI::Option& option, Behaviour& command) : m_option(&option), m_command(&command) {}

    /// A required argument also refuses an empty value, unless its help says what "" means.
    Option required() const;
    /// Also in a configuration file. On the command line every option does, unless its help says what "" means.
    Option refuse_empty() const;
    /// Never both; told of one, it holds for the other.
    Option excludes(Option other) const;
    /// Only together with the other.
    Option needs(Option other) const;
    /// One value may hold several, with this letter between them.
    Option delimiter(char letter) const;
    /// Values that the shell completes, and that are too many for the help's left column.
    Option suggest(std::vector<std::string> const& values) const;
    /// Typed while the condition holds, it gets "--x has no effect: " and `reason`, a literal.
    Option unused_if(OptionCondition condition, char const* reason) const;
    /// It could narrow a change or make it safer, so it is refused where another option would get that warning.
    Option safeguard() const;
    /// It agrees to a loss, so a command that changes the cluster does not take it from a configuration file.
    Option consent() const;
    /// With it, the command changes nothing.
    Option only_reads() const;
    /// It names contexts whose clusters the command changes.
    Option changes_context() const;
    /// It names another vhost that the command changes.
    Option changes_vhost() const;

    /// From any source; empty also for a switch that is off. Call it once the options have their values.
    std::vector<std::string> values() const;

private:
    CLI::Option* m_option;
    Behaviour* m_command;
};

/// Any of them is given.
OptionCondition with(std::vector<Option> options);
/// None of them is given.
OptionCondition without(std::vector<Option> options);
/// Its value is one of these.
OptionCondition with_value(Option option, std::vector<std::string> values);
OptionCondition both(OptionCondition first, OptionCondition second);

/// What a number may be, both ends included.
struct Range {
    std::int64_t low = 0;
    std::int64_t high = std::numeric_limits<std::int64_t>::max();
};

/// What is typed, and in words what it does.
struct Example {
    std::string line;
    std::string meaning;
};

/// T, or what an optional T holds.
template <typename T>
struct Held {
    using Type = T;
};
template <typename T>
struct Held<std::optional<T>> {
    using Type = T;
};
template <typename T>
using ValueOf = typename Held<T>::Type;

/// A command, or the program itself. A handle as Option is.
///
/// `names` of options are written as CLI11 has it: "-c,--count", or "count" for an argument. A target is untouched when
/// nothing is given and must live as long as the option tree: keep it in the struct that set_action() shares. A value
/// that cannot be is an Error(usage) naming option, value and what is allowed.
class Command {
public:
    Command(CLI::App& app, Behaviours& behaviours) : m_app(&app), m_behaviours(&behaviours) {}

    /// A command below this one. One that has such does nothing by itself.
    Command add_command(std::string const& name, std::string const& help) const;
    /// This command; what is added through it stands under that heading in --help. Takes a literal.
    /// Headings of subcommands begin with "Commands": man/expand and the tests find them by that word.
    Command under(char const* heading) const;

    /// What the command is, and what it does.
    void set_action(Traits traits, Action action) const;
    /// The same for a function (Context&, Options const&) that gets what the options have put in `options`.
    template <typename Function, typename Options>
    void set_action(Traits traits, Function function, std::shared_ptr<Options> const& options) const
    {
        set_action(traits, [function, options](Context& context) -> ExitStatus { return function(context, *options); });
    }
    /// While the condition holds, it changes other clusters only.
    void set_spares_own_context(OptionCondition condition) const;
    void set_failed(Failed failed) const;
    /// Lets it take --format csv.
    void set_list() const;
    /// Adds --if-exists, with which a base::NotFound from the action is a success that has changed nothing. An
    /// action about several objects reads `target`, and goes on with the others.
    void add_if_exists(std::string const& noun, bool* target = nullptr) const;
    /// Runs before the action, once all options have their values.
    void add_check(std::function<void(Context&)> check) const;
    /// They end the command's --help.
    void set_examples(std::vector<Example> const& examples) const;

    /// Text for --help that depends on the value of an argument, which is empty when none was typed.
    void add_help_for(std::string const& argument, std::function<std::string(std::string const&)> help) const;

    /// One that was added before, here or for all commands. Throws std::logic_error for any other name.
    Option option(std::string const& name) const;
    /// Option::unused_if() for each of them.
    void unused_if(std::initializer_list<char const*> names, OptionCondition const& condition,
                   char const* reason) const;

    Option add_flag(std::string const& names, bool& target, std::string const& help) const;

    /// Any text. The metavariable is what --help calls the value: "FILE".
    Option add_text(std::string const& names, std::string& target, std::string const& metavar,
                    std::string const& help) const;
    Option add_text(std::string const& names, std::optional<std::string>& target, std::string const& metavar,
                    std::string const& help) const;
    /// The same as often as it is given.
    Option add_text(std::string const& names, std::vector<std::string>& target, std::string const& metavar,
                    std::string const& help) const;

    /// DURATION: 250ms, 3s, 5m.
    Option add_duration(std::string const& names, base::milliseconds& target, std::string const& help) const;
    Option add_duration(std::string const& names, std::optional<base::milliseconds>& target,
                        std::string const& help) const;

    /// SIZE in bytes: 512, 64KiB, 10MB.
    Option add_size(std::string const& names, std::optional<std::uint64_t>& target, std::string const& help) const;

    /// PERCENT as a share: "10%" is 0.1.
    Option add_percent(std::string const& names, double& target, std::string const& help) const;
    Option add_percent(std::string const& names, std::optional<double>& target, std::string const& help) const;

    /// N: a whole number within the range, into any type of number that holds it, or an optional of one.
    template <typename T>
    Option add_number(std::string const& names, T& target, Range range, std::string const& help) const
    {
        return add_number_to(
            names, [&target](std::int64_t n) { target = static_cast<ValueOf<T>>(n); }, range, help);
    }

    /// LEVELS: one number, from which on there is a warning, or two, "85,95", the second from which on it is critical.
    Option add_levels(std::string const& names, std::optional<config::Levels>& target, config::LevelRange range,
                      std::string const& help) const;

    /// One of several words; they make the metavariable ("quorum|classic") and what completion offers.
    Option add_choice(std::string const& names, std::string& target, std::vector<std::string> const& words,
                      std::string const& help) const;
    /// The same for an enum, or an optional of one: {{"name", SortBy::name}, ...}.
    template <typename T>
    Option add_choice(std::string const& names, T& target,
                      std::vector<std::pair<std::string, ValueOf<T>>> const& choices, std::string const& help) const
    {
        std::vector<std::string> words;
        std::vector<ValueOf<T>> values;
        for (auto const& [word, value] : choices) {
            words.push_back(word);
            values.push_back(value);
        }
        return add_choice_of(
            names, [&target, values](std::size_t i) { target = values.at(i); }, words, help);
    }

    /// For what looks at the option tree as a whole.
    CLI::App& app() const { return *m_app; }
    Traits const& traits() const { return behaviour().traits; }

private:
    using Reader = std::function<void(std::string const& option, std::string const& value)>;

    Option add_read(std::string const& names, Reader read, std::string const& metavar, std::string const& help) const;
    Option add_number_to(std::string const& names, std::function<void(std::int64_t)> set, Range range,
                         std::string const& help) const;
    /// The place of the chosen word in `words` goes to `set`.
    Option add_choice_of(std::string const& names, std::function<void(std::size_t)> set,
                         std::vector<std::string> const& words, std::string const& help) const;
    Option added(CLI::Option* option) const;
    Behaviour& behaviour() const { return (*m_behaviours)[m_app]; }

    CLI::App* m_app;
    Behaviours* m_behaviours;
    char const* m_heading = nullptr;
};

/// Throws Error(usage) for an --interval that would have the nodes asked too often.
void check_interval(base::milliseconds interval, base::milliseconds shortest);

} // namespace rmqha::cmd
