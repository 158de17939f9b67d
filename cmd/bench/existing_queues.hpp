#pragma once

#include "cmd/bench/load.hpp"

#include <string>
#include <vector>

namespace rmqha::cmd {

inline constexpr auto* k_foreign_messages_key = "foreign-messages"; ///< of --accept

/// Before a load on the queues of --queue: asks if they hold messages or have consumers, or if the load could not give
/// a foreign message back. Sets BenchLoadOptions::takes_foreign once the user has said yes, and returns the names.
/// Throws Error(no) for a no, and as workload::Queues does.
std::vector<std::string> agree_on_existing_queues(Context& context, workload::Target const& target,
                                                  BenchLoadOptions& options);

} // namespace rmqha::cmd
