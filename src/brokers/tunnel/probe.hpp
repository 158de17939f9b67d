#pragma once

// Internal to src/tunnel.

#include "base/tunnel.hpp"

#include <mutex>
#include <optional>

namespace rmqha::tunnel {

/// The latest test of a tunnel. When it fails, many connections fail at once, and one test answers for all that failed
/// before it began. Thread-safe.
class Probe {
public:
    /// `test` returns what is wrong with the tunnel, if anything.
    template <typename Test>
    std::optional<base::TunnelError> after(base::TimePoint failure, Test const& test)
    {
        std::lock_guard const lock(m_mutex);
        if (m_began < failure && !(m_result && failure <= m_ended)) {
            auto const now = std::chrono::steady_clock::now();
            m_result = test();
            m_began = now;
            m_ended = std::chrono::steady_clock::now();
        }
        return m_result;
    }

private:
    std::mutex m_mutex;
    base::TimePoint m_began{};
    base::TimePoint m_ended{};
    std::optional<base::TunnelError> m_result;
};

} // namespace rmqha::tunnel
