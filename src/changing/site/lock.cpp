#include "site/lock.hpp"

#include "site/fence.hpp"
#include "site/pair.hpp"

namespace rmqha::site {
namespace {

/// `site run` takes the lock for each change that it carries over, so other commands wait for it.
std::unique_ptr<session::Lock> take_change_lock(Site& site, std::string const& vhost)
{
    auto const& clock = site.session().clock;
    for (auto const end = clock.now() + std::chrono::minutes(2);; pause(site.session(), {})) {
        try {
            return lock_site(site, {.name = k_change_lock, .vhost = vhost});
        } catch (session::LockTaken const& taken) {
            if (site.command() == k_run_command || !std::string_view(taken.what()).contains(k_run_command) ||
                clock.now() > end) {
                throw;
            }
        }
    }
}

/// Whether they differ only in what `site run` keeps up to date.
bool has_same_decisions(Record record, Record const& other)
{
    record.revision = other.revision;
    record.vhosts = other.vhosts;
    record.permissions = other.permissions;
    record.other_users = other.other_users;
    return record_json({record}) == record_json({other});
}

} // namespace

std::unique_ptr<session::Lock> lock_site(Site& site, session::LockOptions options)
{
    options.command = site.command();
    options.subject = site.title();
    auto lock = std::make_unique<session::Lock>(site.session(), std::move(options));
    if (auto const& refusal = lock->refusal()) {
        throw base::Error(*refusal);
    }
    return lock;
}

std::vector<std::unique_ptr<session::Lock>> lock_changes(Pair& pair, std::vector<Site*> const& sites)
{
    std::vector<std::unique_ptr<session::Lock>> locks;
    for (auto* const site : sites) {
        auto const vhosts =
            pair.is_member(*site) ? accessible_vhosts(*site, pair.record().vhosts) : std::set<std::string>{};
        if (vhosts.empty()) {
            continue;
        }
        locks.push_back(take_change_lock(*site, *vhosts.begin()));
        auto const stored = read_record(*site);
        if (stored && is_newer(stored->record, pair.record()) && has_same_decisions(stored->record, pair.record())) {
            pair.adopt(*site, *stored);
        } else if (!stored || is_newer(stored->record, pair.record())) {
            throw base::Error(base::ExitCode::unavailable,
                              site->title() + ": another rmqha site command has just changed it",
                              "Run the same command again.");
        }
    }
    return locks;
}

void require_same_decision(Pair& pair, Site& member)
{
    auto const stored = read_record(member);
    if (!stored || is_newer(stored->record, pair.record())) {
        throw base::Error(base::ExitCode::unavailable, "another rmqha site command has changed the sites");
    }
}

} // namespace rmqha::site
