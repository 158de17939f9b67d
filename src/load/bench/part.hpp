#pragma once

#include "bench/arrivals.hpp"
#include "bench/load.hpp"
#include "bench/measures.hpp"
#include "bench/result.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace rmqha::bench {

/// A part of a load: some of its producers and consumers, on a thread of this process or on another machine. All
/// consumers of a queue belong to one part, so that nothing they count is shared. Controlled, and asked, by one thread.
class Part {
public:
    Part() = default;
    Part(Part const&) = delete;
    Part& operator=(Part const&) = delete;
    virtual ~Part() = default; ///< ends it at once

    struct State {
        std::size_t open = 0;                   ///< connections
        Counts counts;                          ///< of everything until now
        std::uint64_t arrived = 0;              ///< distinct messages
        std::optional<base::TimePoint> settled; ///< when its last producer had published and seen confirmed all it will
        std::optional<std::uint64_t> missing;   ///< of what was expected; nothing before it is known
        bool failed = false;                    ///< finish() tells why
        bool lost = false;                      ///< with all it knew: nothing more will come from it
        std::uint64_t foreign = 0;              ///< messages that came, and are not of this run
    };
    /// What it told last.
    virtual State state() = 0;

    /// Publishes from `times.begin` on; given again with another end, it ends then.
    virtual void publish(Times const& times) = 0;
    /// Ends the producers' part: what has no confirm yet is in doubt. Puts down what they say, by their numbers.
    virtual void collect_claims(std::vector<Claim>& claims) = 0;
    /// From now on state() tells what is missing.
    virtual void expect(std::shared_ptr<std::vector<Claim> const> claims) = 0;

    struct Finished {
        std::size_t interval = 0; ///< see Times
        Measures measures;
    };
    /// Every interval that ended since the last call, in their order, those without anything too.
    virtual std::vector<Finished> take_intervals() = 0;

    struct Findings {
        std::uint64_t reconnects = 0;
        std::uint64_t in_doubt = 0;
        std::uint64_t duplicated = 0;
        std::uint64_t reordered = 0;
        /// By queue, of those its consumers read: how much never came. A stream is there once for each reader.
        std::vector<std::pair<std::size_t, std::uint64_t>> missing;
        std::vector<Outage> outages;
        base::Duration longest_publish_gap{};
        base::Duration longest_consume_gap{};
        /// The longest that lasted to the end, of queues out of which something never came: an outage, unless it is
        /// lost.
        Outage last_silence{.side = Outage::Side::consume};
    };
    /// Acknowledges the rest, disconnects, and tells what it found. Throws what ended it before.
    virtual Findings finish() = 0;
};

using Parts = std::vector<std::unique_ptr<Part>>;

} // namespace rmqha::bench
