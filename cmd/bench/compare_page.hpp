#pragma once

#include "bench/comparison.hpp"
#include "output/layout.hpp"

#include <string>
#include <vector>

namespace rmqha::cmd {

/// A row of medians for each candidate, below it the least and the most of its rounds, then how they differ. Pure.
std::string bench_compare_page(std::vector<bench::Candidate> const& candidates, output::Layout layout);

} // namespace rmqha::cmd
