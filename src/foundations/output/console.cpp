#include "output/console.hpp"

#include "base/error.hpp"
#include "base/fd.hpp"
#include "base/file.hpp"
#include "base/secrets.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "output/table.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <system_error>
#include <utility>

namespace rmqha::output {

namespace {

constexpr std::size_t k_buffer = 64 * 1024;
constexpr int k_no_limit = 100'000;
constexpr int k_default_width = 80;

int terminal_width(int fd)
{
    winsize size{};
    return ::ioctl(fd, TIOCGWINSZ, &size) == 0 ? size.ws_col : 0;
}

bool is_dumb()
{
    return base::environment("TERM").value_or("dumb") == "dumb";
}

constexpr int k_patient = -1;
constexpr int k_at_once = 0;

// Writes all of `text`, or when `timeout` is k_at_once what there is room for, and takes it off; the errno that
// prevented it, else 0. ECANCELED: a stop came while there was no room. Never more at a time than a pipe takes at once
// when poll(2) says it has room, so that write(2) does not block out of a stop's reach.
int write_out(int fd, std::string_view& text, base::Stop const* stop, int timeout)
{
    while (!text.empty()) {
        bool const heed = stop != nullptr && timeout == k_patient;
        std::array<pollfd, 2> waits{{{fd, POLLOUT, 0}, {heed ? stop->fd() : -1, POLLIN, 0}}};
        int const ready = ::poll(waits.data(), waits.size(), timeout);
        if (ready < 0) {
            if (errno != EINTR) {
                return errno;
            }
        } else if (ready == 0) {
            return 0;
        } else if (waits[0].revents == 0) {
            return ECANCELED;
        } else if (auto const written = ::write(fd, text.data(), std::min<std::size_t>(text.size(), PIPE_BUF));
                   written >= 0) {
            text.remove_prefix(static_cast<std::size_t>(written));
        } else if (errno != EINTR && errno != EAGAIN) {
            return errno;
        }
    }
    return 0;
}

int write_all(int fd, std::string_view text, base::Stop const* stop)
{
    return write_out(fd, text, stop, k_patient);
}

} // namespace

bool wants_color(Color color, bool terminal)
{
    if (color != Color::automatic) {
        return color == Color::always;
    }
    if (base::environment("NO_COLOR")) {
        return false;
    }
    if (base::environment("CLICOLOR_FORCE").value_or("0") != "0") {
        return true;
    }
    return terminal && !is_dumb();
}

Console::Console(Options options, Streams streams, base::Stop const* stop)
    : m_options(options), m_streams(streams), m_stop(stop)
{
    bool const talk_to_terminal = ::isatty(m_streams.talk) == 1;
    m_answer_to_terminal = ::isatty(m_streams.answer) == 1;
    m_color = wants_color(m_options.color, m_answer_to_terminal);
    m_talk_color = wants_color(m_options.color, talk_to_terminal);
    m_progress_possible = talk_to_terminal && !is_dumb() && !m_options.quiet;
}

void Console::answer(std::string_view text)
{
    look_for_marker(text);
    std::lock_guard const lock(m_mutex);
    if (m_closed) {
        return;
    }
    m_kept_back += text;
    if (m_answer_to_terminal || m_kept_back.size() >= k_buffer) {
        flush_locked(k_patient);
    }
}

void Console::answer_line(std::string_view text)
{
    answer(escaped(text) + "\n");
}

void Console::flush()
{
    std::lock_guard const lock(m_mutex);
    flush_locked(k_patient);
}

void Console::keep_back(std::string_view text)
{
    std::lock_guard const lock(m_mutex);
    if (!m_closed) {
        m_kept_back += text;
    }
}

bool Console::flush_some()
{
    std::lock_guard const lock(m_mutex);
    flush_locked(k_at_once);
    return !m_closed;
}

bool Console::closed() const noexcept
{
    pollfd answer{.fd = m_streams.answer, .events = 0, .revents = 0};
    return m_closed || (::poll(&answer, 1, 0) > 0 && (answer.revents & base::k_nobody_reads) != 0);
}

std::size_t Console::unread() const noexcept
{
    struct stat info {};
    int bytes = 0;
    bool const told = ::fstat(m_streams.answer, &info) == 0 && S_ISFIFO(info.st_mode) &&
                      ::ioctl(m_streams.answer, FIONREAD, &bytes) == 0;
    return told ? static_cast<std::size_t>(bytes) : 0;
}

std::size_t Console::kept_back()
{
    std::lock_guard const lock(m_mutex);
    return m_kept_back.size() - m_handed_on;
}

void Console::drop_kept_back()
{
    std::lock_guard const lock(m_mutex);
    m_kept_back = {};
    m_handed_on = 0;
}

void Console::flush_locked(int timeout)
{
    if (m_kept_back.empty()) {
        return;
    }
    if (m_answer_to_terminal) {
        hide_progress();
    }
    auto text = std::string_view(m_kept_back).substr(m_handed_on);
    int const failure = write_out(m_streams.answer, text, m_stop, timeout);
    m_handed_on = m_kept_back.size() - text.size();
    if (failure != 0 || text.empty()) {
        m_kept_back = {};
        m_handed_on = 0;
    } else if (m_handed_on > m_kept_back.size() / 2) { // a reader may never quite catch up
        m_kept_back.erase(0, m_handed_on);
        m_handed_on = 0;
    }
    if (failure == 0) {
        return;
    }
    m_closed = true;
    if (failure == ECANCELED) {
        m_stop->throw_if_requested();
    }
    bool const nobody_reads = failure == EPIPE || (failure == EIO && m_answer_to_terminal);
    if (!nobody_reads) {
        throw base::Error(base::ExitCode::unavailable, "standard output: " + std::generic_category().message(failure),
                          "Free space where the output is written, or write it elsewhere.");
    }
}

void Console::note(base::Advice const& text)
{
    if (!m_options.quiet) {
        talk(fmt::format("rmqha: {}\n", escaped_lines(text.reaching(m_reach).text())));
    }
}

void Console::set_footnote(std::string marker, std::string text)
{
    m_marker = std::move(marker);
    m_footnote = std::move(text);
}

void Console::look_for_marker(std::string_view text)
{
    if (!m_marker.empty() && text.find(m_marker) != std::string_view::npos) {
        m_marker_seen = true;
    }
}

void Console::print_footnote()
{
    if (m_marker_seen) {
        talk(fmt::format("rmqha: {}\n", escaped_lines(base::without_secrets(m_footnote))));
    }
}

void Console::detail(std::string_view text)
{
    if (m_options.verbose) {
        talk(fmt::format("rmqha: {}\n", escaped_lines(base::without_secrets(text))));
    }
}

void Console::warn(base::Advice const& text)
{
    talk(fmt::format("rmqha: {} {}\n", styled("warning:", Style::warning, m_talk_color),
                     escaped_lines(base::without_secrets(text.reaching(m_reach).text()))));
}

void Console::warn_incomplete(base::Advice const& text)
{
    m_incomplete = true;
    warn(text);
}

void Console::ask(std::string_view question)
{
    talk(fmt::format("rmqha: {}", escaped_lines(question)));
}

void Console::error(std::string_view text, base::Advice const& hint)
{
    auto message = fmt::format("rmqha: {} {}\n", styled("error:", Style::bad, m_talk_color),
                               escaped_lines(base::without_secrets(text)));
    if (!hint.empty()) {
        message += fmt::format("hint: {}\n", escaped_lines(hint.reaching(m_reach).text()));
    }
    talk(message);
}

void Console::talk(std::string_view text)
{
    look_for_marker(text);
    std::lock_guard const lock(m_mutex);
    hide_progress();
    write_all(m_streams.talk, text, m_stop);
}

void Console::progress(std::string_view line)
{
    if (!m_progress_possible) {
        return;
    }
    std::lock_guard const lock(m_mutex);
    int const width = terminal_width(m_streams.talk);
    // One column stays free: a full line would make some terminals scroll.
    auto const text = "\r\033[K" + cut(escaped(line), (width > 0 ? width : k_default_width) - 1);
    std::string_view left = text;
    write_out(m_streams.talk, left, m_stop, k_at_once); // heartbeats must not wait for a terminal halted by Ctrl-S
    m_progress_shown = m_progress_shown || left.size() < text.size();
}

void Console::clear_progress()
{
    std::lock_guard const lock(m_mutex);
    hide_progress();
}

void Console::hide_progress()
{
    if (std::exchange(m_progress_shown, false)) {
        write_all(m_streams.talk, "\r\033[K", m_stop);
    }
}

int Console::width() const
{
    if (m_answer_to_terminal) {
        int const width = terminal_width(m_streams.answer);
        return width > 0 ? width : k_default_width;
    }
    auto const columns = base::parse_integer(base::environment("COLUMNS").value_or(""), 1, k_no_limit);
    return static_cast<int>(columns.value_or(k_no_limit));
}

} // namespace rmqha::output
