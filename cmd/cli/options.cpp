#include "cmd/cli/options.hpp"

#include "cmd/cli/tree.hpp"

#include "base/error.hpp"
#include "base/spelling.hpp"
#include "base/units.hpp"

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include <algorithm>

namespace rmqha::cmd {

namespace {

// What reads a value into `target` by a function that has nothing for what is none; `kind` is what it should be.
template <typename T, typename Parse>
auto reader(T& target, Parse parse, char const* kind, char const* hint)
{
    return [&target, parse, kind, hint](std::string const& option, std::string const& value) {
        auto const parsed = parse(value);
        if (!parsed) {
            throw base::Error(base::ExitCode::usage, fmt::format("{}: \"{}\" is not a {}", option, value, kind), hint);
        }
        target = *parsed;
    };
}

template <typename T>
auto duration_reader(T& target)
{
    return reader(target, base::parse_duration, "duration", "Write durations with a unit: 250ms, 3s, 5m, 2h, 1d.");
}

template <typename T>
auto percent_reader(T& target)
{
    return reader(target, base::parse_percent, "percentage", "Write percentages with a percent sign: 10%.");
}

} // namespace

Option Option::required() const
{
    m_option->required();
    return m_option->get_positional() && !explains_empty(*m_option) ? refuse_empty() : *this;
}

Option Option::refuse_empty() const
{
    refuse_empty_value(*m_option);
    return *this;
}

Option Option::excludes(Option other) const
{
    m_option->excludes(other.m_option);
    return *this;
}

Option Option::needs(Option other) const
{
    m_option->needs(other.m_option);
    return *this;
}

Option Option::delimiter(char letter) const
{
    m_option->delimiter(letter);
    return *this;
}

Option Option::suggest(std::vector<std::string> const& values) const
{
    m_option->option_text(CLI::detail::join(values, "|")); // our help does not show this text
    return *this;
}

Option Option::unused_if(OptionCondition condition, char const* reason) const
{
    m_command->unused.push_back({m_option, std::move(condition), reason});
    return *this;
}

Option Option::safeguard() const
{
    m_command->safeguards.insert(m_option);
    return *this;
}

Option Option::consent() const
{
    m_command->consents.insert(m_option);
    return *this;
}

Option Option::only_reads() const
{
    m_command->only_reading.push_back(m_option);
    return *this;
}

Option Option::changes_context() const
{
    m_command->changed_contexts.push_back(m_option);
    return *this;
}

Option Option::changes_vhost() const
{
    m_command->changed_vhost = m_option;
    return *this;
}

std::vector<std::string> Option::values() const
{
    return given_values(*m_option);
}

OptionCondition with(std::vector<Option> options)
{
    return [options = std::move(options)](Context& /*context*/) {
        return std::ranges::any_of(options, [](Option one) { return !one.values().empty(); });
    };
}

OptionCondition without(std::vector<Option> options)
{
    return std::not_fn(with(std::move(options)));
}

OptionCondition with_value(Option option, std::vector<std::string> values)
{
    return [option, values = std::move(values)](Context& /*context*/) {
        auto const given = option.values();
        return !given.empty() && std::ranges::contains(values, given.back());
    };
}

OptionCondition both(OptionCondition first, OptionCondition second)
{
    return [first = std::move(first), second = std::move(second)](Context& context) {
        return first(context) && second(context);
    };
}

Command Command::add_command(std::string const& name, std::string const& help) const
{
    m_app->require_subcommand(1);
    auto* const sub = m_app->add_subcommand(name, help);
    sub->group(m_heading != nullptr ? m_heading : "Commands"); // else it inherits the heading of this command
    return {*sub, *m_behaviours};
}

Command Command::under(char const* heading) const
{
    auto command = *this;
    command.m_heading = heading;
    return command;
}

void Command::set_action(Traits traits, Action action) const
{
    behaviour().traits = traits;
    behaviour().action = std::move(action);
    if (traits.scope == Scope::cluster && changes_cluster(traits.effect)) {
        m_app->add_flag("--all-vhosts")->description("go ahead although a vhost is given; this acts on all of them");
    }
}

void Command::set_spares_own_context(OptionCondition condition) const
{
    behaviour().spares_own_context = std::move(condition);
}

Option Command::option(std::string const& name) const
{
    for (auto* app = m_app; app != nullptr; app = app->get_parent()) {
        if (auto* const found = app->get_option_no_throw(name)) {
            return {*found, behaviour()};
        }
    }
    throw std::logic_error(fmt::format("{} has no option {}", path_of(*m_app), name));
}

void Command::unused_if(std::initializer_list<char const*> names, OptionCondition const& condition,
                        char const* reason) const
{
    for (auto const* const name : names) {
        option(name).unused_if(condition, reason);
    }
}

void Command::set_failed(Failed failed) const
{
    behaviour().failed = std::move(failed);
}

void Command::set_list() const
{
    behaviour().is_list = true;
}

void Command::add_if_exists(std::string const& noun, bool* target) const
{
    behaviour().if_exists = target != nullptr ? target : &behaviour().own_if_exists;
    add_flag("--if-exists", *behaviour().if_exists, fmt::format("succeed if there is no such {}", noun));
}

void Command::add_check(std::function<void(Context&)> check) const
{
    behaviour().checks.push_back(std::move(check));
}

void Command::set_examples(std::vector<Example> const& examples) const
{
    std::string footer = "Examples:\n";
    for (auto const& example : examples) {
        footer += fmt::format("  {}\n      {}\n", example.line, example.meaning);
    }
    m_app->footer(footer);
}

void Command::add_help_for(std::string const& argument, std::function<std::string(std::string const&)> help) const
{
    m_app->footer([option = m_app->get_option(argument), help = std::move(help)] {
        return help(option->count() > 0 ? option->results().front() : "");
    });
}

Option Command::added(CLI::Option* option) const
{
    if (m_heading != nullptr) {
        option->group(m_heading);
    }
    return {*option, behaviour()};
}

Option Command::add_flag(std::string const& names, bool& target, std::string const& help) const
{
    return added(m_app->add_flag(names, target, help));
}

Option Command::add_text(std::string const& names, std::string& target, std::string const& metavar,
                         std::string const& help) const
{
    auto* const option = m_app->add_option(names, target, help)->type_name(metavar);
    // The broker takes an empty name for "make one up".
    return metavar == "QUEUE" && option->get_positional() ? added(option).refuse_empty() : added(option);
}

Option Command::add_text(std::string const& names, std::optional<std::string>& target, std::string const& metavar,
                         std::string const& help) const
{
    return added(m_app->add_option(names, target, help)->type_name(metavar));
}

Option Command::add_text(std::string const& names, std::vector<std::string>& target, std::string const& metavar,
                         std::string const& help) const
{
    return added(m_app->add_option(names, target, help)->type_name(metavar));
}

// An option whose value goes through `read`, which throws Error(usage) at a wrong one.
Option Command::add_read(std::string const& names, Reader read, std::string const& metavar,
                         std::string const& help) const
{
    // The reader needs the option's name, which there is only once the option has been made.
    auto const name = std::make_shared<std::string>();
    auto* const option = m_app->add_option_function<std::string>(
        names, [name, read = std::move(read)](std::string const& value) { read(*name, value); }, help);
    *name = option->get_name();
    return added(option->type_name(metavar));
}

Option Command::add_duration(std::string const& names, base::milliseconds& target, std::string const& help) const
{
    return add_read(names, duration_reader(target), "DURATION", help);
}

Option Command::add_duration(std::string const& names, std::optional<base::milliseconds>& target,
                             std::string const& help) const
{
    return add_read(names, duration_reader(target), "DURATION", help);
}

Option Command::add_size(std::string const& names, std::optional<std::uint64_t>& target, std::string const& help) const
{
    auto const read =
        reader(target, base::parse_size, "size", "Write sizes in bytes or with a unit: 512, 64KiB, 10MB.");
    return add_read(names, read, "SIZE", help);
}

Option Command::add_percent(std::string const& names, double& target, std::string const& help) const
{
    return add_read(names, percent_reader(target), "PERCENT", help);
}

Option Command::add_percent(std::string const& names, std::optional<double>& target, std::string const& help) const
{
    return add_read(names, percent_reader(target), "PERCENT", help);
}

Option Command::add_number_to(std::string const& names, std::function<void(std::int64_t)> set, Range range,
                              std::string const& help) const
{
    auto read = [set = std::move(set), range](std::string const& option, std::string const& value) {
        auto const number = base::parse_integer(value, range.low, range.high);
        if (!number) {
            bool const open = range.high == Range{}.high;
            auto const allowed =
                open ? fmt::format("of at least {}", range.low) : fmt::format("from {} to {}", range.low, range.high);
            throw base::Error(base::ExitCode::usage,
                              fmt::format("{}: \"{}\" is not a whole number {}", option, value, allowed));
        }
        set(*number);
    };
    return add_read(names, read, "N", help);
}

Option Command::add_levels(std::string const& names, std::optional<config::Levels>& target, config::LevelRange range,
                           std::string const& help) const
{
    auto read = [&target, range](std::string const& option, std::string const& value) {
        target = config::parse_levels(value, range);
        if (!target) {
            throw base::Error(base::ExitCode::usage,
                              fmt::format("{}: \"{}\" is not {}", option, value, config::levels_wanted(range)));
        }
    };
    return add_read(names, read, "LEVELS", help);
}

Option Command::add_choice_of(std::string const& names, std::function<void(std::size_t)> set,
                              std::vector<std::string> const& words, std::string const& help) const
{
    auto read = [set = std::move(set), words](std::string const& option, std::string const& value) {
        auto const found = std::find(words.begin(), words.end(), value);
        if (found == words.end()) {
            bool const is_template = option == "--format" && value.find('{') != std::string::npos;
            throw base::Error(base::ExitCode::usage, fmt::format("{}: unknown value \"{}\"", option, value),
                              fmt::format("Use one of: {}.{}", fmt::join(words, ", "),
                                          is_template ? " For single values of a list, use --columns name --no-headers."
                                                      : base::did_you_mean(value, words)));
        }
        set(static_cast<std::size_t>(found - words.begin()));
    };
    return add_read(names, read, fmt::format("{}", fmt::join(words, "|")), help);
}

Option Command::add_choice(std::string const& names, std::string& target, std::vector<std::string> const& words,
                           std::string const& help) const
{
    return add_choice_of(
        names, [&target, words](std::size_t i) { target = words.at(i); }, words, help);
}

void check_interval(base::milliseconds interval, base::milliseconds shortest)
{
    if (interval < shortest) {
        throw base::Error(
            base::ExitCode::usage, fmt::format("--interval: {} is too short", base::format_duration(interval)),
            fmt::format("Use at least {}: every node is queried each time.", base::format_duration(shortest)));
    }
}

} // namespace rmqha::cmd
