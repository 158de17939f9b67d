#pragma once

#include "base/clock.hpp"
#include "zones/layout.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::zones {

/// Whether something keeps serving without a zone. Ordered from good to bad.
enum class Survives { yes, unknown, no };

inline char const* to_string(Survives survives)
{
    if (survives == Survives::unknown) {
        return "unknown";
    }
    return survives == Survives::yes ? "yes" : "no";
}

struct Outcome {
    Survives survives = Survives::yes;
    std::string reason{}; ///< empty for yes
};

struct QueueSurvival {
    std::string vhost;
    std::string name;
    std::string type;
    bool replicated = false;                  ///< a quorum queue, a stream, or mirrored
    std::map<std::string, Outcome> without{}; ///< by zone
};

struct Survival {
    std::map<std::string, Outcome> cluster{}; ///< by the zone that is lost
    std::vector<QueueSurvival> queues{};      ///< all but exclusive ones
    std::string unlisted{};                   ///< why there may be more queues; empty: these are all
};

struct RoundTrip {
    std::string from;
    std::string to;
    std::optional<base::Duration> median{}; ///< nothing: a probe got no answer
};

struct RoundTrips {
    std::vector<RoundTrip> pairs{};
    std::string problem{}; ///< why nothing was measured
};

/// What `monitor audit` knows about zones.
struct Report {
    Layout layout{};
    Survival survival{};
    std::optional<RoundTrips> round_trips{}; ///< nothing: not tried
};

} // namespace rmqha::zones
