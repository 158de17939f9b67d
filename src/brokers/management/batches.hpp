#pragma once

#include "http/transport.hpp"

#include <algorithm>
#include <span>
#include <string>
#include <vector>

namespace rmqha::management {

/// Sends GET requests for `size` paths at a time, each over a connection of its own, so that few answers are held at
/// once. `ask` returns the results for a vector of paths; `take` gets each with the index of its path.
template <typename Ask, typename Take>
void ask_in_batches(std::span<std::string const> paths, std::size_t size, Ask const& ask, Take const& take)
{
    for (std::size_t next = 0; next < paths.size();) {
        auto const batch = paths.subspan(next, std::min(size, paths.size() - next));
        for (http::Result const& result : ask(std::vector(batch.begin(), batch.end()))) {
            take(next++, result);
        }
    }
}

} // namespace rmqha::management
