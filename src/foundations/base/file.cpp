#include "base/file.hpp"

#include "base/error.hpp"
#include "base/units.hpp"

#include <fcntl.h>
#include <pwd.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <climits>
#include <cstdlib>
#include <system_error>
#include <thread>

namespace rmqha::base {

namespace fs = std::filesystem;

namespace {

std::string reason(int error)
{
    return std::generic_category().message(error);
}

void write_all(int fd, std::string_view content, fs::path const& path)
{
    while (!content.empty()) {
        auto const written = ::write(fd, content.data(), content.size());
        if (written < 0 && errno != EINTR) {
            fail(ExitCode::unavailable, "cannot write {}: {}", path.string(), reason(errno));
        }
        content.remove_prefix(written > 0 ? static_cast<std::size_t>(written) : 0);
    }
}

Fd open_lock(fs::path const& path)
{
    make_folders(path.parent_path());
    std::error_code ignored;
    int const kind = fs::is_directory(path, ignored) ? O_RDONLY | O_DIRECTORY : O_RDWR | O_CREAT;
    Fd fd(::open(path.c_str(), kind | O_CLOEXEC, 0600));
    if (!fd) {
        fail(ExitCode::unavailable, "cannot lock {}: {}", path.string(), reason(errno));
    }
    return fd;
}

/// The number of the open descriptor that the path stands for. What it leads to may be a file that others write, too.
std::optional<int> descriptor_of(std::string const& path)
{
    if (path == "/dev/stdout" || path == "/dev/stderr") {
        return path == "/dev/stdout" ? 1 : 2;
    }
    for (std::string_view const folder : {"/dev/fd/", "/proc/self/fd/"}) {
        if (path.starts_with(folder)) {
            auto const number = parse_integer(std::string_view(path).substr(folder.size()), 0, INT_MAX);
            return number ? std::optional(static_cast<int>(*number)) : std::nullopt;
        }
    }
    return std::nullopt;
}

/// A device, a pipe, a socket: never to be replaced.
bool takes_bytes_only(fs::path const& path)
{
    std::error_code unknown;
    auto const status = fs::status(path, unknown);
    return descriptor_of(path.string()) ||
           (fs::exists(status) && !fs::is_regular_file(status) && !fs::is_directory(status));
}

/// The owner, if given, as far as we may.
void replace(fs::path const& path, std::string_view content, mode_t mode, struct stat const* owner)
{
    make_folders(path.parent_path());
    auto temporary = path.string() + ".XXXXXX";
    Fd const fd(::mkostemp(temporary.data(), O_CLOEXEC));
    if (!fd) {
        fail(ExitCode::unavailable, "cannot write {}: {}", path.string(), reason(errno));
    }
    try {
        write_all(fd.get(), content, path);
        if (owner != nullptr) {
            give_to_owner(fd.get(), *owner);
        }
        if (::fchmod(fd.get(), mode) != 0 || ::fsync(fd.get()) != 0 || ::rename(temporary.c_str(), path.c_str()) != 0) {
            fail(ExitCode::unavailable, "cannot write {}: {}", path.string(), reason(errno));
        }
    } catch (...) {
        ::unlink(temporary.c_str());
        throw;
    }
    sync_folder(path);
}

fs::path xdg(char const* variable, char const* fallback)
{
    if (auto const value = environment(variable); value && value->front() == '/') {
        return fs::path(*value) / "rmqha";
    }
    auto home = environment("HOME");
    if (!home) {
        auto const* const user = ::getpwuid(::getuid());
        home = user != nullptr ? user->pw_dir : "/";
    }
    return fs::path(*home) / fallback / "rmqha";
}

/// Whether this user can write to the directory, or create it.
bool is_usable(fs::path folder)
{
    while (::access(folder.c_str(), W_OK | X_OK) != 0) {
        if (errno != ENOENT || !folder.has_relative_path()) {
            return errno == ENOENT;
        }
        folder = folder.parent_path();
    }
    return true;
}

/// Creates it if need be. Others can write beside it, so it must be this user's, and closed to them.
bool is_private_folder(fs::path const& folder)
{
    ::mkdir(folder.c_str(), S_IRWXU);
    struct stat info {};
    return ::lstat(folder.c_str(), &info) == 0 && S_ISDIR(info.st_mode) && info.st_uid == ::geteuid() &&
           (info.st_mode & (S_IRWXG | S_IRWXO)) == 0 && is_usable(folder);
}

} // namespace

void make_folders(fs::path const& folder)
{
    std::error_code unknown; // then mkdir tells why
    if (folder.empty() || fs::exists(folder, unknown)) {
        return;
    }
    make_folders(folder.parent_path());
    if (::mkdir(folder.c_str(), 0700) != 0 && errno != EEXIST) {
        fail(ExitCode::unavailable, "cannot create directory {}: {}", folder.string(), reason(errno));
    }
}

std::optional<std::string> read_file(fs::path const& path, ExitCode unreadable)
{
    constexpr std::size_t k_most = 64U << 20U;
    // After sudo -u, a pipe belongs to another user, and cannot be opened again.
    Fd const fd(path == "/dev/stdin" ? ::fcntl(0, F_DUPFD_CLOEXEC, 0) : ::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!fd) {
        if (errno == ENOENT || errno == ENOTDIR) {
            return std::nullopt;
        }
        fail(unreadable, "cannot read {}: {}", path.string(), reason(errno));
    }
    std::string content;
    char buffer[65536];
    for (;;) {
        auto const got = ::read(fd.get(), buffer, sizeof buffer);
        if (got == 0) {
            return content;
        }
        if (got < 0) {
            if (errno == EINTR) {
                continue;
            }
            fail(unreadable, "cannot read {}: {}", path.string(), reason(errno));
        }
        content.append(buffer, static_cast<std::size_t>(got));
        if (content.size() > k_most) {
            fail(unreadable, "cannot read {}: larger than 64 MiB", path.string());
        }
    }
}

void write_file(fs::path const& path, std::string_view content, mode_t mode)
{
    if (!takes_bytes_only(path)) {
        replace(followed(path), content, mode, nullptr);
        return;
    }
    auto const open = descriptor_of(path.string());
    Fd const fd(open ? ::fcntl(*open, F_DUPFD_CLOEXEC, 0) : ::open(path.c_str(), O_WRONLY | O_NOCTTY | O_CLOEXEC));
    if (!fd) {
        fail(ExitCode::unavailable, "cannot write {}: {}", path.string(), reason(errno));
    }
    write_all(fd.get(), content, path);
}

fs::path followed(fs::path path)
{
    constexpr int k_most = 40; // as the kernel has it
    std::error_code error;
    for (int links = 0; fs::is_symlink(fs::symlink_status(path, error)); ++links) {
        if (links == k_most) {
            fail(ExitCode::unavailable, "cannot follow {}: {}", path.string(), reason(ELOOP));
        }
        path = path.parent_path() / fs::read_symlink(path, error);
    }
    return path;
}

void give_to_owner(int fd, struct stat const& other) noexcept
{
    if (::fchown(fd, other.st_uid, other.st_gid) != 0) { // who shares the file by its group may still give it that
        [[maybe_unused]] auto const given = ::fchown(fd, static_cast<uid_t>(-1), other.st_gid);
    }
}

void rewrite_file(fs::path const& path, std::string_view content)
{
    auto const target = followed(path);
    struct stat status {};
    bool const there = ::stat(target.c_str(), &status) == 0;
    replace(target, content, there ? status.st_mode & 0777U : 0600, there ? &status : nullptr);
}

void require_writable(fs::path const& path)
{
    if (takes_bytes_only(path) && ::access(path.c_str(), W_OK) == 0) {
        return;
    }
    std::error_code unknown; // then the folder is taken for missing
    auto folder = followed(path).parent_path();
    while (!folder.empty() && !fs::exists(folder, unknown)) { // these would be created
        folder = folder.parent_path();
    }
    if (folder.empty()) {
        folder = ".";
    }
    int error = ::access(folder.c_str(), W_OK | X_OK) == 0 ? 0 : errno;
    if (!fs::is_directory(folder, unknown)) {
        error = ENOTDIR;
    } else if (!path.has_filename() || fs::is_directory(path, unknown)) {
        error = EISDIR;
    }
    if (error != 0) {
        fail(ExitCode::unavailable, "cannot write {}: {}", path.string(), reason(error));
    }
}

void sync_folder(fs::path const& path)
{
    auto const folder = path.parent_path();
    Fd const fd(::open(folder.empty() ? "." : folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (!fd && errno == EACCES) {
        return;
    }
    if (!fd || (::fsync(fd.get()) != 0 && errno != EINVAL)) {
        fail(ExitCode::unavailable, "cannot write {}: {}", path.string(), reason(errno));
    }
}

FileLock::FileLock(fs::path const& path) : m_fd(open_lock(path))
{
    while (::flock(m_fd.get(), LOCK_EX) != 0) {
        if (errno != EINTR) {
            fail(ExitCode::unavailable, "cannot lock {}: {}", path.string(), reason(errno));
        }
    }
}

FileLock::FileLock(fs::path const& path, TimePoint deadline) : m_fd(open_lock(path))
{
    constexpr auto k_pause = milliseconds(5); // flock has no time limit of its own
    while (::flock(m_fd.get(), LOCK_EX | LOCK_NB) != 0) {
        if (errno != EINTR && errno != EWOULDBLOCK) {
            fail(ExitCode::unavailable, "cannot lock {}: {}", path.string(), reason(errno));
        }
        if (std::chrono::steady_clock::now() >= deadline) {
            fail(ExitCode::timeout, "cannot lock {}: another process holds it", path.string());
        }
        std::this_thread::sleep_for(k_pause);
    }
}

bool readable_by_others(fs::path const& path)
{
    // systemd lets a service read its credentials by an ACL, which shows as the group's bits.
    auto const credentials = environment("CREDENTIALS_DIRECTORY");
    auto const others = credentials && path.parent_path() == *credentials ? 0007U : 0077U;
    struct stat info {};
    return ::stat(path.c_str(), &info) == 0 && (info.st_mode & others) != 0;
}

fs::path config_home()
{
    return xdg("XDG_CONFIG_HOME", ".config");
}

fs::path state_home()
{
    auto usual = xdg("XDG_STATE_HOME", ".local/state");
    if (environment("XDG_STATE_HOME") || is_usable(usual)) {
        return usual;
    }
    for (auto const& place : {environment("TMPDIR").value_or("/var/tmp"), std::string("/tmp")}) {
        if (auto folder = fs::path(place) / ("rmqha-" + std::to_string(::geteuid())); is_private_folder(folder)) {
            return folder;
        }
    }
    return usual;
}

std::optional<std::string> environment(char const* name)
{
    char const* const value = std::getenv(name);
    return value != nullptr && *value != '\0' ? std::optional<std::string>(value) : std::nullopt;
}

} // namespace rmqha::base
