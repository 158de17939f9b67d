#include "bench/account.hpp"

#include "base/stop.hpp"

#include <algorithm>

namespace rmqha::bench {

using namespace std::chrono_literals;

namespace {

/// What a queue holds that should have `wanted` messages.
QueueContents contents_of(std::size_t queue, std::uint64_t wanted, Load const& load, RunWorld const& world,
                          bool read_all)
{
    if (load.consuming.streams) { // which keep what was read
        auto const unread = queue < load.consumers && read_all ? 0 : wanted;
        return {.ready = unread, .total = unread};
    }
    constexpr auto k_quiet = 2s; // what was published without confirms may still be on its way into the queue
    base::Stop const never;
    auto depth = world.depth(load.queues[queue]);
    for (auto since = world.clock.now(); depth && *depth < wanted && world.clock.now() - since < k_quiet;) {
        world.clock.sleep_until(world.clock.now() + 50ms, never);
        auto const now = world.depth(load.queues[queue]);
        since = now != depth ? world.clock.now() : since;
        depth = now;
    }
    if (!depth || *depth >= wanted) {
        return {.ready = depth};
    }
    world.phase("counting the messages that are left");
    return world.contents(load.queues[queue]);
}

} // namespace

Account account_of(Load const& load, std::vector<Part::Findings> const& found, std::vector<Claim> const& claims,
                   RunWorld const& world, bool read_all)
{
    Account account;
    std::vector<std::optional<std::uint64_t>> missing(load.queues.size());
    for (auto const& part : found) {
        account.in_doubt += part.in_doubt;
        account.duplicated += part.duplicated;
        account.reordered += part.reordered;
        for (auto const& [queue, count] : part.missing) {
            missing.at(queue) = missing.at(queue).value_or(0) + count;
        }
    }
    for (std::size_t queue = 0; queue < missing.size(); ++queue) {
        // Those that nobody told of had no consumer, or are lost with the part that read them.
        bool const known = missing[queue] || queue >= load.consumers;
        auto const wanted = missing[queue] ? *missing[queue] : Arrivals(load.publishing.routing, queue).missing(claims);
        if (wanted > 0) {
            auto const count = closing_count(wanted, contents_of(queue, wanted, load, world, read_all));
            account.left += count.left;
            account.held += count.held;
            account.unreachable += count.unknown;
            (known ? account.lost : account.unreachable) += count.lost;
        }
    }
    return account;
}

void add_outages(Result& result, std::vector<Part::Findings> const& found)
{
    bool const undelivered = result.account && result.account->left + result.account->unreachable > 0;
    for (auto const& part : found) {
        result.outages.insert(result.outages.end(), part.outages.begin(), part.outages.end());
        result.longest_publish_gap = std::max(result.longest_publish_gap, part.longest_publish_gap);
        result.longest_consume_gap = std::max(result.longest_consume_gap, part.longest_consume_gap);
        if (undelivered && part.last_silence.length >= Silence::k_noted) {
            result.outages.push_back(part.last_silence);
            result.longest_consume_gap = std::max(result.longest_consume_gap, part.last_silence.length);
        }
    }
    std::ranges::sort(result.outages, {}, &Outage::at);
}

} // namespace rmqha::bench
