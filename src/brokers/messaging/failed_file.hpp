#pragma once

#include "base/fd.hpp"
#include "messaging/publisher.hpp"

#include <cstdint>
#include <string>

namespace rmqha::messaging {

/// Keeps the messages that did not make it, as envelopes with fate and reason, one a line, behind what the file holds
/// already. Not thread-safe.
class FailedFile {
public:
    /// Creates the file (0600) when it is missing. Throws base::Error(unavailable).
    explicit FailedFile(std::string path);

    /// A new file among the safety copies, which is created only if there is something to keep.
    FailedFile();

    /// Throws base::Error(usage) when `input`, the descriptor messages are read from, is this file: it would never end.
    void refuse_as_input(int input) const;

    /// Throws nothing: good() and sync() tell.
    void add(Message const& message, Fate fate, std::string const& reason) noexcept;

    /// Nothing was found yet that could not be written.
    bool good() const noexcept { return m_failure.empty(); }

    /// Returns when all that was added is on disk. Throws base::Error(unavailable), again at each call, once something
    /// could not be written: it names another file, which has the rest, where one could be made.
    void sync();

    std::uint64_t added() const noexcept { return m_added; }
    std::string const& path() const noexcept { return m_path; }

private:
    void create();
    void write_out();
    /// Returns how many bytes of it, all whole lines, stay in the file.
    std::size_t drop_half_line(std::string_view written) const;
    void keep_elsewhere();

    std::string m_path;
    base::Fd m_fd;
    std::string m_kept_back;
    std::string m_failure;   ///< the first
    std::string m_unwritten; ///< since then
    std::string m_elsewhere; ///< the file that has these; empty: none
    std::uint64_t m_added = 0;
    bool m_synced = true;
};

} // namespace rmqha::messaging
