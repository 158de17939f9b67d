#pragma once

#include "recording/moment.hpp"
#include "session/session.hpp"

#include "base/error.hpp"
#include "health/snapshots.hpp"

#include <optional>

namespace rmqha::recording {

/// The cluster as it is now, as `monitor record` keeps it and `monitor diff` compares it: judged by the context's
/// thresholds. Not thread-safe.
class Moments {
public:
    struct Options {
        bool queues = true;
        std::set<std::string> vhosts{}; ///< empty: all
    };
    Moments(session::Session& session, Options const& options);

    /// Throws as health::Snapshots does, and base::TunnelError: no node was seen, so there is no moment.
    Moment take(base::TimePoint deadline);
    /// Why nobody could be asked the last time; nothing when somebody answered.
    std::optional<base::Error> const& not_reached() const noexcept { return m_not_reached; }

private:
    session::Session& m_session;
    health::Snapshots m_snapshots;
    std::optional<base::Error> m_not_reached;
};

} // namespace rmqha::recording
