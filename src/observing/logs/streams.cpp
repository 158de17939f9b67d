#include "logs/streams.hpp"

#include "logs/members.hpp"

#include <fmt/format.h>

#include <optional>
#include <utility>

namespace rmqha::logs {
namespace {

constexpr std::size_t k_most_streams = 256;

bool is_json(std::string_view line)
{
    return line.starts_with("{\"");
}

/// What docker (json-file), journalctl (-o json) and collectors write about a line, and the line.
struct Envelope {
    std::string source;
    std::string program;
    std::string stamp;
    std::optional<Level> level;
    std::string text;
    bool whole = false; ///< it is one for certain; else what it holds may be a message that RabbitMQ wrote so
};

Envelope opened(std::string_view line)
{
    Envelope envelope;
    for (Members members(line); auto const member = members.next();) {
        auto const& [name, value] = *member;
        if (name == "log" || name == "MESSAGE") {
            envelope.text = text_of(value);
            envelope.whole = true;
        } else if (name == "message" || name == "msg") {
            envelope.text = text_of(value);
        } else if (name == "_HOSTNAME") {
            envelope.source = text_of(value);
        } else if (name == "SYSLOG_IDENTIFIER") {
            envelope.program = text_of(value);
        } else if (name == "__REALTIME_TIMESTAMP") {
            envelope.stamp = text_of(value);
        } else if (name == "PRIORITY") {
            auto const priority = text_of(value);
            envelope.level = priority < "4" ? Level::error : Level::info;
        } else if (name == "kubernetes") {
            for (Members inner(value); auto const detail = inner.next();) {
                envelope.source = detail->name == "pod_name" ? text_of(detail->value) : envelope.source;
            }
        }
    }
    while (envelope.text.ends_with('\n')) {
        envelope.text.pop_back();
    }
    return envelope;
}

/// rsyslog writes "#012" where a line ends.
std::string with_line_ends(std::string_view text)
{
    constexpr std::string_view k_end = "#012";
    std::string lines;
    for (auto at = text.find(k_end); at != std::string_view::npos; at = text.find(k_end)) {
        lines += text.substr(0, at);
        lines += '\n';
        text.remove_prefix(at + k_end.size());
    }
    return lines += text;
}

} // namespace

void Streams::take(std::string_view text)
{
    switch (m_form) {
    case Form::plain:
        m_latest->bytes += text.size();
        m_latest->scanner.take(text);
        return;
    case Form::wrapped:
        m_cut.take(text, [this](std::string_view line) { take_wrapped(line); });
        return;
    case Form::json:
        m_cut.take(text, [this](std::string_view line) { take_json(line); });
        return;
    case Form::unknown:
        break;
    }
    m_kept += text;
    for (auto end = m_kept.find('\n', m_seen); end != std::string_view::npos; end = m_kept.find('\n', m_seen)) {
        decide(std::string_view(m_kept).substr(m_seen, end - m_seen));
        if (m_form != Form::unknown) {
            take(std::exchange(m_kept, {}));
            return;
        }
        m_seen = end + 1;
    }
}

void Streams::end()
{
    if (m_form == Form::unknown) {
        decide(std::string_view(m_kept).substr(m_seen));
        if (m_form == Form::unknown) {
            m_form = Form::plain;
            m_latest = &stream_of({});
        }
        take(std::exchange(m_kept, {}));
    }
    m_cut.end([this](std::string_view line) { m_form == Form::json ? take_json(line) : take_wrapped(line); });
    for (auto& stream : m_streams) {
        stream.scanner.end();
    }
}

void Streams::decide(std::string_view line)
{
    line = without_colours(line);
    if (is_json(line)) {
        auto const envelope = opened(line);
        bool const holds = envelope.whole || parse_prefix(envelope.text);
        m_form = holds ? Form::json : envelope.text.empty() ? Form::unknown : Form::plain;
    } else if (parse_prefix(line)) {
        m_form = Form::plain;
    } else if (auto const wrapped = unwrap(line); wrapped.layers != 0) {
        bool const told = parse_prefix(wrapped.text) || is_json(wrapped.text);
        if (told || (wrapped.layers & Wrapped::k_syslog) != 0) {
            m_form = Form::wrapped;
            m_layers = wrapped.layers;
        }
    }
    if (m_form == Form::plain) {
        m_latest = &stream_of({});
    }
}

void Streams::take_wrapped(std::string_view line)
{
    if (line.ends_with('\r')) {
        line.remove_suffix(1);
    }
    auto const wrapped = unwrap(line, m_layers);
    if (wrapped.layers == m_layers) {
        m_indent = static_cast<std::size_t>(wrapped.text.data() - line.data());
        take_from(wrapped, line.size() + 1);
    } else if (m_latest != nullptr && line.find_first_not_of(' ') >= m_indent && m_indent > 0 &&
               line.size() > m_indent) {
        m_latest->scanner.take_line(line.substr(m_indent)); // as journalctl writes the further lines of a message
    }
}

void Streams::take_json(std::string_view line)
{
    auto const envelope = opened(line);
    take_from({.layers = envelope.program.empty() ? 0 : Wrapped::k_syslog,
               .source = envelope.source,
               .program = envelope.program,
               .stamp = envelope.stamp,
               .level = envelope.level,
               .text = envelope.text},
              line.size() + 1);
}

void Streams::take_from(Wrapped const& wrapped, std::size_t bytes)
{
    auto const& program = wrapped.program;
    bool const syslog = (wrapped.layers & Wrapped::k_syslog) != 0;
    bool const of_node = program.contains("rabbit");
    auto const prefix = parse_prefix(wrapped.text);
    if (syslog && !of_node && !prefix && !is_json(wrapped.text)) {
        if (wrapped.text.contains("rabbitmq") || wrapped.text.contains("(beam.smp)")) {
            auto& stream = stream_of(wrapped.source);
            stream.scanner.take_aside(full_stamp(wrapped.stamp, m_now), wrapped.text);
        }
        return;
    }
    // Containers whose logs a host keeps are called by their programs.
    m_latest =
        &stream_of(syslog && !of_node ? fmt::format("{}/{}", wrapped.source, program) : std::string(wrapped.source));
    m_latest->bytes += bytes;
    constexpr std::size_t k_without_zone = 23; // "2026-01-31 12:00:00.250", of RabbitMQ 3.8
    if (prefix) {
        m_latest->wraps = prefix->stamp.size() <= k_without_zone && prefix->stamp.contains('-');
    }
    if (prefix || !syslog || m_latest->wraps || is_json(wrapped.text)) {
        m_latest->scanner.take_line(wrapped.text);
    } else {
        m_latest->scanner.take_message(full_stamp(wrapped.stamp, m_now), wrapped.level, with_line_ends(wrapped.text));
    }
}

Streams::Stream& Streams::stream_of(std::string_view name)
{
    auto const known = m_by_name.find(name);
    if (known != m_by_name.end()) {
        return *known->second;
    }
    if (m_streams.size() == k_most_streams) {
        return m_streams.back();
    }
    auto const number = m_streams.size();
    m_streams.push_back({std::string(name), Scanner([this, number](Entry const& entry) { m_found(entry, number); })});
    m_by_name.emplace(name, &m_streams.back());
    return m_streams.back();
}

} // namespace rmqha::logs
