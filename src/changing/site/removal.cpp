#include "site/removal.hpp"

#include "output/console.hpp"
#include "site/lock.hpp"
#include "site/setup_steps.hpp"

namespace rmqha::site {

Removal plan_removal(Pair& pair, std::set<std::string> const& accepted)
{
    auto const& record = pair.record();
    if (auto const& failure = pair.failure(pair.active())) {
        throw base::Error(*failure);
    }
    require_no_switch(pair);
    std::array<SiteFacts, 2> facts;
    std::array<SiteFacts const*, 2> sites{};
    for (auto* const site : {&pair.active(), &pair.standby()}) {
        if (auto const slot = pair.slot_of(*site); pair.is_member(*site)) {
            facts.at(slot) = inspect_all(*site, record);
            sites.at(slot) = &facts.at(slot);
        }
    }
    require_no_late_messages(pair, facts.at(record.active));
    Removal removal;
    for (auto& change : plan_links({.record = {}, .queues = {}, .sites = sites, .passwords = {}})) {
        auto const left = is_kept_queue(change.replicated_queue) && !accepted.contains(k_only_copies_key)
                              ? only_copy_obstacles(pair, {.sites = sites, .links = {change}})
                              : std::vector<topology::Obstacle>{};
        removal.left.append_range(left);
        if (left.empty()) {
            removal.changes.push_back(std::move(change));
        }
    }
    removal.obstacles = only_copy_obstacles(pair, {.sites = sites, .links = removal.changes});
    return removal;
}

bool apply_removal(Pair& pair, std::vector<LinkChange> const& changes, HostsOf const& hosts_of)
{
    auto const locks = lock_changes(pair, {&pair.active(), &pair.standby()});
    bool is_clear = true;
    for (auto* const site : {&pair.active(), &pair.standby()}) {
        try {
            if (pair.is_member(*site) && !pair.record().extra_bcc_pattern.empty()) {
                ExtraBcc option(*site, hosts_of);
                for (auto const& vhost : pair.record().vhosts) {
                    option.set({vhost, {}, std::string(k_buffer_prefix)});
                }
            }
        } catch (base::Error const& error) {
            is_clear = false;
            pair.session().console.warn(fmt::format("{} keeps extra_bcc, which has no effect without the buffers: {}",
                                                    site->title(), error.what()));
        }
    }
    apply_links(pair, changes);
    if (auto const left = plan_removal(pair, {}).changes; !left.empty()) {
        throw base::Error(base::ExitCode::partial, left.front().title + " is still there",
                          "Run the same command again.");
    }
    for (auto* const site : {&pair.standby(), &pair.active()}) {
        if (pair.is_member(*site)) {
            for (auto const* const name : {k_report_parameter, k_sync_parameter, k_unbound_parameter,
                                           k_expiring_parameter, k_lost_access_parameter, k_site_name}) {
                site->clear_parameter(name);
            }
        }
    }
    return is_clear;
}

} // namespace rmqha::site
