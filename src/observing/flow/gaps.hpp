#pragma once

#include "flow/collect.hpp"

namespace rmqha::flow {

/// Adds what the broker's answers leave open: what takes more time to judge, and what its metrics cannot show. Pure.
void add_open_questions(Evidence const& evidence, Cluster const& cluster, Request const& request,
                        std::vector<Gap>& gaps);

} // namespace rmqha::flow
