#pragma once

#include <fmt/core.h>

#include <compare>
#include <concepts>
#include <string>
#include <string_view>
#include <vector>

// Remedies and hints: prose, and the commands in it. All pure.
namespace rmqha::base {

/// Stands for connection options that are too long to repeat. Pasted as it is, it fails, and reaches no other cluster.
inline constexpr char const* k_context_placeholder = "--context=NAME";

/// How advised commands reach the cluster that they are about.
struct Reach {
    std::string context{}; ///< what --context named; empty: it was not given, and commands do without it
    std::string local{};   ///< name of a cluster made by `rmqha cluster up`; empty: it is another one
    std::string nodes{};   ///< the --node options that were given, with those of their login, as typed; or empty
    std::string vhost{};   ///< what --vhost named, for advice about this vhost only; or empty
};

/// Built with `+` or advice(): `"see why: " + command("rmqha queue why {name}", queue)`.
class Advice {
public:
    Advice() = default;
    Advice(std::string prose);                                // NOLINT(*-explicit-*): prose is advice without a command
    Advice(char const* prose) : Advice(std::string(prose)) {} // NOLINT(*-explicit-*)

    /// A command whose words are quoted for a shell already.
    static Advice of_words(std::vector<std::string> words);

    bool empty() const noexcept { return m_parts.empty(); }
    std::string text() const;
    /// The text, split at the blanks where a line may break. There are none within a command.
    std::vector<std::string> unbreakable_words() const;
    bool begins_with_command() const noexcept;

    /// With commands that work when typed: rmqha's own get the context, nodes and vhost that they lack, and on a local
    /// cluster RabbitMQ's tools run through `rmqha cluster ctl`. A second call changes nothing.
    Advice reaching(Reach const& reach) const;

    Advice& operator+=(Advice const& more);
    friend Advice operator+(Advice first, Advice const& more) { return std::move(first += more); }
    friend bool operator==(Advice const& left, Advice const& right) { return left.text() == right.text(); }
    friend auto operator<=>(Advice const& left, Advice const& right) { return left.text() <=> right.text(); }

private:
    struct Part {
        std::string prose;
        std::vector<std::string> command; ///< follows the prose; may be empty
    };

    std::vector<Part> m_parts;
};

Advice advice_of(fmt::string_view pattern, std::vector<Advice> const& values);

/// As fmt::format with "{}" and "{0}", but values that are advice keep their commands.
template <typename... Values>
Advice advice(fmt::format_string<std::conditional_t<true, std::string_view, Values>...> pattern, Values&&... values)
{
    auto const part = []<typename Value>(Value&& value) {
        if constexpr (std::convertible_to<Value, Advice>) {
            return Advice(std::forward<Value>(value));
        } else {
            return Advice(fmt::format("{}", std::forward<Value>(value)));
        }
    };
    return advice_of(pattern, {part(std::forward<Values>(values))...});
}

/// The parts that are not empty, with `separator` between them.
Advice joined(std::vector<Advice> const& parts, std::string const& separator);

/// In JSON, advice is its text.
void to_json(auto& json, Advice const& advice)
{
    json = advice.text();
}

void from_json(auto const& json, Advice& advice)
{
    advice = json.template get<std::string>();
}

/// What fills a placeholder of command(): a word, or any number of them.
struct CommandValue {
    // NOLINTBEGIN(*-explicit-*)
    CommandValue(std::convertible_to<std::string_view> auto const& word) : words{std::string(word)} {}
    template <typename Number>
    requires std::is_arithmetic_v<Number> CommandValue(Number number) : words{fmt::format("{}", number)} {}
    template <typename Words>
    requires std::same_as<typename Words::value_type, std::string> CommandValue(Words const& several)
        : words(several.begin(), several.end())
    {
    }
    // NOLINTEND(*-explicit-*)

    std::vector<std::string> words;
};

Advice command_of(std::string_view pattern, std::vector<CommandValue> const& values);

/// A command line. Each value fills a "{}" of the pattern, and is quoted for a shell. "{name}" is for an operand that
/// users have named: if it looks like an option, the options after it move ahead, and "--" precedes it. The pattern is
/// a literal, which tests/structure/advice parses.
template <typename... Values>
Advice command(std::string_view pattern, Values const&... values)
{
    return command_of(pattern, {CommandValue(values)...});
}

/// A line for another program, as a shell takes it.
inline Advice shell_command(std::string line)
{
    return Advice::of_words({std::move(line)});
}

} // namespace rmqha::base
