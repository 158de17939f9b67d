#pragma once

#include "bench/replication.hpp"
#include "output/layout.hpp"

#include <string>

namespace rmqha::cmd {

/// A row for each round, then the one of median time. Pure.
std::string bench_replication_page(bench::Replication const& replication, output::Layout layout);

} // namespace rmqha::cmd
