#pragma once

#include <functional>
#include <vector>

namespace rmqha::logs {
struct LogInput;
}

namespace rmqha::health {

struct Snapshot;

/// The way to the last lines of the nodes' logs.
struct LogSource {
    /// For the nodes of the snapshot that are up. Throws Error. Null: the context has no way to them.
    std::function<std::vector<logs::LogInput>(Snapshot const&, base::TimePoint deadline)> open{};
    bool is_required = false; ///< the user asked for them, so it is UNKNOWN if they cannot be read
};

} // namespace rmqha::health
