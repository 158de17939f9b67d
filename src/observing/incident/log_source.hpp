#pragma once

#include "incident/log_files.hpp"
#include "logs/reader.hpp"

#include <memory>
#include <string>
#include <vector>

namespace rmqha::incident {

/// For each node its log as one text, with what was rotated out of it, from its files, the journal or its container;
/// then its outputs. All hosts are asked at once. What fails is thrown when a log is fetched. Throws Interrupted.
std::vector<logs::LogInput> logs_of(std::shared_ptr<runner::Runner> const& runner,
                                    std::vector<std::string> const& nodes, LogExtent const& extent,
                                    logs::LogReader::Patience patience);

} // namespace rmqha::incident
