#include "topology/difference.hpp"

#include "base/error.hpp"
#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace rmqha::topology {

namespace {

using Limit = std::optional<std::int64_t>;

std::string time_text(Limit limit)
{
    return limit ? base::format_duration(base::milliseconds(*limit)) : "none";
}

std::string count_text(Limit limit)
{
    return limit ? base::format_count(static_cast<std::uint64_t>(*limit)) : "none";
}

std::string name_text(std::optional<std::string> const& name)
{
    return name ? fmt::format("\"{}\"", *name) : "none";
}

bool is_tighter(Limit before, Limit after)
{
    return after && (!before || *after < *before);
}

/// Collects the differences between two behaviors of one queue.
class QueueComparison {
public:
    QueueComparison(Object const& object, QueueBehavior const& before, QueueBehavior const& after)
        : m_object(object), m_before(before), m_after(after)
    {
    }

    std::vector<Difference> differences()
    {
        compare_times();
        compare_length("max-length", m_before.max_length, m_after.max_length);
        compare_length("max-length-bytes", m_before.max_length_bytes, m_after.max_length_bytes);
        compare_sizes();
        compare_overflow();
        compare_dead_lettering();
        compare_deliveries();
        return std::move(m_found);
    }

private:
    /// The two values as users read them.
    struct Values {
        std::string before;
        std::string after;
    };

    void add(Impact impact, std::string const& key, Values const& values, std::string_view effect)
    {
        auto const change = fmt::format("{} changes from {} to {}", key, values.before, values.after);
        m_found.push_back({.impact = impact,
                           .object = m_object,
                           .key = key,
                           .text = fmt::format("{}{}{}", change, effect.empty() ? "" : ": ", effect),
                           .change = change});
    }

    Impact impact_of_discarding() const { return m_after.dead_letter_exchange ? Impact::change : Impact::loss; }
    char const* discarded() const { return m_after.dead_letter_exchange ? "dead-lettered" : "dropped"; }

    void compare_times()
    {
        Values const ttl{time_text(m_before.message_ttl), time_text(m_after.message_ttl)};
        if (is_tighter(m_before.message_ttl, m_after.message_ttl)) {
            add(impact_of_discarding(), "message-ttl", ttl,
                fmt::format("new messages are {} when they have waited that long", discarded()));
        } else if (m_before.message_ttl != m_after.message_ttl) {
            add(Impact::change, "message-ttl", ttl, m_after.message_ttl ? "messages expire later" : "nothing expires");
        }
        Values const expires{time_text(m_before.expires), time_text(m_after.expires)};
        if (is_tighter(m_before.expires, m_after.expires)) {
            add(Impact::loss, "expires", expires, "an unused queue is deleted with its messages");
        } else if (m_before.expires != m_after.expires) {
            add(Impact::change, "expires", expires, "");
        }
        if (m_before.max_age != m_after.max_age) {
            add(m_after.max_age ? Impact::loss : Impact::change, "max-age",
                {m_before.max_age.value_or("none"), m_after.max_age.value_or("none")},
                m_after.max_age ? "older messages are dropped" : "");
        }
    }

    void compare_length(std::string const& key, Limit before, Limit after)
    {
        Values const values{count_text(before), count_text(after)};
        if (before == after) {
            return;
        }
        if (!is_tighter(before, after)) {
            add(Impact::change, key, values, "");
        } else if (m_after.overflow == Overflow::drop_head) {
            add(impact_of_discarding(), key, values, fmt::format("the oldest messages above it are {}", discarded()));
        } else {
            add(Impact::change, key, values, "new messages above it are refused");
        }
    }

    void compare_sizes()
    {
        if (m_after.counts_properties && !m_before.counts_properties && m_before.max_length_bytes) {
            m_found.push_back(
                {.impact = m_after.overflow == Overflow::drop_head ? impact_of_discarding() : Impact::change,
                 .object = m_object,
                 .key = "max-length-bytes",
                 .text = "max-length-bytes would also count properties and headers, so the queue is full sooner"});
        }
    }

    void compare_overflow()
    {
        if (m_before.overflow == m_after.overflow || !m_before.has_length_limit() || !m_after.has_length_limit()) {
            return;
        }
        Values const values{std::string(to_string(m_before.overflow)), std::string(to_string(m_after.overflow))};
        if (m_after.overflow == Overflow::drop_head) {
            add(impact_of_discarding(), "overflow", values,
                fmt::format("when the queue is full, its oldest messages are {}", discarded()));
        } else {
            add(Impact::change, "overflow", values,
                m_after.overflow == Overflow::reject_publish
                    ? "when the queue is full, new messages are refused and not dead-lettered"
                    : "when the queue is full, new messages are refused and dead-lettered");
        }
    }

    void compare_dead_lettering()
    {
        if (m_before.dead_letter_exchange != m_after.dead_letter_exchange) {
            bool const gone = !m_after.dead_letter_exchange;
            add(gone ? Impact::loss : Impact::change, "dead-letter-exchange",
                {name_text(m_before.dead_letter_exchange), name_text(m_after.dead_letter_exchange)},
                gone ? "rejected and expired messages are dropped" : "");
        } else if (m_before.dead_letter_routing_key != m_after.dead_letter_routing_key) {
            add(Impact::change, "dead-letter-routing-key",
                {name_text(m_before.dead_letter_routing_key), name_text(m_after.dead_letter_routing_key)}, "");
        }
        if (m_before.at_least_once && !m_after.at_least_once) {
            add(Impact::loss, "dead-letter-strategy", {"at-least-once", "at-most-once"},
                "dead letters that their target does not accept are dropped");
        }
    }

    void compare_deliveries()
    {
        Values const limit{count_text(m_before.delivery_limit), count_text(m_after.delivery_limit)};
        if (is_tighter(m_before.delivery_limit, m_after.delivery_limit)) {
            add(impact_of_discarding(), "delivery-limit", limit,
                fmt::format("messages that are requeued more often are {}", discarded()));
        } else if (m_before.delivery_limit != m_after.delivery_limit) {
            add(Impact::change, "delivery-limit", limit, "");
        }
        if (m_after.priorities < m_before.priorities) {
            m_found.push_back({.object = m_object,
                               .key = "max-priority",
                               .text = fmt::format("the number of priority levels changes from {} to {}",
                                                   m_before.priorities, m_after.priorities)});
        }
        if (m_before.single_active_consumer != m_after.single_active_consumer) {
            add(Impact::change, "single-active-consumer",
                {fmt::to_string(m_before.single_active_consumer), fmt::to_string(m_after.single_active_consumer)}, "");
        }
        if (m_before.federation != m_after.federation) {
            add(Impact::change, "federation", {name_text(m_before.federation), name_text(m_after.federation)}, "");
        }
    }

    Object const& m_object;
    QueueBehavior const& m_before;
    QueueBehavior const& m_after;
    std::vector<Difference> m_found;
};

} // namespace

std::string_view to_string(Impact impact)
{
    switch (impact) {
    case Impact::note:
        return "note";
    case Impact::change:
        return "change";
    case Impact::loss:
        return "loss";
    case Impact::unknown:
        break;
    }
    return "unknown";
}

std::vector<Difference> differences(Object const& object, QueueBehavior const& before, QueueBehavior const& after)
{
    return QueueComparison(object, before, after).differences();
}

std::vector<Difference> unknowns_of(Object const& object, std::vector<Unknown> const& unknown)
{
    std::vector<Difference> found;
    found.reserve(unknown.size());
    for (auto const& one : unknown) {
        found.push_back({.impact = Impact::unknown, .object = object, .key = one.key, .text = one.text});
    }
    return found;
}

bool is_accepted(std::string const& key, std::set<std::string> const& accepted)
{
    return accepted.contains(key) || accepted.contains(key.starts_with("x-") ? key.substr(2) : "x-" + key);
}

std::vector<Difference> unaccepted(std::vector<Difference> differences, Impact least,
                                   std::set<std::string> const& accepted)
{
    std::erase_if(differences,
                  [&](Difference const& one) { return one.impact < least || is_accepted(one.key, accepted); });
    return differences;
}

std::vector<Difference> objections_among(std::vector<Difference> differences,
                                         std::function<bool(Difference const&)> const& is_stated)
{
    constexpr std::array k_limits{"max-length", "max-length-bytes", "max-age", "message-ttl",
                                  "expires",    "delivery-limit",   "overflow"};
    std::erase_if(differences, [&](Difference const& one) {
        bool const is_lasting = one.text.starts_with(one.change); // not only while the change is being made
        bool const is_intended =
            one.key == "route" || one.key == "replace" ||
            (is_stated && is_lasting && std::ranges::contains(k_limits, one.key) && is_stated(one));
        return one.impact < Impact::unknown || (one.impact == Impact::loss && is_intended);
    });
    return differences;
}

std::vector<Obstacle> obstacles_of(std::vector<Difference> differences)
{
    std::ranges::stable_sort(differences, std::greater(), &Difference::impact);
    std::vector<Obstacle> obstacles;
    for (auto const& one : differences) {
        obstacles.push_back({one.key, fmt::format("{}: {}", title_of(one.object), one.text), one.remedy});
    }
    return obstacles;
}

void refuse_obstacles(std::vector<Obstacle> const& obstacles, char const* outcome)
{
    if (obstacles.empty()) {
        return;
    }
    std::set<std::string> keys;
    for (auto const& one : obstacles) {
        keys.insert(one.key);
    }
    auto const& first = obstacles.front();
    auto const others =
        obstacles.size() == 1 ? "" : fmt::format(" (and {})", base::counted(obstacles.size() - 1, "other objection"));
    throw base::Error(base::ExitCode::no, first.text + others,
                      base::advice("{} {}{}To go ahead anyway, add --accept {}.", outcome, first.remedy,
                                   first.remedy.empty() ? "" : " ", fmt::join(keys, " --accept ")));
}

void refuse(std::vector<Difference> const& obstacles)
{
    refuse_obstacles(obstacles_of(obstacles), "Nothing was changed.");
}

} // namespace rmqha::topology
