#include "migration/depth_list.hpp"

#include "output/console.hpp"
#include "topology/collect.hpp"

namespace rmqha::migration {

std::optional<topology::Depth> DepthList::find(session::Session& session, std::string const& queue,
                                               base::TimePoint not_before)
{
    std::scoped_lock const lock(m_mutex);
    if (auto const now = session.clock.now(); m_asked < not_before || now - m_answered > topology::k_tick_time) {
        m_asked = now;
        m_depths.clear();
        try {
            session::Management api(session, base::milliseconds::max());
            m_depths = topology::get_depths(api, session.settings().vhost);
        } catch (base::Error const& error) {
            session.console.detail(error.what());
        }
        m_answered = session.clock.now();
    }
    auto const found = m_depths.find(queue);
    return found == m_depths.end() ? std::nullopt : std::optional(found->second);
}

} // namespace rmqha::migration
