#pragma once

#include <chrono>
#include <filesystem>
#include <string>
#include <vector>

namespace rmqha::setup {

/// "CLUSTER-20261221T070000.123Z.json": sorted by name they are sorted by time.
std::string backup_name(std::string const& cluster, std::chrono::system_clock::time_point time);

/// The member that a backup begins with.
inline constexpr char const* k_cluster_id_key = "rmqha_cluster_id";

/// What rotation finds among the files that are named like backups of a cluster.
struct Rotation {
    std::vector<std::filesystem::path> surplus{}; ///< the oldest first
    std::size_t of_unknown_origin = 0;            ///< they do not say which cluster they are of, and stay
};

/// The backups of the cluster with this ID that are too many once `newest` is among them. That file is never one of
/// them, and need not exist yet.
Rotation rotation_of(std::filesystem::path const& newest, std::string const& cluster_id, std::size_t keep);

} // namespace rmqha::setup
