#pragma once

#include "policy/pattern.hpp"
#include "transfer/message_field.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::transfer {

enum class Match {
    yes,
    no,
    unknown_age, ///< all else matches, but the message carries no time to tell its age by
    undecided,   ///< all else matches, but a pattern takes too long on it, or its body cannot be unpacked
};

/// The messages that meet all conditions of --where. Pure.
class Selection {
public:
    enum class Test { exists, equal, pattern, less, greater };
    struct Condition {
        MessageField field;
        Test test = Test::exists;
        bool negated = false;  ///< of equal and pattern
        bool or_equal = false; ///< of less and greater
        std::string text{};
        std::optional<long double> number{};
        std::optional<policy::Pattern> pattern{};
    };

    Selection() = default;
    /// Each is FIELD, then one of = != ~ !~ < <= > >=, then a value; or header.NAME alone, which it must have.
    /// Throws Error(usage).
    explicit Selection(std::vector<std::string> conditions);

    /// For rmqha's own moves. The function sees each delivery once, in order.
    static Selection by(std::function<bool(MessageView const&)> predicate);

    /// Whether it has no condition, and so selects every message.
    bool empty() const noexcept { return m_conditions.empty() && !m_predicate; }
    std::vector<std::string> const& texts() const noexcept { return m_texts; }
    std::vector<Condition> const& conditions() const noexcept { return m_conditions; }
    Match match(MessageView const& message) const;

private:
    static Condition parse(std::string_view text);
    static void read_operand(Condition& condition, std::string_view typed);
    /// Nothing if its pattern takes too long.
    static std::optional<bool> holds(Condition const& condition, MessageField::Value const& value);

    std::vector<std::string> m_texts;
    std::vector<Condition> m_conditions;
    std::function<bool(MessageView const&)> m_predicate;
};

/// The warning for messages that are Match::undecided. Pure.
std::string undecided_text(std::uint64_t messages);

/// Whether the text is a valid condition with an operator. Pure.
bool is_condition(std::string const& text);

} // namespace rmqha::transfer
