#pragma once

#include "logs/scanner.hpp"
#include "logs/wrapping.hpp"

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <string>
#include <string_view>

namespace rmqha::logs {

/// Tells apart whose lines are in a log that others have written down: journald, syslog, docker, kubectl. Of a node's
/// own log there is one stream, which costs nothing. What comes first decides which it is. Not thread-safe.
class Streams {
public:
    /// The lines of one node, as far as the log tells.
    struct Stream {
        std::string name; ///< the host, pod or service; empty: not told
        Scanner scanner;
        std::uint64_t bytes = 0;
        bool wraps = false; ///< lines without a prefix go on with a message: it is RabbitMQ 3.8
    };
    /// An entry, and the number of its stream.
    using Found = std::function<void(Entry const&, std::size_t)>;

    /// `now` tells the year of times that have none.
    Streams(Found found, Time now) : m_found(std::move(found)), m_now(now) {}

    void take(std::string_view text);
    /// After the last text.
    void end();

    std::list<Stream> const& all() const noexcept { return m_streams; }
    std::list<Stream>& all() noexcept { return m_streams; }
    /// Whether RabbitMQ may still be found in it after a long beginning without.
    bool may_come_late() const noexcept { return m_form == Form::wrapped; }

private:
    enum class Form { unknown, plain, wrapped, json };

    void decide(std::string_view line);
    void take_wrapped(std::string_view line);
    void take_json(std::string_view line);
    void take_from(Wrapped const& wrapped, std::size_t bytes);
    Stream& stream_of(std::string_view name);

    Found m_found;
    Time m_now;
    Form m_form = Form::unknown;
    unsigned m_layers = 0;  ///< of wrapped
    std::string m_kept;     ///< while it is not known what it is
    std::size_t m_seen = 0; ///< of it
    Lines m_cut;
    std::list<Stream> m_streams; ///< stay where they are
    std::map<std::string, Stream*, std::less<>> m_by_name;
    Stream* m_latest = nullptr;
    std::size_t m_indent = 0; ///< what stands before the latest line
};

} // namespace rmqha::logs
