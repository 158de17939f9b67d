#include "site/watermark.hpp"

#include <algorithm>

namespace rmqha::site {
namespace {

/// Until a redelivery shows in the statistics: two collections, and the management plugin's cache.
constexpr auto k_counter_delay = std::chrono::seconds(15);
/// Channels look for overdue deliveries once a minute.
constexpr auto k_timeout_slack = std::chrono::minutes(2);
constexpr std::size_t k_most_samples = 1024;

} // namespace

void Watermark::add(Sample const& sample)
{
    note_disturbances(sample);
    m_history.push_back({sample, delivered_before(sample)});
    if (sample.total == 0) {
        m_finished = std::max(m_finished, sample.as_of);
    } else {
        advance();
    }
    forget();
}

void Watermark::note_disturbances(Sample const& sample)
{
    auto const& before = m_history.empty() ? sample : m_history.back().sample;
    bool const unexplained = m_history.empty() || sample.total > sample.ready + sample.unacknowledged;
    if (!sample.in_order || !before.in_order) {
        m_out_of_order = sample.time;
    }
    if (unexplained || !sample.redeliveries || sample.redeliveries != before.redeliveries) {
        m_redelivered = sample.time;
    }
    if (unexplained || !sample.has_consumers || !before.has_consumers) {
        m_without_consumers = sample.time;
    }
    if (sample.consumer_timeout != before.consumer_timeout) {
        m_timeout_changed = sample.time;
    }
}

base::TimePoint Watermark::delivered_before(Sample const& sample) const
{
    if (sample.ready == 0) {
        return sample.as_of;
    }
    auto const counted = std::find_if(m_history.rbegin(), m_history.rend(),
                                      [&](Entry const& entry) { return entry.sample.time <= sample.as_of; });
    // Copies that were on the wire at one sample are only received by the next, so they are counted from that one.
    for (auto next = counted; next != m_history.rend() && next + 1 != m_history.rend(); ++next) {
        auto const& start = (next + 1)->sample;
        if (start.time < m_out_of_order) {
            break;
        }
        if (start.in_transit && next->sample.received + *start.in_transit + sample.ready <= counted->sample.received) {
            return std::max(start.in_transit_as_of, m_history.back().delivered_before);
        }
    }
    return m_history.empty() ? base::TimePoint{} : m_history.back().delivered_before;
}

void Watermark::advance()
{
    auto const& now = m_history.back();
    auto const reported = std::find_if(m_history.rbegin(), m_history.rend(), [&](Entry const& entry) {
        return entry.sample.time + k_counter_delay <= now.sample.time;
    });
    auto const checked = reported == m_history.rend() ? base::TimePoint{} : reported->delivered_before;
    auto const& timeout = now.sample.consumer_timeout;
    for (auto const& [then, delivered] : m_history) {
        bool const none_held = then.unacknowledged == 0 && then.time <= checked;
        bool const timed_out =
            timeout && then.as_of >= m_timeout_changed && then.time + *timeout + k_timeout_slack <= checked;
        bool const promised =
            m_max_hold && then.time >= m_without_consumers && then.time + *m_max_hold <= now.delivered_before;
        if (promised || ((none_held || timed_out) && then.as_of >= m_redelivered)) {
            m_finished = std::max(m_finished, delivered);
        }
        if (auto const& ttl = then.message_ttl; ttl && ttl == now.sample.message_ttl && then.total == then.ready &&
                                                then.time <= now.delivered_before &&
                                                now.sample.total == now.sample.ready) {
            m_finished = std::max(m_finished, std::min(delivered, then.as_of - *ttl));
        }
    }
}

/// Fewer samples only make the watermark advance in larger steps.
void Watermark::forget()
{
    auto const needed =
        std::ranges::find_if(m_history, [&](Entry const& entry) { return entry.sample.time >= m_finished; });
    m_history.erase(m_history.begin(), needed);
    if (m_history.size() > k_most_samples) {
        auto const step =
            (m_history.back().sample.time - m_history.front().sample.time) / static_cast<int>(k_most_samples / 2);
        auto const last = m_history.end() - 1;
        m_history.erase(std::unique(m_history.begin(), last,
                                    [step](Entry const& a, Entry const& b) {
                                        return a.sample.time.time_since_epoch() / step ==
                                               b.sample.time.time_since_epoch() / step;
                                    }),
                        last);
    }
}

std::string_view Watermark::obstacle() const
{
    if (m_history.empty()) {
        return "its length is not known";
    }
    auto const& sample = m_history.back().sample;
    if (sample.total == 0) {
        return {};
    }
    if (!sample.has_consumers && sample.message_ttl && sample.in_order) {
        return "its messages are kept for about twice their TTL";
    }
    if (!sample.has_consumers) {
        return "it has no consumers, and may hold old messages that were requeued";
    }
    if (sample.ready > 0 && !sample.in_order) {
        return "it has a backlog, which may not be delivered in order";
    }
    return m_max_hold ? "its consumers have not worked off the backlog, or --max-hold has not passed"
                      : "it is never empty, and its consumers may hold or requeue old messages; see --max-hold";
}

} // namespace rmqha::site
