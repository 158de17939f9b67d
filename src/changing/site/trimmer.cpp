#include "site/trimmer.hpp"

#include "base/process.hpp"
#include "base/units.hpp"
#include "config/credentials.hpp"
#include "output/console.hpp"
#include "site/fence.hpp"
#include "site/lock.hpp"
#include "site/vhost_trimmer.hpp"

#include <poll.h>

namespace rmqha::site {
namespace {

class Trimmer {
public:
    Trimmer(Pair& pair, TrimOptions const& options) : m_pair(pair), m_options(options) {}

    TrimEvent round()
    {
        try {
            return try_round();
        } catch (base::Error const& error) {
            for (auto& entry : m_vhosts) {
                entry.second.interrupt();
            }
            return {"keeping", fmt::format("keeping all copies: {}", error.what())};
        }
    }

    void receive_until(base::TimePoint end)
    {
        constexpr auto k_batch_time = std::chrono::milliseconds(20);
        auto& session = m_pair.session();
        do {
            std::vector<pollfd> descriptors{{session.stop.fd(), POLLIN, 0}};
            bool more = false;
            for (auto& entry : m_vhosts) {
                more = entry.second.receive(descriptors) || more;
            }
            if (!more) { // wakes once a second for the heartbeats
                session.clock.sleep_until(session.clock.now() + k_batch_time, session.stop);
                ::poll(descriptors.data(), descriptors.size(),
                       base::poll_timeout(std::min(end, session.clock.now() + std::chrono::seconds(1))));
            }
            session.stop.throw_if_requested();
        } while (session.clock.now() < end);
    }

private:
    void release()
    {
        m_vhosts.clear();
        m_lock.reset();
    }

    /// Copies are held for one decision and one set of vhosts.
    bool has_record_changed() const
    {
        auto const& record = m_pair.record();
        return record.phase != Phase::steady || record.epoch != m_record.epoch || record.decided != m_record.decided ||
               record.vhosts != m_record.vhosts;
    }

    TrimEvent try_round()
    {
        m_pair.refresh();
        if (!m_pair.has_record() || has_record_changed() || (m_lock && !m_lock->is_held())) {
            release();
        }
        m_record = m_pair.record();
        if (is_after_disaster(m_record.phase)) {
            return fence_lost_site();
        }
        if (m_record.phase != Phase::steady) {
            return {"waiting", fmt::format("waiting for the switch to {} to finish", m_pair.active().title())};
        }
        m_pair.require_member(m_pair.standby());
        m_pair.require_member(m_pair.active());
        try {
            if (!m_lock) {
                m_lock = lock_site(m_pair.standby(),
                                   {.name = k_run_lock, .vhost = *m_record.vhosts.begin(), .patience = {}});
            }
        } catch (session::LockTaken const&) {
            return {"waiting", "waiting: another instance is trimming"};
        }
        return trim();
    }

    TrimEvent fence_lost_site()
    {
        auto& lost = m_pair.standby();
        if (!m_pair.is_member(lost)) {
            return {"waiting", fmt::format("waiting to fence {} when it returns", lost.title())};
        }
        fence(lost, fence_scope(m_record, m_record.standby(), lost.user()));
        return {"fenced", fmt::format("{} is back, and fenced; next: {}", lost.title(), m_pair.command("rejoin"))};
    }

    TrimEvent trim()
    {
        auto& standby = m_pair.standby();
        TrimEvent event{"trimming", "trimming the copies at " + standby.title()};
        TrimReport report{
            .process = base::this_process(), .epoch = m_record.epoch, .time = m_pair.session().clock.wall()};
        auto const cluster =
            standby.api().get(management::path::k_overview, management::read_overview, standby.title()).cluster_name;
        bool observed_all = true;
        for (auto const& name : m_record.vhosts) {
            if (!m_vhosts.contains(name)) {
                m_vhosts.try_emplace(name, m_pair, name, m_options.max_hold,
                                     read_trim_report(standby, m_record.epoch).value_or(TrimReport{}));
            }
            auto& vhost = m_vhosts.at(name);
            try {
                vhost.subscribe();
                vhost.observe(cluster, report);
            } catch (base::Error const& error) {
                vhost.interrupt();
                observed_all = false;
                event = {"keeping", fmt::format("keeping the copies of vhost \"{}\": {}", name, error.what())};
            }
            receive_until({});
        }
        m_pair.refresh(); // a switch empties queues too
        m_pair.require_member(m_pair.standby());
        m_pair.require_member(m_pair.active());
        if (has_record_changed() || !m_lock->is_held()) {
            release();
            return {"waiting", "waiting: the sites have changed"};
        }
        for (auto& [name, vhost] : m_vhosts) {
            if (auto const trimmed = vhost.trim(); trimmed > 0) {
                m_pair.session().console.detail(
                    fmt::format("vhost \"{}\": trimmed {}", name, base::counted(trimmed, "message")));
            }
        }
        if (observed_all) {
            write_trim_report(standby, report);
        }
        return event;
    }

    Pair& m_pair;
    TrimOptions m_options;
    Record m_record;
    std::unique_ptr<session::Lock> m_lock;
    std::map<std::string, VhostTrimmer> m_vhosts;
};

} // namespace

void run_trimmer(Pair& pair, TrimOptions const& options, std::function<void(TrimEvent const&)> const& report)
{
    auto& session = pair.session();
    base::allow_open_files(4 * k_most_covered_queues);
    pair.active().set_timeout(std::chrono::seconds(10));
    pair.standby().set_timeout(std::chrono::seconds(10));
    pair.refresh();
    if (!pair.failure(pair.active()) && !pair.failure(pair.standby())) {
        pair.record();
    }
    Trimmer trimmer(pair, options);
    TrimEvent last;
    for (auto const end = session.deadline(base::milliseconds::max()); session.clock.now() < end;) {
        if (auto const event = trimmer.round(); event != last && session.clock.now() < end) {
            report(last = event);
        }
        for (auto const* const site : {&pair.active(), &pair.standby()}) {
            if (auto const& failure = pair.failure(*site)) {
                config::exit_for_new_credentials(*failure);
            }
        }
        trimmer.receive_until(std::min(end, session.clock.now() + options.interval));
    }
}

} // namespace rmqha::site
