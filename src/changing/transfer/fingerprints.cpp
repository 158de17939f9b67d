#include "transfer/fingerprints.hpp"

#include <algorithm>
#include <utility>

namespace rmqha::transfer {

Fingerprints::Fingerprints(std::vector<std::uint64_t> all)
    : m_sorted(std::move(all)), m_removed(m_sorted.size()), m_size(m_sorted.size())
{
    std::sort(m_sorted.begin(), m_sorted.end());
}

bool Fingerprints::remove(std::uint64_t fingerprint)
{
    auto const first =
        static_cast<std::size_t>(std::lower_bound(m_sorted.begin(), m_sorted.end(), fingerprint) - m_sorted.begin());
    if (first == m_sorted.size() || m_sorted[first] != fingerprint) {
        return false;
    }
    auto const next = first + m_removed[first];
    if (next >= m_sorted.size() || m_sorted[next] != fingerprint) {
        return false;
    }
    ++m_removed[first];
    --m_size;
    return true;
}

} // namespace rmqha::transfer
