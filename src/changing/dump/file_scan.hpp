#pragma once

#include "transfer/scan.hpp"

#include <filesystem>

namespace rmqha::dump {

struct FileScan {
    transfer::QueueFacts facts; ///< with several queues, the name lists them
    transfer::ScanReport report;
};

/// Shows the messages of a dump file as transfer::Scan shows those of a queue. Without ScanOptions::queue, those of all
/// its queues. Throws as dumpfile::Reader does, and Error(no) if the file lacks that queue.
FileScan scan_file(session::Session& session, std::filesystem::path const& file, transfer::ScanOptions const& options,
                   transfer::Visitor const& visitor);

} // namespace rmqha::dump
