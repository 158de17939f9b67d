#pragma once

#include "membership/host_file.hpp"
#include "procedure/procedure.hpp"

#include <filesystem>

namespace rmqha::membership {

/// The node's files in a directory that `cluster tls init` wrote, with their places on its host. The settings come
/// last, so that a node never starts with settings that name missing files. `address`: the node's host as configured;
/// the host in its name counts, too. Throws Error(config) if a file is missing.
std::vector<HostFile> tls_files_for(std::filesystem::path const& directory, std::string const& node,
                                    std::string const& address);

struct Installation {
    std::vector<HostFile> written; ///< in a dry run: those that would be
    procedure::Outcome outcome;
};

/// Writes the files that differ from those on the hosts, and compares again. Writes nothing unless all hosts can be
/// read. Throws as procedure::run() does.
Installation install_files(std::vector<HostFile> const& files, procedure::World const& world);

} // namespace rmqha::membership
