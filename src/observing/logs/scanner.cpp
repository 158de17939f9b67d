#include "logs/scanner.hpp"

#include "logs/members.hpp"
#include "logs/words.hpp"
#include "logs/wrapping.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

namespace rmqha::logs {
namespace {

constexpr std::size_t k_longest_head = 4096;
constexpr std::size_t k_longest_text = std::size_t{16} * 1024;
constexpr std::size_t k_most_hits = 64;
constexpr std::size_t k_error_text = 200;

// What members are called, with log.file.formatter.json.field_map, too, where people rename them.
constexpr std::array<std::string_view, 4> k_times{"time", "ts", "timestamp", "@timestamp"};
constexpr std::array<std::string_view, 4> k_levels{"level", "lvl", "severity", "log.level"};
constexpr std::array<std::string_view, 3> k_messages{"msg", "message", "m"};

template <std::size_t Size>
bool is_one_of(std::array<std::string_view, Size> const& names, std::string_view name)
{
    return std::find(names.begin(), names.end(), name) != names.end();
}

} // namespace

std::vector<Event> events_of(Entry const& entry)
{
    std::vector<Event> events;
    std::string_view const text = entry.text;
    auto const head = text.substr(0, text.find('\n'));
    for (auto const& hit : entry.hits) {
        auto const line = text.substr(hit.at, text.substr(hit.at).find('\n'));
        auto const after = std::min(hit.at + line.size() + 1, text.size());
        Event event{entry.time, entry.time, hit.pattern->kind, 0, {}, {}, entry.before};
        event.connection = entry.connection;
        Message const message{.line = line, .head = head, .rest = text.substr(after), .from = text.substr(hit.at)};
        if (hit.pattern->read != nullptr && !hit.pattern->read(message, event)) {
            continue;
        }
        bool const told = std::any_of(events.begin(), events.end(), [&event](Event const& other) {
            return other.kind == event.kind && other.subject == event.subject;
        });
        if (!told) {
            events.push_back(std::move(event));
        }
    }
    if (entry.hits.empty()) {
        events.push_back({entry.time, entry.time, Kind::other_error, 0, {}, first_words(text), entry.before});
    } else if (events.size() > 1 && events.front().kind == Kind::client_refused) { // the general form of a line that a pattern knows better
        events.erase(events.begin());
    }
    return events;
}

void Scanner::take(std::string_view bytes)
{
    m_cut.take(bytes, [this](std::string_view line) { take_line(line); });
}

void Scanner::end()
{
    m_cut.end([this](std::string_view line) { take_line(line); });
    end_message();
}

void Scanner::take_line(std::string_view line)
{
    constexpr std::string_view k_byte_order_mark = "\xEF\xBB\xBF";
    if (++m_lines == 1 && line.starts_with(k_byte_order_mark)) {
        line.remove_prefix(k_byte_order_mark.size());
    }
    while (line.ends_with('\r') || line.ends_with(' ')) { // terminals fill lines with blanks
        line.remove_suffix(1);
    }
    line = without_colours(without_notice(line));
    // The same prefix again: from 3.9 on a further line of the same message.
    if (!m_prefix.empty() && line.starts_with(m_prefix)) {
        ++m_prefixed;
        line.remove_prefix(std::min(m_prefix.size() + 1, line.size()));
        take_further(line);
        return;
    }
    if (auto const prefix = parse_prefix(line)) {
        ++m_prefixed;
        begin_message(*prefix, line.substr(std::min(prefix->text.size() + 1, line.size())));
        return;
    }
    if (line.starts_with("{\"") && take_json(line)) {
        return;
    }
    if (!m_prefix.empty()) { // before the first message there is nothing to tell the time of what stands there
        take_further(line);
    }
}

/// False when it is no message that RabbitMQ wrote as JSON.
bool Scanner::take_json(std::string_view line)
{
    std::string stamp;
    std::string level;
    std::optional<std::string_view> message;
    for (Members members(line); auto const member = members.next();) {
        if (is_one_of(k_times, member->name)) {
            stamp = text_of(member->value);
        } else if (is_one_of(k_levels, member->name)) {
            level = text_of(member->value);
        } else if (is_one_of(k_messages, member->name)) {
            message = member->value;
        }
    }
    if (!message || !parse_stamp(stamp, m_zone)) {
        return false;
    }
    add_message(stamp, level_of(level), text_of(*message));
    return true;
}

void Scanner::take_message(std::string_view stamp, std::optional<Level> level, std::string_view text)
{
    ++m_lines;
    add_message(stamp, level, text);
}

void Scanner::add_message(std::string_view stamp, std::optional<Level> level, std::string_view text)
{
    auto const take_first = [&text] {
        auto const line = text.substr(0, text.find('\n'));
        text.remove_prefix(std::min(line.size() + 1, text.size()));
        return line.ends_with('\r') ? line.substr(0, line.size() - 1) : line;
    };
    ++m_prefixed;
    begin_message({.text = stamp, .stamp = stamp, .level = level.value_or(Level::error)}, take_first());
    m_is_error = m_is_error && level;
    m_prefix += '\n'; // so that no line is taken for a further one of it
    while (!text.empty()) {
        take_further(take_first());
    }
}

void Scanner::take_aside(std::string_view stamp, std::string_view text)
{
    auto const time = parse_stamp(stamp, m_zone);
    auto const* const pattern = m_patterns.find_start(text);
    if (time && pattern != nullptr) {
        end_message();
        m_found({*time, std::nullopt, std::string(text) + '\n', {{0, pattern}}});
    }
}

void Scanner::begin_message(Prefix const& prefix, std::string_view message)
{
    end_message();
    m_names.update(m_head);
    // RabbitMQ 3.10 lists the feature flags before it logs its boot. They do not show that the node ran before.
    // Nor does a replica of a stream at the head of a log: the peers start it as soon as they can reach the node.
    bool const is_early_replica = m_before.empty() && m_head.find("osiris") != std::string::npos;
    if (!m_head.starts_with("Feature flags: ") && !is_early_replica) {
        m_before.assign(m_prefix, 0, m_stamp);
    }
    m_prefix = prefix.text;
    m_stamp = prefix.stamp.size();
    if (m_first.empty()) {
        m_first = prefix.stamp;
    }
    m_is_error = m_of_errors = prefix.level >= Level::error;
    m_error.clear();
    m_head = message.substr(0, k_longest_head);
    // Many messages begin with the end of a line: the banner, and what keeps a node from booting.
    if (message.starts_with(", ")) {
        m_joins = true;
    }
    if (m_joins.value_or(true)) {
        look_at_joined(message);
    } else {
        look_at(message);
    }
}

/// A further line of a message.
void Scanner::take_further(std::string_view line)
{
    // Where lines are joined none is empty or begins with a blank. A message that is alike may follow in the same
    // second.
    if (line.starts_with(' ') || (line.empty() && !m_joins)) {
        m_joins = false;
    }
    look_at(line);
}

/// Looks at a message that may be several lines joined by ", ": what begins like a line that matters is taken for one.
void Scanner::look_at_joined(std::string_view message)
{
    constexpr std::string_view k_joint = ", ";
    for (auto at = message.find(k_joint); at != std::string_view::npos; at = message.find(k_joint, at)) {
        at += k_joint.size();
        if (m_patterns.find_start(message.substr(at)) != nullptr) {
            look_at(message.substr(0, at - k_joint.size()));
            message.remove_prefix(at);
            at = 0;
        }
    }
    look_at(message);
}

void Scanner::look_at(std::string_view message)
{
    auto const* pattern = m_patterns.find_start(message);
    if (pattern == nullptr && m_of_errors) {
        pattern = m_patterns.find_within(message);
    }
    if (pattern != nullptr || !m_entry.hits.empty()) {
        keep(message, pattern);
    } else if (m_is_error && m_error.size() < k_error_text) {
        m_error.append(message.substr(0, k_error_text)).push_back('\n');
    }
}

void Scanner::keep(std::string_view message, Pattern const* pattern)
{
    auto& entry = m_entry;
    if (entry.hits.empty()) {
        entry.text.clear();
        if (message.substr(0, k_longest_head) != m_head) {
            entry.text = m_head + '\n';
        }
    }
    if (entry.text.size() >= k_longest_text) {
        return;
    }
    if (pattern != nullptr && entry.hits.size() < k_most_hits) {
        entry.hits.push_back({entry.text.size(), pattern});
    }
    entry.text.append(message.substr(0, k_longest_text - entry.text.size()));
    entry.text += '\n';
}

void Scanner::end_message()
{
    bool const is_error = std::exchange(m_is_error, false);
    if (m_entry.hits.empty()) {
        if (!is_error || std::ranges::none_of(m_error, [](unsigned char letter) { return std::isalnum(letter) != 0; })) {
            return;
        }
        m_entry.text = m_error;
    }
    // A stamp that is no time after all (2026-02-31) is that of no message.
    if (auto const time = parse_stamp(std::string_view(m_prefix).substr(0, m_stamp), m_zone)) {
        m_entry.time = *time;
        m_entry.before = m_before.empty() ? std::nullopt : parse_stamp(m_before, m_zone);
        m_entry.connection = m_names.find(m_head);
        m_found(m_entry);
    }
    m_entry.hits.clear();
}

std::optional<Time> Scanner::first()
{
    return parse_stamp(m_first, m_zone);
}

std::optional<Time> Scanner::last()
{
    return parse_stamp(std::string_view(m_prefix).substr(0, m_stamp), m_zone);
}

} // namespace rmqha::logs
