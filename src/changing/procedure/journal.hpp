#pragma once

#include "base/clock.hpp"
#include "base/error.hpp"
#include "base/event_log.hpp"

#include <chrono>
#include <functional>
#include <string>

namespace rmqha::procedure {

/// What is done to a cluster, as lines of the history of failovers: so that a person can read it, and work that was
/// interrupted is gone on with. Thread-safe.
class Journal {
public:
    using Wall = std::chrono::system_clock::time_point;

    /// `event`: "recovery", "rolling-restart", ...; those of one kind know nothing of the others.
    Journal(base::History history, std::string cluster, std::string event);

    struct Line {
        std::string node; ///< empty: it is about all of the cluster
        std::string to;   ///< a step, or what has come of it
        std::string reason = {};
        std::string state = {}; ///< "begun", "done", "failed", "closed"
    };
    /// Throws Error(unavailable) when it cannot be written.
    void write(Line const& line, Wall now) const;
    /// Runs `work` between a line "begun" and a line "done", or "failed" if it throws Error, which is passed on.
    void record(std::string const& step, std::string const& subject, base::Clock const& clock,
                std::function<void()> const& work) const;
    /// Those lines by themselves, for steps that overlap. `failure` may be null.
    void begin(std::string const& step, std::string const& subject, Wall now) const;
    void end(std::string const& step, std::string const& subject, Wall now, base::Error const* failure) const;
    /// The lines of this cluster and event, the oldest first.
    void read(std::function<void(Line const&, Wall time)> const& take) const;
    /// Whether a step was begun, and no work has come to a good end since. With a `node`, other nodes do not count.
    bool is_unfinished(std::string const& node = {}) const;
    /// A file beside the history, for more that belongs to this cluster and event.
    std::filesystem::path attachment(std::string const& suffix) const;

private:
    base::History m_history;
    std::string m_cluster;
    std::string m_event;
};

} // namespace rmqha::procedure
