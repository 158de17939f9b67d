#include "bench/histogram.hpp"

#include <cmath>
#include <tuple>

namespace rmqha::bench {

void Histogram::merge(Histogram const& other) noexcept
{
    for (std::size_t i = 0; i < k_buckets; ++i) {
        m_counts[i] += other.m_counts[i];
    }
    m_min = std::min(m_min, other.m_min);
    m_max = std::max(m_max, other.m_max);
}

void Histogram::clear() noexcept
{
    std::ranges::fill(m_counts, 0);
    m_min = UINT64_MAX;
    m_max = 0;
}

std::uint64_t Histogram::count() const noexcept
{
    std::uint64_t sum = 0;
    for (auto const count : m_counts) {
        sum += count;
    }
    return sum;
}

base::Duration Histogram::mean() const noexcept
{
    double sum = 0;
    for (std::size_t i = 0; i < k_buckets; ++i) {
        if (m_counts[i] > 0) {
            sum += static_cast<double>(m_counts[i]) * static_cast<double>(middle_of(i));
        }
    }
    return base::Duration(empty() ? 0 : std::llround(sum / static_cast<double>(count())));
}

base::Duration Histogram::percentile(double share) const noexcept
{
    auto const all = count();
    // The nudge keeps 0.99 of 100, which doubles make 99.00000000000001, at 99.
    auto const wanted = std::max(1.0, std::ceil(share * static_cast<double>(all) * (1 - 1e-12)));
    if (wanted >= static_cast<double>(all)) {
        return max();
    }
    std::uint64_t passed = 0;
    for (std::size_t i = 0; i < k_buckets; ++i) {
        passed += m_counts[i];
        if (static_cast<double>(passed) >= wanted) {
            return base::Duration(middle_of(i));
        }
    }
    return max();
}

std::vector<Histogram::Bucket> Histogram::buckets() const
{
    std::vector<Bucket> found;
    for (std::size_t i = 0; i < k_buckets; ++i) {
        if (m_counts[i] > 0) {
            found.emplace_back(least_of(i), m_counts[i]);
        }
    }
    return found;
}

Histogram Histogram::from(std::vector<Bucket> const& buckets, base::Duration min, base::Duration max)
{
    Histogram histogram;
    for (auto const& [least, times] : buckets) {
        histogram.record(least, times);
    }
    if (!buckets.empty()) {
        std::tie(histogram.m_min, histogram.m_max) =
            std::minmax({static_cast<std::uint64_t>(min.count()), static_cast<std::uint64_t>(max.count())});
    }
    return histogram;
}

std::uint64_t Histogram::least_of(std::size_t bucket) noexcept
{
    constexpr std::size_t k_octave = std::size_t{1} << k_bits;
    if (bucket < 2 * k_octave) {
        return bucket;
    }
    return static_cast<std::uint64_t>(bucket % k_octave + k_octave) << (bucket / k_octave - 1);
}

std::uint64_t Histogram::middle_of(std::size_t bucket) const noexcept
{
    auto const least = least_of(bucket);
    auto const width = bucket + 1 < k_buckets ? least_of(bucket + 1) - least : 1;
    return std::clamp(least + (width - 1) / 2, m_min, m_max);
}

} // namespace rmqha::bench
