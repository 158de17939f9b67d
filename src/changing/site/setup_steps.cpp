#include "site/setup_steps.hpp"

#include "output/console.hpp"
#include "site/expiring.hpp"
#include "site/fence.hpp"
#include "site/lock.hpp"
#include "site/probe.hpp"
#include "site/setup.hpp"
#include "site/sync_report.hpp"
#include "topology/message_count.hpp"

#include <algorithm>
#include <ranges>

namespace rmqha::site {
namespace {

/// The active site comes last: until its taps are gone, it copies a message twice.
void apply_extra_bcc(Pair& pair, Plan const& plan, std::set<std::string> const& vhosts, HostsOf const& hosts_of)
{
    bool const is_new = std::ranges::count(plan.links, Stage::mark, &LinkChange::stage) > 0;
    for (auto const& [site, facts, other] : {std::tuple(&pair.standby(), &plan.standby, &plan.active),
                                             std::tuple(&pair.active(), &plan.active, &plan.standby)}) {
        ExtraBcc option(*site, hosts_of);
        if (is_new) {
            option.try_out(*plan.record.vhosts.begin());
        }
        for (auto const& vhost : vhosts) {
            ExtraBcc::Targets targets{
                vhost, {}, "federation: " + link_exchange(pair.slot_of(*site), ""), " -> " + other->cluster_name};
            for (auto const& queue : plan.queues) {
                if (queue.vhost == vhost && queue.uses_extra_bcc) {
                    targets.queues.push_back(queue.name);
                }
            }
            if (facts->vhosts.contains(vhost)) {
                option.set(targets);
            }
        }
    }
}

/// A link that was connected under an earlier cluster name keeps its old buffer until it restarts.
void restart_renamed_links(Pair& pair, Plan const& plan)
{
    std::set<std::pair<Slot, std::string>> places;
    for (auto const& change : plan.links) {
        if (change.is_orphan && !plan.replaces_standby) {
            places.emplace(other_slot(change.slot), change.vhost);
        }
    }
    for (auto const& [slot, vhost] : places) {
        (slot == plan.record.active ? pair.active() : pair.standby())
            .send({.method = "DELETE", .path = management::path_of(management::path::k_policies, vhost, k_link_policy)},
                  "policy of the links");
    }
}

/// Brings the links to what was planned. Only queues that the user was asked about are deleted, and an unbound link
/// only once its copies are kept or given up.
class Linker {
public:
    Linker(Pair& pair, Plan& plan, Record inspected) : m_pair(pair), m_plan(plan), m_inspected(std::move(inspected)) {}

    std::vector<LinkChange> remaining_changes()
    {
        m_plan.active = inspect(m_pair.active(), m_inspected);
        m_plan.standby = inspect(m_pair.standby(), m_inspected);
        auto found = unbound_links(m_plan.active, m_plan.standby, m_plan.record);
        std::erase_if(found, [&](auto const& one) { return m_settled.contains(one.first); });
        m_plan.unbound = mark_unbound(m_pair, found);
        auto changes = plan_links(m_plan.link_question());
        std::erase_if(changes, [&](LinkChange const& change) {
            return (change.deletes_link() && m_plan.unbound.contains({change.vhost, change.queue})) ||
                   (change.deletes_queue() && !std::ranges::contains(m_plan.links, change.title, &LinkChange::title));
        });
        return changes;
    }

    void keep_copies()
    {
        auto const release = [&](QueueKey const& /*queue*/) {
            close_trimmers(m_pair.standby());
            return std::uint64_t{0};
        };
        auto const marked = m_plan.unbound;
        keep_only_copies(m_pair, m_plan.unbound, {m_plan.active, std::chrono::seconds(40), release});
        m_settled.insert_range(marked | std::views::keys |
                               std::views::filter([&](auto const& key) { return !m_plan.unbound.contains(key); }));
    }

    void finish()
    {
        if (!m_plan.empty() || !m_plan.unbound.empty()) {
            make_changes();
        }
        if (!m_plan.unbound.empty()) {
            keep_copies();
            give_up_copies();
            make_changes();
        }
        if (!m_settled.empty()) {
            pause(m_pair.session(), topology::k_tick_time); // until the copy queues report that they are shorter
        }
    }

private:
    void make_changes()
    {
        constexpr int k_passes = 3;
        for (int pass = 0;; ++pass) {
            auto const changes = remaining_changes();
            if (changes.empty()) {
                return;
            }
            if (pass == k_passes) {
                throw base::Error(base::ExitCode::partial,
                                  fmt::format("site \"{}\": {} is not as planned",
                                              m_plan.site_name(changes.front().slot), changes.front().title),
                                  "Something else may be changing it. Run the same command again.");
            }
            apply_links(m_pair, changes);
        }
    }

    void give_up_copies()
    {
        if (m_plan.unbound.empty()) {
            return;
        }
        if (!m_plan.may_give_up_copies) {
            auto const& [vhost, queue] = m_plan.unbound.begin()->first;
            throw base::Error(base::ExitCode::partial,
                              queue_title(vhost, queue) +
                                  ": its link does not drain, and may hold the only copies of some messages",
                              base::advice("`{}` shows why. To give them up, add --accept {}.",
                                           m_pair.command("rmqha site status"), k_only_copies_key));
        }
        m_settled.insert_range(std::exchange(m_plan.unbound, {}) | std::views::keys);
        write_unbound(m_pair.standby(), m_plan.record.epoch, {});
    }

    Pair& m_pair;
    Plan& m_plan;
    Record m_inspected;
    std::set<QueueKey> m_settled; ///< unbound links whose copies have been kept or given up
};

} // namespace

void apply_links(Pair& pair, std::span<LinkChange const> changes)
{
    auto& console = pair.session().console;
    std::size_t done = 0;
    for (auto const& change : changes) {
        console.progress(fmt::format("links: {} of {} changes", done++, changes.size()));
        apply_link_change(change.slot == pair.slot_of(pair.active()) ? pair.active() : pair.standby(), change);
    }
    console.clear_progress();
}

void apply_setup(Pair& pair, Plan plan, HostsOf const& hosts_of)
{
    auto const locks = lock_changes(pair, {&pair.active(), &pair.standby()});
    auto inspected = plan.record; // with the vhosts that are no longer covered
    if (pair.has_record()) {
        inspected.vhosts.insert(pair.record().vhosts.begin(), pair.record().vhosts.end());
    }
    fence(pair.standby(), fence_scope(plan.record, plan.record.standby(), plan.standby.user));
    apply_definitions(pair.standby(), plan.standby, plan.definitions);
    if (!pair.is_member(pair.standby())) { // from here on, `site remove` has something to undo
        pair.write(plan.record);
    }
    store_expiring(pair.standby(), plan);
    Linker linker(pair, plan, inspected);
    if (!plan.unbound.empty()) {
        plan.unbound = mark_unbound(pair, plan.unbound);
        linker.keep_copies();
    }
    restart_renamed_links(pair, plan);
    if (involves_extra_bcc(pair, plan.record)) {
        if (auto record = pair.record(); !plan.record.extra_bcc_pattern.empty() && plan.changes_record) { // likewise
            record.extra_bcc_pattern = plan.record.extra_bcc_pattern;
            pair.write(record);
        }
        auto const changes = linker.remaining_changes();
        auto const rest = std::ranges::upper_bound(changes, Stage::tap, {}, &LinkChange::stage);
        apply_links(pair, {changes.begin(), rest});
        apply_extra_bcc(pair, plan, inspected.vhosts, hosts_of);
        apply_links(pair, {rest, changes.end()});
    }
    linker.finish();
    if (plan.changes_record) {
        plan.record.revision = pair.record().revision;
        pair.write(plan.record);
    }
    write_sync_report(pair.standby(), {plan.record.epoch, plan.time});
    require_links({pair.active(), pair.standby(), plan.record.active}, plan.queues);
    require_links({pair.standby(), pair.active(), plan.record.standby()}, plan.queues);
}

} // namespace rmqha::site
