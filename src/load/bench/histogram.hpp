#pragma once

#include "base/clock.hpp"

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace rmqha::bench {

/// How often which duration occurred, of any number of them in constant space (30 KB): 64 buckets an octave, so that
/// what is read back is off by 0.8 % at most, from 0 ns to what 64 bits hold. Least and greatest are exact. One thread
/// at a time; threads and machines keep their own and merge.
class Histogram {
public:
    /// Counts a duration; a negative one as 0.
    void record(base::Duration duration, std::uint64_t times = 1) noexcept
    {
        auto const value = static_cast<std::uint64_t>(std::max<std::int64_t>(duration.count(), 0));
        m_counts[bucket_of(value)] += times;
        m_min = std::min(m_min, value);
        m_max = std::max(m_max, value);
    }

    void merge(Histogram const& other) noexcept;
    void clear() noexcept;

    bool empty() const noexcept { return m_min > m_max; }
    std::uint64_t count() const noexcept;
    /// All 0 when empty.
    base::Duration min() const noexcept { return base::Duration(empty() ? 0 : m_min); }
    base::Duration max() const noexcept { return base::Duration(m_max); }
    base::Duration mean() const noexcept;
    /// What `share` of all were not above: 0.5 is the median, 0.999 the 99.9th percentile, 1 the maximum.
    base::Duration percentile(double share) const noexcept;

    /// A bucket's least duration, and how often one of it occurred.
    using Bucket = std::pair<base::Duration, std::uint64_t>;
    /// Those in which something is, ascending.
    std::vector<Bucket> buckets() const;
    /// What buckets(), min() and max() told of another one. Buckets of a coarser or finer kind are taken by their
    /// least.
    static Histogram from(std::vector<Bucket> const& buckets, base::Duration min, base::Duration max);

private:
    static constexpr int k_bits = 6; ///< log2 of the buckets of an octave
    static constexpr std::size_t k_buckets = (64 - k_bits + 1) << k_bits;

    /// Below 128 ns each has its own; above, the first 7 bits tell.
    static std::size_t bucket_of(std::uint64_t value) noexcept
    {
        auto const shift = std::bit_width(value | 127U) - k_bits - 1;
        return (static_cast<std::size_t>(shift) << k_bits) + static_cast<std::size_t>(value >> shift);
    }
    static std::uint64_t least_of(std::size_t bucket) noexcept;
    /// What stands for all of a bucket.
    std::uint64_t middle_of(std::size_t bucket) const noexcept;

    std::vector<std::uint64_t> m_counts = std::vector<std::uint64_t>(k_buckets);
    std::uint64_t m_min = UINT64_MAX;
    std::uint64_t m_max = 0;
};

} // namespace rmqha::bench
