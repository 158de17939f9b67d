#include "flow/thresholds.hpp"

#include "base/error.hpp"

namespace rmqha::flow {

Thresholds::Thresholds(config::Thresholds thresholds) : m_thresholds(std::move(thresholds))
{
    for (auto const& entry : m_thresholds.queues) {
        try {
            m_patterns.emplace_back(entry.pattern);
        } catch (base::Error const& error) {
            throw base::Error(base::ExitCode::config, entry.place + ": " + error.what(), error.hint());
        }
    }
}

Limits Thresholds::of(std::string const& vhost, std::string const& name) const
{
    Limits limits{.stuck_after = m_thresholds.stuck_after,
                  .message_age_max = m_thresholds.message_age_max,
                  .backlog_max = m_thresholds.queue_backlog_max};
    auto const set = [](auto& limit, auto const& given) {
        if (given) {
            limit = *given;
        }
    };
    for (auto i = m_patterns.size(); i-- > 0;) {
        auto const& entry = m_thresholds.queues[i];
        if (entry.vhost.value_or(vhost) == vhost && m_patterns[i].matches(name)) {
            set(limits.stuck_after, entry.stuck_after);
            set(limits.message_age_max, entry.message_age_max);
            set(limits.backlog_max, entry.queue_backlog_max);
            set(limits.needs_consumers, entry.needs_consumers);
            set(limits.may_drop, entry.may_drop);
        }
    }
    return limits;
}

} // namespace rmqha::flow
