#pragma once

#include "workload/queues.hpp"

#include <string>
#include <vector>

namespace rmqha::workload {

/// A policy that mirrors the queues whose names begin with `prefix`, on all nodes or those given, until this goes away.
/// For queues a command makes for itself: nobody else's begin with that.
class MirrorPolicy {
public:
    /// Throws base::Error; Error(data) when the broker has no mirrored queues, Error(timeout) at the target's deadline.
    /// When the policy stays in the end, the target's console is warned.
    MirrorPolicy(Target const& target, std::string prefix, std::vector<std::string> const& nodes = {});
    MirrorPolicy(MirrorPolicy const&) = delete;
    MirrorPolicy& operator=(MirrorPolicy const&) = delete;
    ~MirrorPolicy();

    /// What the constructor finds out first.
    static void require_mirroring(Target const& target);

private:
    void remove() noexcept;

    Target const m_target;
    std::string const m_prefix;
    std::string const m_path; ///< of the policy, which has the prefix for a name
};

} // namespace rmqha::workload
