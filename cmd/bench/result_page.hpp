#pragma once

#include "bench/result.hpp"
#include "output/layout.hpp"

#include <string>
#include <vector>

namespace rmqha::cmd {

/// What a run showed: messages, latencies, what became of them, what it cost and what limited it. Pure.
std::string bench_page(bench::Result const& result, output::Layout layout);

/// The sentences below the tables, which the page for browsers has too: those with something to say.
std::vector<std::string> bench_remarks(bench::Result const& result);

} // namespace rmqha::cmd
