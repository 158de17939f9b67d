#include "bench/arrivals.hpp"

namespace rmqha::bench {

std::uint64_t Arrivals::missing(std::vector<Claim> const& claims) const
{
    NumberSet const nothing;
    std::uint64_t missing = 0;
    for (std::size_t producer = 0; producer < claims.size(); ++producer) {
        auto const& claim = claims[producer];
        auto const first = m_routing.first(producer, m_queue);
        if (!first || claim.count <= *first) {
            continue;
        }
        auto const& came = producer < m_producers.size() ? m_producers[producer] : nothing;
        missing += (claim.count - *first + m_step - 1) / m_step - came.size();
        for (auto const& range : claim.failed) {
            auto const ahead = (*first + m_step - range.first % m_step) % m_step;
            for (auto number = range.first + ahead; number < range.first + range.count; number += m_step) {
                missing -= came.contains(number / m_step) ? 0U : 1U;
            }
        }
    }
    return missing;
}

} // namespace rmqha::bench
