#include "site/status.hpp"

#include "site/fence.hpp"
#include "site/pair.hpp"
#include "site/plan.hpp"
#include "site/sync_report.hpp"
#include "topology/message_count.hpp"
#include "transfer/room.hpp"

#include <algorithm>

namespace rmqha::site {
namespace {

class StatusCollector {
public:
    explicit StatusCollector(Pair& pair)
        : m_pair(pair),
          m_record(pair.record()),
          m_status{.record = m_record,
                   .options = pair.options(),
                   .active = {pair.active().name()},
                   .standby = {pair.standby().name()}}
    {
    }

    Status collect(StatusOptions const& options)
    {
        at_standby([&] { m_standby = inspect_all(m_pair.standby(), m_record); });
        at_active([&] {
            m_active = inspect_all(m_pair.active(), m_record);
            add_traffic(m_pair.active(), m_active);
            if (options.sees_new_messages) {
                add_new_messages();
            }
        });
        m_status.active.version = m_active.state.version;
        m_status.standby.version = m_standby.state.version;
        list_queues();
        if (has_both()) {
            compare();
        }
        at_standby([&] { read_standby(); });
        count();
        if (options.probe_timeout && has_both()) {
            send_probes(*options.probe_timeout);
        }
        recount();
        at_active([&] { list_other_vhosts(); });
        at_active([&] { read_rates(); });
        m_status.time = m_pair.session().clock.wall();
        return std::move(m_status);
    }

private:
    void at(Site& site, SiteStatus& status, std::function<void()> const& work)
    {
        try {
            if (status.failure.empty()) {
                m_pair.require_member(site);
                work();
            }
        } catch (base::Error const& error) {
            auto const code = error.code();
            status.failure = error.what();
            bool const is_silent = m_pair.failure(site) &&
                                   (code == base::ExitCode::unavailable || code == base::ExitCode::timeout) &&
                                   !site.has_tunnel();
            status.remedy = is_silent ? "" : error.hint();
            status.is_down = is_silent || code == base::ExitCode::no;
        }
    }

    void at_active(std::function<void()> const& work) { at(m_pair.active(), m_status.active, work); }
    void at_standby(std::function<void()> const& work) { at(m_pair.standby(), m_status.standby, work); }
    bool has_both() const { return m_status.active.failure.empty() && m_status.standby.failure.empty(); }

    void list_queues()
    {
        auto record = m_record;
        for (auto const& entry : m_active.vhosts) { // also those that are new since the last setup
            record.vhosts.insert(entry.first);
        }
        for (auto const& queue : coverage_of(m_status.active.failure.empty() ? m_active : m_standby, record)) {
            m_status.queues.push_back({.vhost = queue.vhost,
                                       .name = queue.name,
                                       .is_covered = queue.is_covered(),
                                       .is_lasting = queue.is_lasting,
                                       .gap = queue.gap,
                                       .note = queue.note,
                                       .remedy = queue.remedy,
                                       .proof = queue.proof,
                                       .bypassed = queue.bypassed,
                                       .doubtful = queue.doubtful,
                                       .uses_extra_bcc = queue.uses_extra_bcc});
        }
    }

    void add_new_messages()
    {
        for (auto const& queue : coverage_of(m_active, m_record)) {
            auto& readings = m_active.vhosts.at(queue.vhost).readings;
            if (auto const one = readings.find(queue.name);
                queue.movable && one != readings.end() && !one->second.is_current && one->second.total == 0) {
                one->second.total = one->second.ready = m_pair.active().ready_in(queue.vhost, queue.name);
            }
        }
    }

    void list_other_vhosts()
    {
        m_status.user = m_active.user;
        auto const matching = matching_vhosts(m_active.state.setup, m_record);
        for (auto const& name : setup::vhosts_of(m_active.state.setup)) {
            if (!matching.contains(name)) {
                m_status.excluded_vhosts.insert(name);
            } else if (!m_active.vhosts.contains(name)) {
                m_status.forbidden_vhosts.insert(name);
                auto const vhost = inspect_vhost(m_pair.active(), name);
                for (auto const& queue : coverage_of(*vhost.model, m_record)) {
                    m_status.queues.push_back({.vhost = name,
                                               .name = queue.name,
                                               .is_lasting = queue.is_lasting,
                                               .note = "its vhost is not covered",
                                               .messages = total_of(vhost.readings, queue.name),
                                               .buffered = 0,
                                               .copies = 0});
                }
            }
        }
    }

    void compare()
    {
        auto plan = plan_of(m_record, m_active, m_standby);
        std::set<QueueKey> incomplete;
        for (auto const& change : plan.links) {
            if (change.is_orphan) {
                m_status.orphans.push_back(change);
            } else if (!change.deletes && !change.is_upgrade) {
                incomplete.emplace(change.vhost, change.queue);
            }
        }
        for (auto& queue : m_status.queues) {
            queue.is_set_up = !incomplete.contains({queue.vhost, queue.name});
        }
        for (auto const& obstacle : plan.obstacles) {
            plan.drift.push_back(obstacle.object);
        }
        for (auto const* const site : {&m_active, &m_standby}) {
            for (auto const& [vhost, facts] : site->vhosts) {
                for (auto const& [name, reading] : facts.readings) {
                    if (name.starts_with(k_unrouted_prefix) && reading.total > 0) {
                        m_status.unrouted.emplace_back(site->name, QueueKey{vhost, name});
                    }
                    m_status.undelivered += name.starts_with(k_undelivered_prefix) ? reading.total : 0;
                }
            }
        }
        m_status.shares_link_user = has_shared_link_user(m_active) || has_shared_link_user(m_standby);
        m_status.drift = std::move(plan.drift);
        m_status.emptied_vhosts = std::move(plan.emptied_vhosts);
    }

    void read_standby()
    {
        auto& site = m_pair.standby();
        auto const scope = fence_scope(m_record, m_record.standby(), m_standby.user);
        for (auto const& permission : permissions_in(m_standby.state.setup, scope)) {
            if (gives_access(permission)) {
                m_status.unfenced.push_back(
                    fmt::format(R"(user "{}" in vhost "{}")", permission.user, permission.vhost));
            }
        }
        std::ranges::copy(get_clients(site, scope).with_access, std::back_inserter(m_status.unfenced));
        for (auto const& queue : coverage_of(m_standby, m_record)) {
            if (queue.movable && total_of(m_standby.vhosts.at(queue.vhost).readings, queue.name) > 0U) {
                m_status.strays.push_back(queue_title(queue.vhost, queue.name));
            }
        }
        auto links = get_links(site, m_record.active).value_or(std::map<QueueKey, LinkState>{});
        for (auto& queue : m_status.queues) {
            if (queue.is_covered) {
                queue.link = links[{queue.vhost, link_name(queue.name)}];
            }
        }
        m_status.trim = read_trim_report(site, m_record.epoch);
        m_status.is_trimming = std::ranges::any_of(m_standby.vhosts, [](auto const& vhost) {
            auto const lock = vhost.second.readings.lower_bound(k_run_lock);
            return lock != vhost.second.readings.end() && lock->first.starts_with(k_run_lock);
        });
        if (auto const report = read_sync_report(site, m_record.epoch)) {
            m_status.synced = report->time;
            m_status.pending = m_status.is_trimming ? report->pending : std::vector<std::string>{};
        }
        for (auto& queue : m_status.queues) {
            if (QueueKey const key{queue.vhost, queue.name}; m_status.trim && m_status.trim->uncopied.contains(key)) {
                queue.seen_uncopied = m_status.trim->uncopied.at(key);
            }
        }
    }

    /// Without the standby its cluster name is not known. An orphan is longer than the buffer that has replaced it.
    std::string buffer_of(QueueStatus const& queue) const
    {
        auto name = buffer_queue(m_record.active, queue.name, m_standby.cluster_name);
        auto const vhost = m_active.vhosts.find(queue.vhost);
        if (!m_standby.cluster_name.empty() || vhost == m_active.vhosts.end()) {
            return name;
        }
        auto const& readings = vhost->second.readings;
        auto const first = readings.lower_bound(name);
        auto const last =
            std::find_if(first, readings.end(), [&](auto const& one) { return !one.first.starts_with(name); });
        auto const shortest =
            std::min_element(first, last, [](auto const& a, auto const& b) { return a.second.total < b.second.total; });
        return shortest == last ? name : shortest->first;
    }

    /// A queue that does not exist holds nothing.
    static Count length(SiteFacts const& site, std::string const& vhost, std::string const& queue)
    {
        auto const found = site.vhosts.find(vhost);
        if (found == site.vhosts.end()) {
            return std::nullopt;
        }
        return found->second.model->queue(queue) == nullptr ? 0 : total_of(found->second.readings, queue);
    }

    void count()
    {
        for (auto& queue : m_status.queues) {
            queue.messages = length(m_active, queue.vhost, queue.name);
            queue.buffered = queue.copies = 0;
            if (queue.is_covered) {
                auto const buffer = buffer_of(queue);
                queue.buffered = buffer.ends_with(" -> ") ? Count() : length(m_active, queue.vhost, buffer);
                auto const copies = length(m_standby, queue.vhost, copy_queue(queue.name));
                auto const expired = length(m_standby, queue.vhost, expired_queue(queue.name));
                queue.copies = copies && expired ? Count(*copies + *expired) : std::nullopt;
            }
        }
    }

    /// Buffers and copy queues report a tick late, so new messages look as if they had no copy.
    void recount()
    {
        if (!has_both() || std::ranges::none_of(m_status.queues, [](auto const& queue) {
                if (!queue.messages) { // a new stream has no length before its first tick
                    return queue.is_lasting;
                }
                return queue.is_covered && queue.is_set_up &&
                       queue.without_copy().value_or(UINT64_MAX) >
                           std::max({queue.bypassed, queue.seen_uncopied, queue.doubtful});
            })) {
            return;
        }
        auto const refresh = [&](Site& site, SiteFacts& facts) {
            for (auto& entry : facts.vhosts) {
                read_lengths(site, entry.second);
            }
        };
        auto const before = m_status.queues;
        pause(m_pair.session(), topology::k_tick_time);
        at_active([&] { refresh(m_pair.active(), m_active); });
        at_standby([&] { refresh(m_pair.standby(), m_standby); });
        count();
        for (std::size_t i = 0; i < before.size(); ++i) {
            if (before[i].messages) {
                m_status.queues[i].messages = std::min(m_status.queues[i].messages, before[i].messages);
            }
        }
    }

    void send_probes(base::Duration timeout)
    {
        auto const is_probed = [&](QueueStatus const& queue) {
            return queue.link && queue.link->is_running() &&
                   m_active.vhosts.at(queue.vhost).model->exchange(link_exchange(m_record.active, queue.name)) !=
                       nullptr;
        };
        std::vector<QueueKey> keys;
        for (auto const& queue : m_status.queues) {
            if (is_probed(queue)) {
                keys.emplace_back(queue.vhost, queue.name);
            }
        }
        try {
            auto const times = probe({m_pair.active(), m_pair.standby(), m_record.active}, keys, timeout);
            for (auto& queue : m_status.queues) {
                if (auto const time = times.find({queue.vhost, queue.name}); time != times.end()) {
                    queue.probe = ProbeResult::passed;
                    queue.lag = {time->second};
                } else if (is_probed(queue)) {
                    queue.probe = ProbeResult::missing;
                }
            }
        } catch (base::Error const& error) {
            m_status.probe_failure = error.what();
        }
    }

    void read_rates()
    {
        auto& site = m_pair.active();
        for (auto& queue : m_status.queues) {
            if (!queue.lag && queue.buffered > 0U) {
                queue.lag = get_lag(site, queue.vhost, buffer_of(queue));
            }
        }
    }

    Pair& m_pair;
    Record const m_record;
    Status m_status;
    SiteFacts m_active;
    SiteFacts m_standby;
};

} // namespace

Count QueueStatus::uncopied() const
{
    if (!messages || !buffered || !copies) {
        return std::nullopt;
    }
    return std::max(transfer::rest_of(*messages, *buffered + *copies),
                    std::min(*messages, std::max({bypassed, seen_uncopied, doubtful})));
}

std::string_view QueueStatus::verdict() const
{
    bool const has_leak = !is_set_up || uncopied() > 0U;
    return verdict_on(is_covered && (is_set_up || !uses_extra_bcc), gap,
                      has_leak && proof != Proof::none_copied ? Proof::some_copied : proof);
}

Count QueueStatus::lost() const
{
    bool const has_leak = probe == ProbeResult::missing && buffered == 0U;
    if (!is_covered || gap != Gap::none || !is_set_up || has_leak) {
        return messages;
    }
    auto const rest = uncopied();
    return rest ? std::min(messages, Count(*buffered + *rest)) : std::nullopt;
}

Count QueueStatus::repeated() const
{
    auto const missing = lost();
    return !is_covered ? 0 : copies && missing ? Count(transfer::rest_of(*copies, *messages - *missing)) : std::nullopt;
}

std::string Status::why_kept(QueueStatus const& queue) const
{
    QueueKey const key{queue.vhost, queue.name};
    return is_trimming && trim && trim->obstacles.contains(key) ? trim->obstacles.at(key) : "";
}

Count Status::total(std::function<Count(QueueStatus const&)> const& value) const
{
    if (queues.empty() && !active.failure.empty()) {
        return std::nullopt;
    }
    std::uint64_t sum = 0;
    for (auto const& queue : queues) {
        auto const count = value(queue);
        if (!count) {
            return std::nullopt;
        }
        sum += *count;
    }
    return sum;
}

Status get_status(Pair& pair, StatusOptions const& options)
{
    return StatusCollector(pair).collect(options);
}

} // namespace rmqha::site
