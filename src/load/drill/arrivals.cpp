#include "drill/arrivals.hpp"

#include <algorithm>
#include <limits>

namespace rmqha::drill {

namespace {

void count(std::uint8_t& times)
{
    times = static_cast<std::uint8_t>(std::min<int>(times + 1, std::numeric_limits<std::uint8_t>::max()));
}

} // namespace

Arrivals::Arrivals(std::size_t publishers, std::size_t consumers, std::uint64_t most)
    : m_most(most), m_seen(publishers), m_newest(consumers, std::vector<std::uint64_t>(publishers))
{
}

void Arrivals::take(std::size_t consumer, std::size_t publisher, std::uint64_t number, bool redelivered)
{
    std::lock_guard const lock(m_mutex);
    if (publisher >= m_seen.size() || number == 0 || number > m_most) {
        ++m_strangers;
        return;
    }
    if (number >= m_seen[publisher].size()) {
        m_seen[publisher].resize(number + 1);
    }
    auto& seen = m_seen[publisher][number];
    m_distinct += seen.times == 0 ? 1U : 0U;
    count(seen.times);
    if (!redelivered) {
        count(seen.unmarked);
        auto& newest = m_newest[consumer][publisher];
        seen.after_younger = number < newest;
        newest = std::max(newest, number);
    }
}

void Arrivals::take_stranger()
{
    std::lock_guard const lock(m_mutex);
    ++m_strangers;
}

std::uint64_t Arrivals::distinct() const
{
    std::lock_guard const lock(m_mutex);
    return m_distinct;
}

Account Arrivals::account(std::vector<Claim> const& claims) const
{
    std::lock_guard const lock(m_mutex);
    Account account{.strangers = m_strangers, .publishers = std::vector<PublisherAccount>(m_seen.size())};
    for (std::size_t publisher = 0; publisher < m_seen.size(); ++publisher) {
        auto const& claim = claims.at(publisher);
        auto& own = account.publishers[publisher];
        auto const known = m_seen[publisher].size();
        for (std::uint64_t number = 1; number <= std::max<std::uint64_t>(claim.read, known); ++number) {
            auto const seen = number < known ? m_seen[publisher][number] : Seen{};
            bool const came = seen.times > 0;
            if (number > claim.read) {
                account.strangers += came ? 1U : 0U;
                continue;
            }
            if (claim.failed.contains(number)) {
                account.failed_but_came += came ? 1U : 0U;
            } else {
                ++account.confirmed;
                account.distinct += came ? 1U : 0U;
                own.lost += came ? 0U : 1U;
            }
            auto const copies = std::max<std::uint64_t>(seen.unmarked, 1) - 1;
            account.copies += copies;
            account.redelivered += came ? seen.times - 1 - copies : 0;
            own.duplicates += came ? seen.times - 1U : 0U;
            own.reordered += seen.times == 1 && seen.after_younger ? 1U : 0U;
        }
        account.lost += own.lost;
    }
    return account;
}

void apply_closing_count(Account& account, bench::QueueContents const& queue)
{
    auto const count = bench::closing_count(account.lost, queue);
    account.lost = count.lost;
    account.left = count.left;
    account.unknown = count.unknown;
    auto rest = count.lost;
    for (auto& publisher : account.publishers) {
        publisher.lost = std::min(publisher.lost, rest);
        rest -= publisher.lost;
    }
}

} // namespace rmqha::drill
