#pragma once

#include "base/advice.hpp"
#include "output/layout.hpp"

#include <atomic>
#include <cstddef>
#include <mutex>
#include <string>
#include <string_view>

namespace rmqha::base {
class Stop;
}

namespace rmqha::output {

enum class Format { table, json, ndjson };
enum class Color { automatic, always, never };

/// Whether text for a stream may carry colour. `automatic` means: not when NO_COLOR is set (no-color.org), else yes
/// when CLICOLOR_FORCE is set and not "0" (bixense.com/clicolors), else on a terminal whose TERM is neither empty nor
/// "dumb".
bool wants_color(Color color, bool terminal);

/// The two streams of the program: stdout is the answer, stderr is the talk. The only writer of either. Thread-safe.
class Console {
public:
    struct Options {
        bool quiet = false;   ///< no notes
        bool verbose = false; ///< details too
        Color color = Color::automatic;
    };
    /// File descriptors to write to; tests give others.
    struct Streams {
        int answer = 1;
        int talk = 2;
    };

    Console() : Console(Options{}, Streams{}) {}
    explicit Console(Options options) : Console(options, Streams{}) {}
    /// `stop`, which must outlive the console, ends waits for a reader that takes nothing; without one they last.
    Console(Options options, Streams streams, base::Stop const* stop = nullptr);

    /// Writes the answer; kept back in parts of 64 KiB unless stdout is a terminal. Throws Error(unavailable) when
    /// stdout cannot take it (a full disk); a closed pipe, or a terminal that is gone, ends the program's output
    /// silently: closed() turns true and later calls do nothing. Throws Interrupted when a stop comes while the reader
    /// takes nothing, as a paused pager does; what it had not taken is lost, and the output closed.
    void answer(std::string_view text);
    /// The same of a line of words, to be ended: what the names in it have of control characters is escaped.
    void answer_line(std::string_view text);
    /// Hands on what is kept back; throws as answer() does. main calls it at the end.
    void flush();
    /// Whether nobody reads the answer any more: a pipe's reader or the terminal is gone, or was seen to be.
    bool closed() const noexcept;

    // For who waits for the reader in a poll loop of his own.
    void keep_back(std::string_view text); ///< as answer(), but writes nothing
    /// Hands on what the reader takes at once; false when it wants no more. Throws as answer().
    bool flush_some();
    std::size_t kept_back(); ///< bytes not handed on yet
    void drop_kept_back();   ///< these are not to be read any more
    /// Bytes in the pipe to the reader that it has not taken yet; 0 when the output is no pipe.
    std::size_t unread() const noexcept;
    int answer_fd() const noexcept { return m_streams.answer; }

    // Control characters in what follows are escaped, line ends aside. A stderr that cannot be written to is ignored.
    void note(base::Advice const& text); ///< "rmqha: text" unless quiet
    void detail(std::string_view text);  ///< the same, only when verbose
    void warn(base::Advice const& text); ///< "rmqha: warning: text"
    void ask(std::string_view question); ///< "rmqha: question", the cursor behind it
    void error(std::string_view text,
               base::Advice const& hint); ///< "rmqha: error: text", then "hint: hint" unless empty

    /// The options that advised commands get in notes, warnings and hints. Call it before anything is written.
    void set_reach(base::Reach reach) { m_reach = std::move(reach); }
    base::Reach const& reach() const noexcept { return m_reach; }

    /// Warns that a part of the job was left out. A command that would exit with 0 then exits with 3.
    void warn_incomplete(base::Advice const& text);
    bool is_incomplete() const noexcept { return m_incomplete; }

    /// Has `text` noted once at the end, by print_footnote(), if an answer or a message contains `marker`. Call it
    /// before anything is written.
    void set_footnote(std::string marker, std::string text);
    void print_footnote();

    /// Replaces the one progress line at the bottom of a terminal; nothing when stderr is not one, is dumb, or quiet,
    /// or the terminal takes nothing now.
    void progress(std::string_view line);
    void clear_progress();
    bool shows_progress() const noexcept { return m_progress_possible; }

    bool color() const noexcept { return m_color; } ///< whether the answer may carry colour
    Layout layout() const { return {.width = width(), .color = m_color, .verbose = m_options.verbose}; }
    /// Columns of stdout's terminal. When it is not one: $COLUMNS, else so many (100,000) that nothing is ever cut for
    /// a reader that is a program.
    int width() const;
    bool answers_to_terminal() const noexcept { return m_answer_to_terminal; }

private:
    void flush_locked(int timeout);
    void hide_progress();
    void look_for_marker(std::string_view text);
    void talk(std::string_view text);

    Options m_options;
    Streams m_streams;
    base::Stop const* m_stop;
    base::Reach m_reach;
    bool m_color = false;
    bool m_talk_color = false;
    bool m_answer_to_terminal = false;
    bool m_progress_possible = false;

    std::mutex m_mutex;
    std::string m_kept_back;
    std::size_t m_handed_on = 0; ///< of what is kept back
    bool m_progress_shown = false;
    std::atomic<bool> m_closed{false};
    std::atomic<bool> m_incomplete{false};
    std::string m_marker;
    std::string m_footnote;
    std::atomic<bool> m_marker_seen{false};
};

} // namespace rmqha::output
