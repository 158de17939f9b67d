#pragma once

#include "workload/nodes.hpp"

#include "base/process.hpp"
#include "bench/connections_result.hpp"
#include "output/layout.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>

namespace rmqha::cmd {

/// What `bench connections` has found.
struct ConnectionsReport {
    bench::ConnectionsResult result;
    workload::Nodes before; ///< any was opened
    workload::Nodes with;   ///< them
    base::Usage client;
};

/// Bytes of the brokers' memory for each connection that is open.
struct ConnectionMemory {
    std::uint64_t processes = 0;         ///< in processes of its own
    std::optional<std::uint64_t> growth; ///< of the nodes' memory as a whole; nothing when they had enough to spare
};
/// Nothing when it is not known.
std::optional<ConnectionMemory> memory_of_connection(ConnectionsReport const& report);

std::string connections_page(ConnectionsReport const& report, output::Layout layout);
nlohmann::ordered_json connections_json(ConnectionsReport const& report);

} // namespace rmqha::cmd
