#include "transfer/selection.hpp"

#include "base/error.hpp"
#include "base/spelling.hpp"
#include "base/units.hpp"
#include "dumpfile/gzip.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <utility>

namespace rmqha::transfer {

namespace {

[[noreturn]] void refuse_condition(std::string_view typed, std::string_view reason, base::Advice hint)
{
    throw base::Error(base::ExitCode::usage, fmt::format("--where \"{}\": {}", typed, reason), std::move(hint));
}

std::string_view without_blanks(std::string_view text)
{
    text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
    return text.substr(0, text.find_last_not_of(' ') + 1);
}

std::optional<long double> number_in(std::string const& text)
{
    auto const* const end = text.data() + text.size();
    std::int64_t integer = 0;
    if (auto const read = std::from_chars(text.data(), end, integer); read.ec == std::errc{} && read.ptr == end) {
        return static_cast<long double>(integer);
    }
    double real = 0;
    auto const read = std::from_chars(text.data(), end, real);
    return read.ec == std::errc{} && read.ptr == end && std::isfinite(real) ? std::optional<long double>(real)
                                                                            : std::nullopt;
}

/// In the unit of the field's values.
std::optional<long double> quantity_in(std::string const& text, MessageField::Unit unit)
{
    using Seconds = std::chrono::duration<long double>;
    if (unit == MessageField::Unit::duration) {
        auto const duration = base::parse_duration(folded(text));
        return duration ? std::optional(Seconds(*duration).count()) : std::nullopt;
    }
    if (unit == MessageField::Unit::bytes) {
        auto const size = base::parse_size(text);
        return size ? std::optional(static_cast<long double>(*size)) : std::nullopt;
    }
    if (auto const time = unit == MessageField::Unit::time ? base::parse_time(text) : std::nullopt) {
        return Seconds(time->time_since_epoch()).count();
    }
    return number_in(text);
}

char const* example_of(MessageField::Unit unit)
{
    switch (unit) {
    case MessageField::Unit::duration:
        return "a duration such as 90s, 15m or 2d";
    case MessageField::Unit::bytes:
        return "a size such as 512, 64KiB or 10MB";
    case MessageField::Unit::time:
        return "a time such as 2026-01-31T12:00:00Z";
    default:
        return "a number";
    }
}

/// By its first bytes, its content-encoding, or the header of Celery and others.
bool is_compressed(MessageView const& message)
{
    constexpr std::array<std::string_view, 9> k_encodings{"gzip", "x-gzip", "deflate", "zlib",  "br",
                                                          "zstd", "bzip2",  "lz4",     "snappy"};
    auto const& properties = message.properties();
    auto const encoding = folded(properties.content_encoding.value_or(""));
    auto const header = std::ranges::find(properties.headers, "compression", &amqp::Field::name);
    return message.delivery().body.starts_with("\x1f\x8b\x08") ||
           std::ranges::contains(k_encodings, encoding.substr(0, encoding.find_first_of(":,"))) ||
           (header != properties.headers.end() && text_of(header->value).starts_with("application/"));
}

/// As x-death writes it.
std::string reason_named(std::string const& word, std::string_view typed)
{
    std::vector<std::string> const reasons{"rejected", "expired", "maxlen", "delivery_limit", std::string(k_failed)};
    for (auto const& reason : reasons) {
        if (folded(reason) == folded(word)) {
            return reason;
        }
    }
    refuse_condition(typed, "no such reason",
                     "Use rejected, expired, maxlen, delivery_limit or failed." + base::did_you_mean(word, reasons));
}

} // namespace

Selection::Selection(std::vector<std::string> conditions) : m_texts(std::move(conditions))
{
    for (auto const& text : m_texts) {
        m_conditions.push_back(parse(text));
    }
}

Selection Selection::by(std::function<bool(MessageView const&)> predicate)
{
    Selection selection;
    selection.m_predicate = std::move(predicate);
    return selection;
}

Selection::Condition Selection::parse(std::string_view text)
{
    auto const at = std::min(text.find_first_of("=!~<>"), text.size());
    Condition condition{.field = MessageField(without_blanks(text.substr(0, at)), "--where")};
    auto rest = text.substr(at);
    if (rest.empty()) {
        if (!condition.field.name().starts_with("header.")) { // an unquoted > has probably gone to the shell
            refuse_condition(text, "no operator", "Write FIELD=VALUE, and quote conditions such as 'age>1h'.");
        }
        return condition;
    }
    auto const take = [&rest](char c) {
        bool const found = rest.starts_with(c);
        rest.remove_prefix(found ? 1 : 0);
        return found;
    };
    condition.negated = take('!');
    if (take('=')) {
        condition.test = Test::equal;
        take('=');
    } else if (take('~')) {
        condition.test = Test::pattern;
    } else if (!condition.negated) {
        condition.test = rest.front() == '<' ? Test::less : Test::greater;
        rest.remove_prefix(1);
        condition.or_equal = take('=');
    } else {
        refuse_condition(text, "unknown operator", "Use one of = != ~ !~ < <= > >=.");
    }
    condition.text = text[at - 1] == ' ' ? without_blanks(rest) : rest;
    if (condition.test == Test::pattern && condition.text.empty() && !condition.field.name().starts_with("header.")) {
        refuse_condition(text, "the pattern is empty, and would match every message", base::k_unset_variable_hint);
    }
    read_operand(condition, text);
    return condition;
}

void Selection::read_operand(Condition& condition, std::string_view typed)
{
    using Unit = MessageField::Unit;
    auto const unit = condition.field.unit();
    bool const orders = condition.test == Test::less || condition.test == Test::greater;
    if (unit == Unit::duration && !orders) {
        refuse_condition(typed, "an age needs < or >", "Write 'age>1h' for messages that are older than an hour.");
    }
    if (condition.test == Test::pattern) {
        try {
            condition.pattern.emplace(condition.text);
        } catch (base::Error const& error) {
            refuse_condition(typed, error.what(), "To match ( [ or * literally, escape it with a backslash.");
        }
        return;
    }
    if (unit == Unit::reason && !orders) {
        condition.text = reason_named(condition.text, typed);
        return;
    }
    condition.number = quantity_in(condition.text, unit);
    if (!condition.number && (orders || unit != Unit::text)) {
        refuse_condition(typed, fmt::format("\"{}\" is not {}", condition.text, example_of(unit)), "");
    }
}

std::optional<bool> Selection::holds(Condition const& condition, MessageField::Value const& value)
{
    switch (condition.test) {
    case Test::exists:
        return true;
    case Test::equal:
        return (value.text == condition.text || (value.number && value.number == condition.number)) !=
               condition.negated;
    case Test::pattern:
        return condition.pattern.value().search(value.text).transform([&](bool found) {
            return found != condition.negated;
        });
    case Test::less:
    case Test::greater:
        break;
    }
    auto const number = value.number ? value.number : number_in(value.text);
    if (!number || number == condition.number) {
        return number && condition.or_equal;
    }
    return condition.test == Test::less ? number < condition.number : number > condition.number;
}

Match Selection::match(MessageView const& message) const
{
    if (m_predicate && !m_predicate(message)) {
        return Match::no;
    }
    auto result = Match::yes;
    for (auto const& condition : m_conditions) {
        constexpr std::size_t k_largest_unpacked = 64U << 20U;
        auto value = condition.field.value_in(message);
        if (value && condition.field.name() == "body" && is_compressed(message)) {
            auto plain = dumpfile::inflated(value->text, k_largest_unpacked);
            if (!plain) {
                result = Match::undecided;
                continue;
            }
            value->text = std::move(*plain);
        }
        if (!value && condition.field.unit() == MessageField::Unit::duration) {
            result = Match::unknown_age;
        } else if (auto const is_met = value ? holds(condition, *value) : condition.negated; !is_met) {
            result = Match::undecided;
        } else if (!*is_met) {
            return Match::no;
        }
    }
    return result;
}

std::string undecided_text(std::uint64_t messages)
{
    return fmt::format(
        "--where cannot judge {}: the body has an unknown compression, or the pattern takes too long, as a "
        "leading .* can",
        base::counted(messages, "message"));
}

bool is_condition(std::string const& text)
{
    try {
        return Selection({text}).conditions().front().test != Selection::Test::exists;
    } catch (base::Error const&) {
        return false;
    }
}

} // namespace rmqha::transfer
