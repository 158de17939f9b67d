#include "logs/reader.hpp"

#include "base/stop.hpp"
#include "base/wait.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <iterator>
#include <system_error>

namespace rmqha::logs {
namespace {

using base::ExitCode;

constexpr std::size_t k_block = std::size_t{256} * 1024; // stays in the second-level cache
constexpr std::uint64_t k_must_show = std::uint64_t{1} << 20;
constexpr auto k_prelude = std::chrono::seconds(10); // what a node writes to its output before it opens its log

std::string reason(int error)
{
    return std::generic_category().message(error);
}

} // namespace

LogReader::LogReader(LogInput const& input, Patience patience, Time now)
    : m_input(input),
      m_patience(patience),
      m_streams(
          [this](Entry const& entry, std::size_t node) {
              for (auto& event : events_of(entry)) {
                  event.node = node;
                  m_events.push_back(std::move(event));
              }
          },
          now)
{
    open();
}

void LogReader::open()
{
    if (m_input.fetch) {
        return;
    }
    if (m_input.path == "-") {
        m_fd = STDIN_FILENO;
        return;
    }
    // Without waiting: opening a pipe that nobody writes to would outlast every deadline.
    m_file.reset(::open(m_input.path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    m_fd = m_file.get();
    if (m_fd < 0) {
        bool const missing = errno == ENOENT || errno == ENOTDIR;
        fail(missing ? ExitCode::data : ExitCode::unavailable,
             missing ? "no such file" : "cannot be read: " + reason(errno));
        return;
    }
    struct stat info {};
    if (::fstat(m_fd, &info) == 0 && S_ISDIR(info.st_mode)) {
        fail(ExitCode::data, "is a directory");
        return;
    }
    ::posix_fadvise(m_fd, 0, 0, POSIX_FADV_SEQUENTIAL);
}

void LogReader::fail(ExitCode code, std::string why)
{
    m_problem = LogProblem{code, std::move(why)};
    m_ended = true;
    m_file.reset();
}

std::optional<Event> LogReader::next()
{
    while (m_events.empty() && !m_ended) {
        if (!read_block()) {
            end();
        } else if (m_bytes > k_must_show && !has_messages() && !m_streams.may_come_late()) {
            fail(ExitCode::data, "not a log of RabbitMQ");
        }
    }
    if (m_events.empty()) {
        return std::nullopt;
    }
    auto event = std::move(m_events.front());
    m_events.pop_front();
    if (event.kind == Kind::boot || event.kind == Kind::start) {
        auto& scanner = std::next(m_streams.all().begin(), static_cast<std::ptrdiff_t>(event.node))->scanner;
        if (auto const first = scanner.first(); first && event.time - *first < k_prelude) {
            m_from_start.insert(event.node);
        }
    }
    return event;
}

bool LogReader::has_messages() const
{
    return std::ranges::any_of(m_streams.all(), [](auto const& stream) { return stream.scanner.prefixed() > 0; });
}

void LogReader::end()
{
    m_ended = true;
    m_streams.end(); // what came before a problem counts
    m_file.reset();
    if (m_problem) {
        return;
    }
    if (auto const problem = m_decoder.problem(); !problem.empty()) {
        fail(ExitCode::data, problem);
        if (auto const tool = m_decoder.tool(); !tool.empty()) {
            m_problem->hint =
                base::advice("Unpack it first: {} {} | {}", tool, m_input.path == "-" ? "FILE" : m_input.path,
                             base::command("rmqha failover diagnose -"));
        }
    } else if (m_input.reaches_back) {
        return;
    } else if (m_bytes == 0) {
        fail(ExitCode::data, "empty");
    } else if (!has_messages()) {
        fail(ExitCode::data, "not a log of RabbitMQ");
    }
}

/// The next text. False at the end.
bool LogReader::read_block()
{
    auto text = m_decoder.next();
    if (text.empty()) {
        read_bytes();
        m_decoder.give(m_block);
        text = m_decoder.next();
    }
    m_bytes += text.size();
    m_streams.take(text);
    return !m_block.empty() && !m_decoder.failed();
}

/// Into m_block; none at the end.
void LogReader::read_bytes()
{
    bool const begins = m_bytes == 0;
    std::string beginning;
    do {
        m_block.clear();
        if (m_problem) {
            return;
        }
        if (!m_input.fetch) {
            read_file();
        } else {
            try {
                m_block = m_input.fetch(m_patience.deadline, m_patience.stop);
            } catch (base::Error const& error) {
                m_problem =
                    LogProblem{.code = error.code(), .reason = error.what(), .hint = error.hint(), .whole = true};
            }
        }
        beginning += m_block;
    } while (begins && !m_block.empty() && beginning.size() < Decoder::k_beginning);
    if (begins) {
        m_block = std::move(beginning);
    }
}

void LogReader::read_file()
{
    m_block.resize(k_block);
    for (;;) {
        if (!base::wait_readable(m_fd, m_patience.deadline, m_patience.stop)) {
            throw base::Error(ExitCode::timeout, fmt::format("{}: did not end in time", m_input.path),
                              "Allow more time with --deadline, or omit it.");
        }
        auto const length = ::read(m_fd, m_block.data(), m_block.size());
        if (length >= 0) {
            m_block.resize(static_cast<std::size_t>(length));
            return;
        }
        if (errno != EINTR && errno != EAGAIN) {
            m_problem = LogProblem{ExitCode::unavailable, "cannot be read: " + reason(errno)};
            m_block.clear();
            return;
        }
    }
}

std::string LogReader::name_of(std::size_t number) const
{
    auto const& streams = m_streams.all();
    return number < streams.size() ? std::next(streams.begin(), static_cast<std::ptrdiff_t>(number))->name : "";
}

std::vector<LogReport> LogReader::reports()
{
    auto const problem = m_input.extra ? std::nullopt : m_problem;
    std::vector<LogReport> reports;
    for (auto& stream : m_streams.all()) {
        auto& scanner = stream.scanner;
        LogReport report{m_input.path, m_input.node, stream.bytes, scanner.lines(),
                         {},           {},           problem,      m_from_start.contains(reports.size())};
        report.container = m_input.container;
        report.reaches_back = m_input.reaches_back;
        if (scanner.prefixed() > 0) {
            report.first = scanner.first();
            report.last = scanner.last();
        }
        reports.push_back(std::move(report));
    }
    if (reports.empty()) {
        reports.push_back({.path = m_input.path, .node = m_input.node, .bytes = m_bytes, .problem = problem});
    }
    return reports;
}

std::string node_of_file(std::string const& path)
{
    auto name = std::filesystem::path(path).filename().string();
    auto const end = name.rfind(".log"); // the host's domain may have a part that begins so
    if (end == std::string::npos || name.find('@') == std::string::npos || name.find('@') > end) {
        return {};
    }
    name.resize(end);
    constexpr std::string_view k_upgrade = "_upgrade";
    return name.ends_with(k_upgrade) ? name.substr(0, name.size() - k_upgrade.size()) : name;
}

} // namespace rmqha::logs
