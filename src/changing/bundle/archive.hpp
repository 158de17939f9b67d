#pragma once

#include "logs/reader.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <vector>

/// One archive of what a colleague needs to understand a cluster.
namespace rmqha::bundle {

struct File {
    std::string path; ///< within the bundle's folder: "logs/rabbit@a.log"
    std::string text;
};

/// As a tar file in gzip: POSIX ustar, with pax headers for long names. Pure.
std::string archive_of(std::string const& folder, std::vector<File> const& files,
                       std::chrono::system_clock::time_point time);

/// The logs in an archive, each read in blocks when it is asked for. Nothing if the file is no tar file, with or
/// without gzip. Throws Error(data) if it has no logs.
std::optional<std::vector<logs::LogInput>> logs_in(std::string const& path, base::Stop const& stop);

} // namespace rmqha::bundle
