#include "base/event_log.hpp"

#include "base/error.hpp"
#include "base/fd.hpp"
#include "base/file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <string>
#include <system_error>

namespace rmqha::base {
namespace {

constexpr auto k_patience = std::chrono::seconds(2); // for another process that writes; a paused one holds the lock

std::filesystem::path with_ending(std::filesystem::path path, char const* ending)
{
    path += ending;
    return path;
}

void each_line(std::string const& text, std::function<void(std::string_view)> const& take)
{
    std::size_t begin = 0;
    for (auto end = text.find('\n'); end != std::string::npos; end = text.find('\n', begin)) {
        if (end > begin) {
            take(std::string_view(text).substr(begin, end - begin));
        }
        begin = end + 1;
    }
}

} // namespace

History::History(std::filesystem::path file, std::uint64_t limit) : m_file(std::move(file)), m_limit(limit) {}

std::filesystem::path History::default_file()
{
    return state_home() / "failover" / "events.ndjson";
}

void History::append(std::string_view line) const
{
    std::error_code failed;
    std::filesystem::create_directories(m_file.parent_path(), failed);
    FileLock const lock(with_ending(m_file, ".lock"), std::chrono::steady_clock::now() + k_patience);
    struct stat status {};
    bool const full =
        ::stat(m_file.c_str(), &status) == 0 && static_cast<std::uint64_t>(status.st_size) + line.size() >= m_limit;
    if (full) {
        std::filesystem::rename(m_file, with_ending(m_file, ".1"), failed);
    }
    Fd const fd(::open(m_file.c_str(), O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC, 0600));
    if (!fd) {
        fail(ExitCode::unavailable, "cannot write {}: {}", m_file.string(),
                   std::generic_category().message(errno));
    }
    if (full) { // whoever wrote the old one must be able to write the new one, as far as we may let them
        give_to_owner(fd.get(), status);
        [[maybe_unused]] auto const opened = ::fchmod(fd.get(), status.st_mode & 0777U);
    }
    // One that was cut short by a crash, or a full disk, must not spoil this one.
    char last = '\n';
    if (::fstat(fd.get(), &status) == 0 && status.st_size > 0 && ::pread(fd.get(), &last, 1, status.st_size - 1) == 1 &&
        last != '\n') {
        [[maybe_unused]] auto const ended = ::write(fd.get(), "\n", 1);
    }
    auto const text = std::string(line) + "\n";
    if (::write(fd.get(), text.data(), text.size()) != static_cast<ssize_t>(text.size())) {
        fail(ExitCode::unavailable, "cannot write {}: {}", m_file.string(),
                   std::generic_category().message(errno));
    }
}

void History::read(std::function<void(std::string_view)> const& take) const
{
    std::string older;
    std::string newer;
    try {
        FileLock const lock(with_ending(m_file, ".lock"), std::chrono::steady_clock::now() + k_patience);
        older = read_file(with_ending(m_file, ".1")).value_or("");
        newer = read_file(m_file).value_or("");
    } catch (Error const&) { // no lock where we may not write: then without
        older = read_file(with_ending(m_file, ".1")).value_or("");
        newer = read_file(m_file).value_or("");
    }
    each_line(older, take);
    each_line(newer, take);
}

} // namespace rmqha::base
