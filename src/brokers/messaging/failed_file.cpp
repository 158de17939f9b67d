#include "messaging/failed_file.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "base/random.hpp"
#include "base/units.hpp"
#include "messaging/envelope.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

namespace rmqha::messaging {

FailedFile::FailedFile(std::string path)
    : m_path(std::move(path)), m_fd(::open(m_path.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0600))
{
    if (!m_fd) {
        base::fail(base::ExitCode::unavailable, "cannot write \"{}\": {}", m_path,
                   std::generic_category().message(errno));
    }
    auto const size = ::lseek(m_fd.get(), 0, SEEK_END);
    char last = '\n';
    if (size > 0 && ::pread(m_fd.get(), &last, 1, size - 1) == 1 && last != '\n') {
        m_kept_back = '\n'; // somebody's last line has no end
    }
}

FailedFile::FailedFile()
    : m_path(base::state_home() / "safety-copies" / fmt::format("unpublished-{}.ndjson", base::random_word(12)))
{
}

void FailedFile::create()
{
    try {
        base::write_file(m_path, "");
        m_fd = std::move(FailedFile(m_path).m_fd);
    } catch (base::Error const& error) {
        m_failure = error.what();
    }
}

void FailedFile::refuse_as_input(int input) const
{
    struct stat mine {};
    struct stat other {};
    if (::fstat(m_fd.get(), &mine) == 0 && ::fstat(input, &other) == 0 && S_ISREG(mine.st_mode) &&
        mine.st_dev == other.st_dev && mine.st_ino == other.st_ino) {
        throw base::Error(base::ExitCode::usage, fmt::format("--failed \"{}\": same file as the input", m_path),
                          "Give another file: failed messages would be read again and again.");
    }
}

void FailedFile::add(Message const& message, Fate fate, std::string const& reason) noexcept
try {
    constexpr std::size_t k_enough = 64U << 10U;
    ++m_added;
    m_synced = false;
    m_kept_back += write_envelope({.exchange = message.exchange,
                                   .routing_key = message.routing_key,
                                   .properties = message.properties,
                                   .body = message.body,
                                   .fate = to_string(fate),
                                   .reason = reason});
    m_kept_back += '\n';
    if (m_kept_back.size() >= k_enough) {
        write_out();
    }
} catch (std::exception const& error) {
    m_failure = m_failure.empty() ? error.what() : m_failure;
}

void FailedFile::write_out()
{
    if (!m_fd && good()) {
        create();
    }
    std::string_view rest = m_kept_back;
    while (!rest.empty() && m_failure.empty()) {
        auto const written = ::write(m_fd.get(), rest.data(), rest.size());
        if (written < 0 && errno != EINTR) {
            m_failure = std::generic_category().message(errno);
            auto const all = std::string_view(m_kept_back);
            rest = all.substr(drop_half_line(all.substr(0, all.size() - rest.size())));
        }
        rest.remove_prefix(written > 0 ? static_cast<std::size_t>(written) : 0);
    }
    m_unwritten += rest;
    m_kept_back.clear();
}

/// A disk that is full has taken a part; what stays must be lines that can be read.
std::size_t FailedFile::drop_half_line(std::string_view written) const
{
    auto const whole = written.rfind('\n') + 1; // 0 when there is none
    auto const half = static_cast<off_t>(written.size() - whole);
    auto const end = ::lseek(m_fd.get(), 0, SEEK_CUR);
    struct stat now {};
    if (half > 0 && ::fstat(m_fd.get(), &now) == 0 && S_ISREG(now.st_mode) && now.st_size == end) {
        [[maybe_unused]] auto const ignored = ::ftruncate(m_fd.get(), end - half); // sync() tells that all is not well
    }
    return whole;
}

/// What came from a pipe is nowhere else.
void FailedFile::keep_elsewhere()
{
    std::error_code none;
    for (auto const& folder : {std::filesystem::temp_directory_path(none), std::filesystem::path("/dev/shm")}) {
        auto const path = m_elsewhere.empty() ? folder / fmt::format("rmqha-failed-{}.ndjson", base::random_word(12))
                                              : std::filesystem::path(m_elsewhere);
        try {
            base::write_file(path, m_unwritten);
            m_elsewhere = path.string();
            return;
        } catch (base::Error const&) { // as full as the other
        }
    }
}

void FailedFile::sync()
{
    if (!std::exchange(m_synced, true)) {
        write_out();
        // EINVAL: a pipe, or a device, that cannot be synced
        if (m_failure.empty() && ::fdatasync(m_fd.get()) != 0 && errno != EINVAL) {
            m_failure = std::generic_category().message(errno);
        }
        if (!m_unwritten.empty()) {
            keep_elsewhere();
        }
    }
    if (m_failure.empty()) {
        return;
    }
    throw base::Error(base::ExitCode::unavailable,
                      fmt::format("\"{}\" does not contain all {} failed messages: {}", m_path,
                                  base::format_count(m_added), m_failure),
                      (m_elsewhere.empty() ? "" : fmt::format("The others are in \"{}\". ", m_elsewhere)) +
                          "No more messages were read after that: the rest is still in the input.");
}

} // namespace rmqha::messaging
