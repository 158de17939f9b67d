#pragma once

#include "logs/connection_names.hpp"
#include "logs/lines.hpp"
#include "logs/pattern.hpp"
#include "logs/prefix.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::logs {

/// A message of a log in which a pattern was found.
struct Entry {
    struct Hit {
        std::size_t at = 0; ///< where its line begins in `text`
        Pattern const* pattern = nullptr;
    };

    Time time;
    std::optional<Time> before; ///< of the message before this one in the log
    /// The first line, then those from the first hit on, without prefixes, each ending in "\n"; cut after 16 KiB.
    std::string text;
    std::vector<Hit> hits; ///< at most 64; none in an error that no pattern knows, whose first lines are the text
    std::string connection{}; ///< the name that the client has given the connection that it is about, if known
};

/// What the message says: an event for each hit that turns out to be one, without the node's number. What is said twice
/// (a report often repeats its reason) is told once. Pure.
std::vector<Event> events_of(Entry const& entry);

/// Finds the messages that matter in a log's bytes, however these are cut into pieces, in memory that depends neither
/// on the log's length nor on its lines'. Knows the formats of RabbitMQ 3.8, where further lines of a message have no
/// prefix, and of later releases: text, where each line has that of the first, or all of a message stands in one, with
/// ", " where lines end; and JSON. Lines end in "\n" or "\r\n"; of one longer than 64 KiB the rest is passed over.
/// Bytes that are not UTF-8 do no harm. Not thread-safe.
class Scanner {
public:
    using Found = std::function<void(Entry const&)>;

    explicit Scanner(Found found) : m_found(std::move(found)) {}

    void take(std::string_view bytes);
    /// A line without its end.
    void take_line(std::string_view line);
    /// A message, of a line or several, whose time stands elsewhere, as parse_stamp reads it. No level: it may be an
    /// error.
    void take_message(std::string_view stamp, std::optional<Level> level, std::string_view text);
    /// What another program says about the node, such as its service manager: none of its messages.
    void take_aside(std::string_view stamp, std::string_view text);
    /// After the last bytes: what is still kept back.
    void end();

    std::uint64_t lines() const noexcept { return m_lines; }
    /// Lines with a prefix as RabbitMQ writes it; 0 in what is no log of it.
    std::uint64_t prefixed() const noexcept { return m_prefixed; }
    /// Of the first and last message so far; nothing when there was none.
    std::optional<Time> first();
    std::optional<Time> last();

private:
    bool take_json(std::string_view line);
    void add_message(std::string_view stamp, std::optional<Level> level, std::string_view text);
    void begin_message(Prefix const& prefix, std::string_view message);
    void take_further(std::string_view line);
    void look_at_joined(std::string_view message);
    void look_at(std::string_view message);
    void keep(std::string_view message, Pattern const* pattern);
    void end_message();

    Found m_found;
    Patterns const& m_patterns = patterns();
    LocalZone m_zone;
    Lines m_cut;
    ConnectionNames m_names;
    /// Whether messages of several lines are written in one (log.file.formatter.single_line); nothing: not known yet.
    std::optional<bool> m_joins;
    std::string m_prefix;    ///< of the message that is being read; empty before the first
    std::size_t m_stamp = 0; ///< its length within m_prefix
    std::string m_before;    ///< stamp of the message before
    std::string m_first;     ///< stamp of the first message
    bool m_of_errors = false;
    bool m_is_error = false; ///< unlike m_of_errors, not if the level is unknown
    std::string m_error;     ///< the first lines of such a message
    std::string m_head; ///< the message's first line, its beginning
    Entry m_entry;      ///< of the message, once it has a hit
    std::uint64_t m_lines = 0;
    std::uint64_t m_prefixed = 0;
};

} // namespace rmqha::logs
