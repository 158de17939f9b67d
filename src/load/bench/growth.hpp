#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace rmqha::bench {

/// What somebody used of something, looked at again and again during a run.
struct Usage {
    std::string who;  ///< "client", "rabbit@a"
    std::string what; ///< "memory" in bytes, "descriptors"
    std::vector<std::uint64_t> samples;
};

/// How a use grew in the course of a run. Medians, since a single look may fall on a peak.
struct Growth {
    std::uint64_t early = 0; ///< in the first quarter
    std::uint64_t late = 0;  ///< in the last quarter
    std::uint64_t most = 0;

    /// Of the early use: 0.1 is a tenth more. 0 when there was none.
    double share() const noexcept;
};
/// All 0 without samples.
Growth growth_of(std::vector<std::uint64_t> const& samples);

/// Of the uses of memory, those that grew by more than `share`, in words.
std::vector<std::string> grown_memory(std::vector<Usage> const& usages, double share);

} // namespace rmqha::bench
