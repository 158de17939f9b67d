#include "flow/balance.hpp"

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <span>
#include <utility>

namespace rmqha::flow {
namespace {

using Window = std::span<Sample const>;

constexpr std::size_t k_edge = 3;        ///< samples at each end of a window; one alone may be in mid-burst
constexpr std::int64_t k_least_gone = 5; ///< fewer may be a matter of timing
constexpr std::int64_t k_least_failed = 3;
/// The management API loses up to 3 % of the counts of channels that close.
constexpr std::int64_t k_lost_counts_share = 20;
constexpr std::int64_t k_timing_share = 200;

std::uint64_t positive(std::int64_t number)
{
    return static_cast<std::uint64_t>(std::max<std::int64_t>(number, 0));
}

Window last_of(Samples const& samples, std::chrono::seconds span)
{
    return Window(samples).last(std::min(samples.size(), static_cast<std::size_t>(span / k_sample_interval) + 1));
}

template <typename Figure>
std::int64_t growth(Window window, Figure figure)
{
    return std::invoke(figure, window.back()) - std::invoke(figure, window.front());
}

/// No counter has moved since the sample before, so the last one is in step with the lengths.
bool is_at_rest(Window window)
{
    auto const last = window.last(2);
    return growth(last, &Sample::published) == 0 && growth(last, &Sample::delivered) == 0 &&
           growth(last, &Sample::consumed) == 0;
}

/// The growth that holds whichever samples at the two ends are compared.
template <typename Figure>
std::int64_t least_growth(Window window, Figure figure)
{
    auto const end = window.last(is_at_rest(window) ? 1 : k_edge);
    return figure(std::ranges::min(end, {}, figure)) - figure(std::ranges::max(window.first(k_edge), {}, figure));
}

/// A figure can be a sample ahead of the others. That cancels out, except as far as its rate has changed.
std::int64_t skew(Window window, std::int64_t Sample::*figure)
{
    auto const at_end = is_at_rest(window) ? 0 : growth(window.last(k_edge), figure);
    return std::abs(at_end - growth(window.first(k_edge), figure)) / static_cast<std::int64_t>(k_edge - 1);
}

/// With a long collect_statistics_interval, the sampled lengths stand still while the counters move.
std::int64_t not_sampled(base::Told<std::uint64_t> const& current, std::int64_t sampled)
{
    return std::max<std::int64_t>(static_cast<std::int64_t>(current.lower_bound()) - sampled, 0);
}

/// Published, and neither consumed nor still there.
std::int64_t gone_from(Window window, std::int64_t late)
{
    auto const gone =
        least_growth(window, [](Sample const& one) { return one.published - one.consumed() - one.messages; }) -
        skew(window, &Sample::published) - skew(window, &Sample::messages) - late;
    return gone >= std::max(k_least_gone, growth(window, &Sample::consumed) / k_lost_counts_share) ? gone : 0;
}

/// Consumed or still there, and not counted as published.
std::int64_t surplus_of(Window window)
{
    auto const surplus =
        least_growth(window, [](Sample const& one) { return one.consumed() + one.messages - one.published; }) -
        skew(window, &Sample::published) - skew(window, &Sample::messages);
    return surplus >= std::max(k_least_gone, growth(window, &Sample::published) / k_lost_counts_share) ? surplus : 0;
}

/// Delivered, and neither acknowledged nor still held.
std::int64_t given_up(Window window, Queue const& queue, bool counts_redeliveries)
{
    auto const figure = [=](Sample const& one) {
        return one.delivered - (counts_redeliveries ? 0 : one.redelivered) - one.acknowledged - one.unacknowledged;
    };
    return least_growth(window, figure) - skew(window, &Sample::unacknowledged) -
           not_sampled(queue.current_unacknowledged, window.back().unacknowledged);
}

/// As with consumers that forget some acknowledgements, or keep tasks until they are due.
std::int64_t steady_growth_of_held(Window minute)
{
    constexpr std::int64_t k_least_held = 10;
    std::size_t rises = 0;
    for (std::size_t i = 1; i < minute.size(); ++i) {
        auto const step = growth(minute.subspan(i - 1, 2), &Sample::unacknowledged);
        if (step < 0) {
            return 0;
        }
        rises += step > 0 ? 1 : 0;
    }
    auto const held = growth(minute, &Sample::unacknowledged);
    return 2 * rises > minute.size() && held >= k_least_held ? held : 0;
}

class Accounting {
public:
    Accounting(Queue const& queue, Facts const& facts, Window window)
        : m_queue(queue),
          m_behavior(queue.behavior),
          m_facts(facts),
          m_window(window),
          m_late(not_sampled(queue.current_messages, window.back().messages))
    {
    }

    void add_losses(Balance& balance) const
    {
        auto const gone = balance.counts_consumers ? gone_from(m_window, m_late) : 0;
        balance.arrived = positive(surplus_of(m_window));
        add_failed(balance, gone);
        if (auto const rest = gone - static_cast<std::int64_t>(balance.failed); rest >= k_least_gone) {
            add_unread(balance, positive(rest));
        }
        if (m_behavior.dead_letter_exchange) {
            follow_dead_letters(balance);
        } else {
            balance.dropped = balance.failed + balance.unread;
        }
    }

private:
    /// What was given back may still wait for its next delivery.
    void add_failed(Balance& balance, std::int64_t gone) const
    {
        auto const given = given_up(m_window, m_queue, false);
        auto const waiting = m_window.back().messages - m_window.back().unacknowledged + m_late;
        auto const failed = std::max(given - waiting, std::min(given, gone));
        bool const has_short_channels = m_queue.consumers.empty() || growth(m_window, &Sample::polled) > 0;
        auto const noise =
            growth(m_window, &Sample::acknowledged) / (has_short_channels ? k_lost_counts_share : k_timing_share);
        // A consumer that dies takes counts of its deliveries along, so the redeliveries decide.
        auto const lost = m_behavior.message_ttl || is_near_length_limit() ? failed : std::max(failed, gone);
        if (lost > 0 && reaches_delivery_limit(lost)) {
            balance.failed = positive(lost);
            balance.failed_at_limit = true;
        } else if (failed >= std::max(k_least_failed, noise)) {
            balance.failed = positive(failed);
        }
    }

    /// Each message takes as many redeliveries as the limit, of which half may go uncounted.
    bool reaches_delivery_limit(std::int64_t messages) const
    {
        auto const& counted = m_facts.dropped;
        bool const is_ruled_out = !m_behavior.dead_letter_exchange && !counted.empty() &&
                                  std::ranges::all_of(counted, [](auto const& node) { return node.second == 0; });
        auto const redelivered = growth(m_window, &Sample::redelivered);
        return m_behavior.delivery_limit > 0 && !is_ruled_out && redelivered >= *m_behavior.delivery_limit &&
               redelivered >= *m_behavior.delivery_limit * messages / 2;
    }

    bool is_near_length_limit() const
    {
        auto const longest = std::ranges::max(m_window, {}, &Sample::messages).messages;
        return m_behavior.max_length_bytes || (m_behavior.max_length && 2 * (longest + 1) >= *m_behavior.max_length);
    }

    void add_unread(Balance& balance, std::uint64_t count) const
    {
        bool const refuses = m_behavior.overflow != topology::Overflow::drop_head;
        balance.may_expire = m_behavior.message_ttl.has_value();
        balance.may_overflow = !refuses && is_near_length_limit();
        if (balance.may_expire || balance.may_overflow) {
            balance.unread = count;
        } else if (is_near_length_limit()) {
            balance.refused = count;
        } else {
            balance.unaccounted = count;
        }
    }

    /// Dead letters are not among their targets' publishes. So what has left this queue and its targets together has
    /// not arrived.
    void follow_dead_letters(Balance& balance) const
    {
        auto const& route = m_queue.dead_letter_route;
        std::uint64_t missing = 0;
        if (route.reaches_nothing) {
            missing = balance.failed + balance.unread;
        } else if (route.samples.size() >= m_window.size()) {
            Samples together(m_window.begin(), m_window.end());
            add_samples(together, route.samples);
            missing = positive(gone_from(together, m_late));
            balance.counts_arrivals = true;
            if (missing < balance.unaccounted / 2) { // they have arrived, so they had a TTL of their own
                balance.unread = std::exchange(balance.unaccounted, 0);
                balance.may_expire = true;
            }
            missing -= std::min(missing, balance.unaccounted + balance.refused);
        }
        auto const left = balance.failed + balance.unread;
        missing = std::min(missing, left);
        // Two lower bounds differ by chance.
        missing = missing > 0 && left - missing <= left / 2 ? left : missing;
        balance.dead_lettered = left - missing;
        (route.dead_end.empty() || !route.bounded.empty() ? balance.unaccounted : balance.dropped) += missing;
    }

    Queue const& m_queue;
    topology::QueueBehavior const& m_behavior;
    Facts const& m_facts;
    Window m_window;
    std::int64_t m_late; ///< messages that the samples lack
};

} // namespace

std::optional<Balance> balance_of(Queue const& queue, Facts const& facts, std::chrono::seconds window)
{
    auto const samples = last_of(queue.samples, window);
    if (queue.type == "stream" || samples.size() < 2 * k_edge) {
        return std::nullopt;
    }
    Balance balance{.window = static_cast<int>(samples.size() - 1) * k_sample_interval,
                    .published = positive(growth(samples, &Sample::published)),
                    .acknowledged = positive(growth(samples, &Sample::acknowledged)),
                    .auto_acknowledged = positive(growth(samples, &Sample::auto_acknowledged)),
                    .redelivered = positive(growth(samples, &Sample::redelivered)),
                    .counts_consumers = queue.counts_consumers()};
    balance.piled_up = positive(steady_growth_of_held(last_of(queue.samples, std::chrono::minutes(1))));
    auto const comparable = last_of(queue.samples, std::min(window, facts.counted_for));
    balance.counts_losses = comparable.size() >= 2 * k_edge;
    if (balance.counts_losses) {
        Accounting(queue, facts, comparable).add_losses(balance);
    }
    return balance;
}

bool may_have_lost(Queue const& queue)
{
    Window const window(queue.samples);
    return queue.type != "stream" && window.size() >= 2 * k_edge &&
           (queue.dead_letters > 0 || gone_from(window, 0) > 0 || given_up(window, queue, true) > 0);
}

std::optional<FailedDeliveries> failed_deliveries(Queue const& queue)
{
    constexpr std::size_t k_least_intervals = 4; // a burst is spread over two
    constexpr std::size_t k_least_span = 5;
    constexpr std::size_t k_intervals_per_minute = 12;
    constexpr std::int64_t k_least_repeated = 4;
    constexpr std::int64_t k_least_rejected = 10;
    Window window(queue.samples);
    if (queue.type == "stream" || window.empty() || !queue.counts_consumers()) {
        return std::nullopt;
    }
    auto const quiet = std::ranges::find(window, window.back().consumed(), &Sample::consumed);
    window = {quiet, window.end()};
    std::vector<std::size_t> busy; // intervals with deliveries to consumers
    for (std::size_t i = 1; i < window.size(); ++i) {
        if (auto const step = window.subspan(i - 1, 2);
            growth(step, &Sample::delivered) > growth(step, &Sample::polled)) {
            busy.push_back(i);
        }
    }
    if (window.size() < 2 * k_edge || busy.size() < k_least_intervals ||
        busy.back() - busy.front() + 1 < k_least_span || window.size() - busy.back() > k_intervals_per_minute) {
        return std::nullopt;
    }
    auto const redelivered = growth(window, &Sample::redelivered);
    if (given_up(window, queue, true) < (redelivered > 0 ? k_least_repeated : k_least_rejected)) {
        return std::nullopt;
    }
    return FailedDeliveries{.count = positive(growth(window, &Sample::delivered)),
                            .redelivered = positive(redelivered),
                            .span = static_cast<int>(window.size() - busy.front()) * k_sample_interval};
}

} // namespace rmqha::flow
