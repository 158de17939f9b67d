#pragma once

#include "setup/plan.hpp"

#include <filesystem>
#include <vector>

namespace rmqha::setup {

struct ClusterState;

// Replacing a queue or an exchange deletes its bindings. They are kept in a file until they are back, so that the next
// run can restore them after a failure or a crash.

/// In rmqha's state directory, one for each cluster.
std::filesystem::path pending_file(ClusterState const& cluster);

/// Sorted; none when there is no file. Throws Error(data) when it cannot be read.
std::vector<Object> read_pending(ClusterState const& cluster);

/// Removes the file when there are none. Throws Error(unavailable).
void write_pending(ClusterState const& cluster, std::vector<Object> const& objects);

/// Adds those of the pending objects to `desired` that the cluster lacks, unless what they need is gone, or pruning
/// would delete them. What the files say about one counts first. Returns them. Pure.
std::vector<Object> resume(std::vector<Object> const& pending, Desired& desired, Desired const& actual,
                           PlanOptions const& options);

} // namespace rmqha::setup
