#pragma once

#include "base/clock.hpp"

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

namespace rmqha::base {

/// Events as lines of a file that several processes append to. When it has grown beyond `limit` it becomes FILE.1, in
/// place of the one before, so that both together are bounded. Thread-safe, and safe between processes.
class History {
public:
    explicit History(std::filesystem::path file, std::uint64_t limit = 8U * 1024 * 1024);

    /// $XDG_STATE_HOME/rmqha/failover/events.ndjson
    static std::filesystem::path default_file();

    std::filesystem::path const& file() const noexcept { return m_file; }

    /// Adds one line, which has no line feed of its own; it is whole, or not there. Throws Error(unavailable).
    void append(std::string_view line) const;

    /// Each line of both files, the oldest first, also one that was cut short. Without files there are none.
    /// Throws Error(config) when one cannot be read.
    void read(std::function<void(std::string_view)> const& take) const;

private:
    std::filesystem::path const m_file;
    std::uint64_t const m_limit;
};

} // namespace rmqha::base
