#pragma once

#include "bench/run.hpp"

#include <vector>

namespace rmqha::bench {

/// Where every message is, by what the parts of a load found. Asks for the depths of queues that lack some, and waits a
/// little for what is on its way there. Unless consumers had the time to read all, what they lack of a stream is left.
Account account_of(Load const& load, std::vector<Part::Findings> const& found, std::vector<Claim> const& claims,
                   RunWorld const& world, bool read_all);

/// Adds the outages, and the longest gaps. By the account, which must be there already, a silence that lasted to the
/// end counts when there was something left to deliver.
void add_outages(Result& result, std::vector<Part::Findings> const& found);

} // namespace rmqha::bench
