#pragma once

#include "base/file.hpp"

#include <filesystem>
#include <string>
#include <vector>

namespace rmqha::procedure {

/// Keeps other procedures away from these nodes for as long as it is held: they would undo each other's steps. Whatever
/// the cluster is called, those of one user on one host exclude each other as soon as they have one node in common.
/// `addresses` are the nodes' ("rabbit2:5672"), `folder` holds a file for each. Throws Error(unavailable) when another
/// procedure is at work, or the folder cannot be written to.
std::vector<base::FileLock> lock_out_others(std::filesystem::path const& folder, std::vector<std::string> addresses);

} // namespace rmqha::procedure
