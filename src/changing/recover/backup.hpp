#pragma once

#include "procedure/procedure.hpp"
#include "recover/facts.hpp"

#include <optional>
#include <string>

// Data directories are never deleted, but kept beside themselves as DIRECTORY.STAMP.
namespace rmqha::recover {

/// Renames that of a stopped node. Pure.
procedure::Command move_data_aside(Node const& node, std::string const& stamp);

/// Copies it. The node may be running: groups without a majority do not change, so their copy is consistent. Pure.
procedure::Command backup_command(Node const& node, std::string const& stamp);
bool is_backup(procedure::Command const& command);

/// Runs a backup_command(), unless the copy would fill the disk. Files that the node deletes meanwhile are no failure.
/// Throws Error, and Interrupted.
std::optional<procedure::Stuck> take_backup(procedure::Command const& command, procedure::World const& world);

} // namespace rmqha::recover
