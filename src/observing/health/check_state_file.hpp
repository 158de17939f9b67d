#pragma once

#include "base/file.hpp"
#include "health/check_state.hpp"

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::health {

/// What `monitor check` remembers, in a file of its own (with a lock file next to it) that several processes may use at
/// once. A new one is 0600; it keeps its owner and mode, whoever writes it.
///
/// A `cluster` is called by words with blanks between them: the addresses of its nodes, and last what its runs are for.
/// One without a state goes on from the latest that is for the same and has a node in common.
class CheckStateFile {
public:
    /// With read_only, judge() keeps nothing.
    enum class Access { read_write, read_only };

    explicit CheckStateFile(std::filesystem::path path, Access access = Access::read_write)
        : m_path(std::move(path)), m_access(access)
    {
    }

    /// judge() with the file's state of `cluster`, restarts of the nodes of `snapshot` added unless it is null or they
    /// are not looked for, and keeps the new one, with the names of these nodes. A damaged file counts as empty and
    /// makes a note. Throws Error(unavailable, config or timeout), naming the file, when it cannot be read, written or,
    /// until the deadline, locked.
    Judgement judge(std::string const& cluster, std::vector<Finding> findings, Snapshot const* snapshot,
                    JudgeOptions const& options, base::TimePoint deadline);

    /// For a run that has commands to tell. While an earlier run of `cluster` is still telling its own, this one would
    /// tell them again: then it returns false, and keeps nothing, so that the next run finds the same news. `turn` is
    /// to be held until all is told.
    bool take_turn(std::string const& cluster, std::optional<base::FileLock>& turn);

    /// What earlier runs of `cluster` have seen. Empty when the file is of no use: judge() tells why.
    CheckState recall(std::string const& cluster) const;

    /// Leaves to the next judge() of `cluster` what commands have still to be told. Throws as judge() does.
    void keep_untold(std::string const& cluster, std::vector<Notice> untold, base::TimePoint deadline);

    std::vector<std::string> const& notes() const noexcept { return m_notes; }

private:
    void require_regular() const;
    CheckStates read();

    std::filesystem::path m_path;
    Access m_access;
    std::vector<std::string> m_notes;
};

} // namespace rmqha::health
