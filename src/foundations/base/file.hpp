#pragma once

#include "base/clock.hpp"
#include "base/error.hpp"
#include "base/fd.hpp"

#include <sys/stat.h>

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

namespace rmqha::base {

/// The whole file; nothing when it does not exist. Throws Error(`unreadable`) naming the path when it cannot be read,
/// as a folder cannot, or is larger than 64 MiB: `config` is for files of ours, `data` for what a command works on.
std::optional<std::string> read_file(std::filesystem::path const& path, ExitCode unreadable = ExitCode::config);

/// Replaces the file in one step (temporary file in the same folder, fsync, rename, fsync of the folder), creating its
/// folders (0700). A reader sees the old content or the new, never a part, also after a crash of the machine. A
/// symbolic link is followed; into a device, a pipe or an open descriptor (/dev/stdout, /dev/fd/3) it is written.
/// Throws Error(unavailable) naming path and reason.
void write_file(std::filesystem::path const& path, std::string_view content, mode_t mode = 0600);

/// Gives the open file the owner and group of another, as far as we may.
void give_to_owner(int fd, struct stat const& other) noexcept;

/// write_file() for a file that people share: it keeps its mode and, as far as we may give it, its owner. A new one is
/// 0600. A symbolic link is followed.
void rewrite_file(std::filesystem::path const& path, std::string_view content);

/// What a symbolic link stands for at last, whether that exists or not; any other path as it is. For files that are
/// replaced, as that would replace the link. Throws Error(unavailable) when links lead in a circle.
std::filesystem::path followed(std::filesystem::path path);

/// Throws as write_file() would if it could not write there now, as far as that shows without writing.
void require_writable(std::filesystem::path const& path);

/// Creates what there is not of a folder and those above it, 0700. Throws Error(unavailable) naming path and reason.
void make_folders(std::filesystem::path const& folder);

/// Makes what was created, renamed or removed beside `path` outlast a crash of the machine, where the file system can
/// do that and we may read the folder. Throws Error(unavailable) naming path and reason.
void sync_folder(std::filesystem::path const& path);

/// Holds an exclusive flock(2) on `path` until destroyed; waits for other processes. It is a folder, or a file, created
/// 0600 when missing. Throws Error(unavailable) naming path and reason.
class FileLock {
public:
    explicit FileLock(std::filesystem::path const& path);
    /// Waits until `deadline` at the latest; then throws Error(timeout).
    FileLock(std::filesystem::path const& path, TimePoint deadline);

private:
    Fd m_fd;
};

/// True when others than the owner may read or write the file; of a credential that systemd passed, others than the
/// service.
bool readable_by_others(std::filesystem::path const& path);

/// Where rmqha keeps things, by the XDG base directory rules (a relative XDG_* value is ignored, as the rules say).
std::filesystem::path config_home(); ///< $XDG_CONFIG_HOME/rmqha, default ~/.config/rmqha
std::filesystem::path state_home();  ///< $XDG_STATE_HOME/rmqha, default ~/.local/state/rmqha

/// A non-empty environment variable.
std::optional<std::string> environment(char const* name);

} // namespace rmqha::base
