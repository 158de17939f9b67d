#include "site/follower.hpp"

#include "base/units.hpp"
#include "output/console.hpp"
#include "setup/counts.hpp"
#include "site/cautions.hpp"
#include "site/expiring.hpp"
#include "site/fence.hpp"
#include "site/lock.hpp"
#include "site/lossless.hpp"
#include "site/sync_report.hpp"

#include <ranges>

namespace rmqha::site {
namespace {

/// Only a comparison shows what has changed at the standby.
constexpr auto k_compare_every = std::chrono::minutes(5);
constexpr auto k_longest_retry_delay = std::chrono::minutes(1);

bool are_equal(setup::Desired const& one, setup::Desired const& other)
{
    auto const content = [](setup::Object const& object) { return std::tie(object.id, object.fields); };
    return std::ranges::equal(one.objects, other.objects, {}, content, content) &&
           policy::changes_between(one.policies.policies, other.policies.policies).empty();
}

SiteFacts read_definitions(Site& site)
{
    return {.name = site.name(), .user = site.user(), .state = setup::get_setup(site.api())};
}

void note_carried(Pair& pair, setup::SetupComparison const& compared)
{
    std::vector<std::string> titles;
    for (auto const& change : compared.plan.changes) {
        titles.push_back(title_of(subject(change)));
    }
    for (auto const& change : compared.policies.changes) {
        titles.push_back(policy::title_of(policy::subject(change)));
    }
    if (!titles.empty()) {
        pair.session().console.note(fmt::format("{}: updated {}", pair.standby().title(), first_and_more(titles)));
    }
}

} // namespace

Follower::Follower(Pair& pair, base::Duration interval, FollowerHooks hooks)
    : m_pair(pair), m_interval(interval), m_hooks(std::move(hooks))
{
}

void Follower::round()
{
    auto const& clock = m_pair.session().clock;
    auto const time = std::chrono::floor<std::chrono::milliseconds>(clock.wall());
    auto const active = read_definitions(m_pair.active());
    m_vhosts = matching_vhosts(active.state.setup, m_pair.record());
    auto watched = watched_part(active, m_pair.record());
    auto const report = read_sync_report(m_pair.standby(), m_pair.record().epoch);
    bool const is_changed =
        !m_watched || !are_equal(*m_watched, watched) || !report || report->time != m_reported; // or a setup has run
    if (is_changed || clock.now() >= m_compare_at) {
        auto const locks = lock_changes(m_pair, {&m_pair.active(), &m_pair.standby()});
        m_pair.active().disconnect();
        m_pair.standby().disconnect();
        m_watched.reset();
        m_pending.clear();
        attempt([&] { carry_access(active); });
        attempt([&] { carry_rest(); });
        m_watched = std::move(watched);
        m_retry_delay = std::min<base::Duration>(is_changed ? m_interval : 2 * m_retry_delay, k_longest_retry_delay);
        m_compare_at = clock.now() + (m_pending.empty() ? k_compare_every : m_retry_delay);
    }
    write_sync_report(m_pair.standby(), {m_pair.record().epoch, time, m_pending});
    m_reported = time;
}

/// What a broker refuses must not hold up the rest.
void Follower::attempt(std::function<void()> const& work)
{
    try {
        work();
    } catch (base::Error const& error) {
        if (is_site_failure(error)) {
            throw;
        }
        m_pending.emplace_back(error.what());
    }
}

void Follower::write(Record const& record)
{
    if (record_json({record}) != record_json({m_pair.record()})) {
        require_same_decision(m_pair, m_pair.standby());
        m_pair.write(record);
    }
}

/// A deleted user stays in the record until the standby has deleted it too.
void Follower::carry_access(SiteFacts const& active)
{
    m_access_at = m_pair.session().clock.now();
    auto record = m_pair.record();
    set_permissions(record, permissions_in(active.state.setup, fence_scope(record, record.active, active.user)));
    write(record);

    auto const standby = read_definitions(m_pair.standby());
    auto const plan = plan_access({active, standby, record, &record});
    require_same_decision(m_pair, m_pair.standby());
    apply_definitions(m_pair.standby(), standby, plan);
    note_carried(m_pair, plan.compared);
    record = m_pair.record();
    std::erase_if(record.other_users, [&](auto const& user) { return !has_user(active.state.setup, user); });
    write(record);
}

bool Follower::is_empty(SiteFacts const& standby, std::string const& vhost)
{
    if (!standby.vhosts.contains(vhost)) {
        return !setup::vhosts_of(standby.state.setup).contains(vhost);
    }
    auto const& facts = standby.vhosts.at(vhost);
    return std::ranges::all_of(facts.model->topology().queues, [&](topology::Queue const& queue) {
        if (auto const original = original_queue(queue.name); !original.empty()) {
            m_hooks.release({vhost, original});
        }
        return queue.name == k_anchor ||
               (total_of(facts.readings, queue.name) == 0U && m_pair.standby().ready_in(vhost, queue.name) == 0);
    });
}

std::set<std::string> Follower::held_vhosts(SiteFacts const& active, SiteFacts const& standby)
{
    auto const& record = m_pair.record();
    auto const wanted = matching_vhosts(active.state.setup, record);
    std::set<std::string> held;
    auto const hold = [&](std::string const& vhost, std::string const& reason) {
        held.insert(vhost);
        m_pending.push_back(fmt::format("vhost \"{}\" ({})", vhost, reason));
    };
    for (auto const& vhost : wanted) {
        if (auto const reason = why_vhost_is_held(active, standby, record, vhost); !reason.empty()) {
            hold(vhost, reason);
        }
    }
    bool const has_others = held.size() < wanted.size();
    for (auto const& vhost : record.vhosts) {
        if (!wanted.contains(vhost) && (!has_others || !is_empty(standby, vhost))) {
            hold(vhost, has_others ? "it was deleted, and the standby has messages in it"
                                   : "it was deleted, and no other is covered");
        }
    }
    return held;
}

void Follower::carry_rest()
{
    auto active = inspect(m_pair.active(), m_pair.record());
    auto standby = inspect(m_pair.standby(), m_pair.record());
    auto const held = held_vhosts(active, standby);
    hide_vhosts(active, held);
    hide_vhosts(standby, held);
    auto previous = m_pair.record();
    std::erase_if(previous.vhosts, [&](auto const& vhost) { return held.contains(vhost); });
    auto plan = plan_of(previous, std::move(active), std::move(standby));
    if (plan.record.vhosts.empty()) {
        return;
    }
    if (std::ranges::any_of(plan.links, [](LinkChange const& one) { return !one.deletes && !one.is_upgrade; })) {
        add_cautions(plan, setup::get_usage(m_pair.active().api(), {.consumers = false}));
    }
    for (auto const& obstacle : plan.obstacles) {
        m_pending.push_back(fmt::format("{} ({})", obstacle.object, obstacle.reason));
    }

    auto record = m_pair.record(); // the users of new vhosts are followed from before they are copied
    record.other_users.merge(copied_users(plan.record));
    set_permissions(record, record.permissions);
    write(record);
    auto unbound = mark_unbound(m_pair, plan.unbound);
    if (!plan.definitions.compared.empty() || !plan.definitions.compared.plan.obstacles.empty()) {
        attempt([&] { carry_definitions(plan); });
        plan.standby = inspect(m_pair.standby(), plan.record);
        hide_vhosts(plan.standby, held);
    }
    store_expiring(m_pair.standby(), plan);
    auto const keep = [&](SiteFacts const& now) {
        keep_only_copies(m_pair, unbound, {now, std::chrono::seconds(5), m_hooks.release});
    };
    keep(plan.active);
    auto changes = plan_links(plan.link_question());
    auto const waiting = std::ranges::stable_partition(changes, [&](LinkChange const& one) {
        return !one.deletes_link() || !unbound.contains({one.vhost, one.queue});
    });
    std::vector<LinkChange> deletions(waiting.begin(), waiting.end());
    changes.erase(waiting.begin(), waiting.end());
    m_pending.append_range(drop_risky_links(changes, plan, unbound));
    make_links(plan, changes);
    if (!unbound.empty()) {
        keep(inspect(m_pair.active(), plan.record));
        m_pending.append_range(drop_risky_links(deletions, plan, unbound));
        make_links(plan, deletions);
        for (auto const& [vhost, queue] : unbound | std::views::keys) {
            m_pending.push_back(queue_title(vhost, queue) + " (its link has copies to keep, and has not drained yet)");
        }
    }

    record = m_pair.record();
    std::erase_if(record.vhosts, [&](auto const& vhost) { return !held.contains(vhost); });
    std::ranges::copy_if(plan.record.vhosts, std::inserter(record.vhosts, record.vhosts.end()), [&](auto const& vhost) {
        return plan.standby.vhosts.contains(vhost) || previous.vhosts.contains(vhost);
    });
    if (!record.vhosts.empty() && record.vhosts != m_pair.record().vhosts) {
        write(record);
        carry_access(read_definitions(m_pair.active()));
    }
}

void Follower::carry_definitions(Plan& plan)
{
    auto& standby = m_pair.standby();
    auto& definitions = plan.definitions;
    setup::count_deletions(standby.session(), standby.api(), definitions.compared.plan, plan.standby.state.version);
    definitions.options.within_counts = true;
    m_pending.append_range(leave_out(definitions, plan.standby, risky_definitions(plan)));
    require_same_decision(m_pair, m_pair.standby());
    apply_definitions(standby, plan.standby, definitions);
    note_carried(m_pair, definitions.compared);
}

/// After a refusal it goes on with the other queues.
void Follower::make_links(Plan const& plan, std::vector<LinkChange> const& changes)
{
    std::set<QueueKey> failed;
    std::vector<LinkChange> made;
    for (auto const& change : changes) {
        if (m_pair.session().clock.now() > m_access_at + m_interval) {
            m_hooks.keep_alive();
            attempt([&] { carry_access(read_definitions(m_pair.active())); });
        }
        if (failed.contains({change.vhost, change.queue}) || failed.contains({change.vhost, ""})) {
            continue;
        }
        auto const before = m_pending.size();
        attempt(
            [&] { apply_link_change(change.slot == plan.record.active ? m_pair.active() : m_pair.standby(), change); });
        if (m_pending.size() > before) {
            failed.emplace(change.vhost, change.queue);
        } else if (change.stage == Stage::tap && change.slot == plan.record.active && !change.is_upgrade) {
            made.push_back(change);
        }
    }
    note_new_taps(plan, made);
    if (!changes.empty()) {
        m_pair.session().console.detail(fmt::format("made {} to the links", base::counted(changes.size(), "change")));
    }
}

void Follower::note_new_taps(Plan const& plan, std::vector<LinkChange> const& made)
{
    std::set<QueueKey> queues;
    for (auto const& change : made) {
        queues.emplace(change.vhost, change.queue);
    }
    for (auto const& [vhost, queue] : queues) {
        auto const& before = plan.active.vhosts.at(vhost);
        std::uint64_t backlog = 0;
        if (!has_inlet(*before.model, queue)) {
            auto const reading = before.readings.find(queue);
            backlog = m_pair.active().ready_in(vhost, queue) +
                      (reading == before.readings.end() ? 0 : reading->second.total - reading->second.ready);
        }
        m_hooks.note_new_tap({vhost, queue}, backlog);
    }
}

} // namespace rmqha::site
