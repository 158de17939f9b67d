#pragma once

#include "base/clock.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace rmqha::bench {

/// A queue with one copy that got a second one.
struct CatchUp {
    std::uint64_t messages = 0; ///< that were there
    std::uint64_t bytes = 0;    ///< of their bodies
    std::string leader;
    std::string replica;   ///< the node of the new copy
    base::Duration time{}; ///< from adding it until it had them all

    /// 0 when it took no time.
    double messages_per_s() const;
    double bytes_per_s() const;
};

/// The same in some rounds.
struct Replication {
    std::string queue_type;
    std::string client_version;
    std::string broker_version;
    std::vector<CatchUp> rounds; ///< one at least
};

/// The round of median time; of an even number the slower one in the middle.
CatchUp const& median_of(Replication const& replication);

nlohmann::ordered_json replication_json(Replication const& replication);

} // namespace rmqha::bench
