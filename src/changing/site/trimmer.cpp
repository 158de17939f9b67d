#include "site/trimmer.hpp"

#include "base/process.hpp"
#include "base/units.hpp"
#include "config/credentials.hpp"
#include "output/console.hpp"
#include "site/follower.hpp"
#include "site/lock.hpp"
#include "site/procedure.hpp"
#include "site/vhost_trimmer.hpp"
#include "topology/collect.hpp"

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
    VhostTrimmer& trimmer_of(std::string const& vhost)
    {
        if (!m_vhosts.contains(vhost)) {
            m_vhosts.try_emplace(vhost, m_pair, vhost, m_options.max_hold,
                                 read_trim_report(m_pair.standby(), m_record.epoch).value_or(TrimReport{}));
        }
        return m_vhosts.at(vhost);
    }

    FollowerHooks hooks()
    {
        return {
            .release = [this](QueueKey const& key) { return trimmer_of(key.first).release(key.second); },
            .note_new_tap = [this](QueueKey const& key,
                                   std::uint64_t backlog) { trimmer_of(key.first).note_new_tap(key.second, backlog); },
            .keep_alive = [this] { receive_until({}); }};
    }

    void release()
    {
        m_follower.reset();
        m_vhosts.clear();
        m_lock.reset();
    }

    /// Copies are held for one decision.
    bool has_record_changed() const
    {
        auto const& record = m_pair.record();
        return record.phase != Phase::steady || record.epoch != m_record.epoch || record.decided != m_record.decided;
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
        if (auto const& vhost = *m_record.vhosts.begin(); !m_lock || vhost != m_lock_vhost) {
            try {
                m_lock = lock_site(m_pair.standby(), {.name = k_run_lock, .vhost = vhost, .patience = {}});
                m_lock_vhost = vhost;
            } catch (session::LockTaken const&) {
                release();
                return {"waiting", "waiting: another instance is trimming"};
            }
        }
        auto const behind = follow();
        auto const event = trim();
        return event.kind == "trimming" && behind ? *behind : event;
    }

    /// Nothing if the standby is in step. Trimming goes on either way.
    std::optional<TrimEvent> follow()
    {
        if (!m_follower) {
            m_follower.emplace(m_pair, m_options.interval, hooks());
            if (!m_pair.standby().parameter(
                    k_unbound_parameter)) { // before a new report replaces one that has the marks
                mark_unbound(m_pair, {});
            }
        }
        try {
            m_follower->round();
        } catch (session::LockTaken const&) {
            return std::nullopt;
        } catch (base::Error const& error) {
            return TrimEvent{"behind", fmt::format("trimming, but cannot follow the definitions: {}", error.what())};
        }
        auto const& pending = m_follower->pending();
        if (pending.empty()) {
            return std::nullopt;
        }
        return TrimEvent{"behind", base::advice("trimming, but has not carried over {}; see: {}",
                                                first_and_more(pending), m_pair.command("rmqha site plan"))};
    }

    TrimEvent fence_lost_site()
    {
        auto& lost = m_pair.standby();
        if (!m_pair.is_member(lost)) {
            return {"waiting", fmt::format("waiting to fence {} when it returns", lost.title())};
        }
        fence_site(m_pair, lost);
        return {"fenced",
                base::advice("{} is back, and fenced; next: {}", lost.title(),
                             m_record.phase == Phase::promoted ? m_pair.command("rmqha site rejoin")
                                                               : m_pair.command("rmqha site switch --resume"))};
    }

    TrimEvent trim()
    {
        auto& standby = m_pair.standby();
        TrimEvent event{"trimming", "trimming the copies at " + standby.title()};
        TrimReport report{
            .process = base::this_process(), .epoch = m_record.epoch, .time = m_pair.session().clock.wall()};
        auto const cluster =
            standby.api().get(management::path::k_overview, management::read_overview, standby.title()).cluster_name;

        auto vhosts = m_pair.record().vhosts;
        if (auto const& existing = m_follower->vhosts()) {
            std::erase_if(vhosts, [&](auto const& name) { return !existing->contains(name); });
        }
        std::erase_if(m_vhosts, [&](auto const& one) { return !vhosts.contains(one.first); });
        auto const unbound = read_unbound(standby, m_record.epoch);
        for (auto const& name : vhosts) {
            auto& vhost = trimmer_of(name);
            try {
                vhost.subscribe(unbound);
                vhost.observe(cluster);
            } catch (base::Error const& error) {
                vhost.interrupt();
                report.is_complete = false;
                event = {"keeping", fmt::format("keeping the copies of vhost \"{}\": {}", name, error.what())};
                report.failure = event.text.text();
            }
            vhost.add_to(report);
            receive_until({});
        }
        count_new_vhosts(report);
        m_pair.refresh(); // a switch empties queues too
        m_pair.require_member(m_pair.standby());
        m_pair.require_member(m_pair.active());
        if (has_record_changed() || !m_lock->is_held()) {
            release();
            return {"waiting", "waiting: the sites have changed"};
        }
        for (auto const& entry :
             read_unbound(standby, m_record.epoch)) { // a setup may have deleted their taps meanwhile
            if (auto const vhost = m_vhosts.find(entry.first.first); vhost != m_vhosts.end()) {
                vhost->second.release(entry.first.second);
            }
        }
        for (auto& [name, vhost] : m_vhosts) {
            if (auto const trimmed = vhost.trim(); trimmed > 0) {
                m_pair.session().console.detail(
                    fmt::format("vhost \"{}\": trimmed {}", name, base::counted(trimmed, "message")));
            }
        }
        write_trim_report(standby, report);
        return event;
    }

    /// Those that the follower could not cover.
    void count_new_vhosts(TrimReport& report)
    {
        report.is_complete = report.is_complete && m_follower->vhosts();
        for (auto const& vhost : m_follower->vhosts().value_or(std::set<std::string>{})) {
            if (m_pair.record().vhosts.contains(vhost)) {
                continue;
            }
            for (auto const& [queue, depth] : topology::get_depths(m_pair.active().api(), vhost)) {
                report.is_complete = report.is_complete && depth.total;
                report.uncovered += management::is_site_queue(queue) ? 0 : depth.total.lower_bound();
            }
        }
    }

    Pair& m_pair;
    TrimOptions m_options;
    Record m_record;
    std::unique_ptr<session::Lock> m_lock;
    std::string m_lock_vhost;
    std::map<std::string, VhostTrimmer> m_vhosts;
    std::optional<Follower> m_follower;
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
