#include "site/lock.hpp"

#include "site/fence.hpp"
#include "site/pair.hpp"

namespace rmqha::site {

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
        locks.push_back(lock_site(*site, {.name = k_change_lock, .vhost = *vhosts.begin()}));
        if (auto const stored = read_record(*site); !stored || is_newer(stored->record, pair.record())) {
            throw base::Error(base::ExitCode::unavailable,
                              site->title() + ": another rmqha site command has just changed it",
                              "Run the same command again.");
        }
    }
    return locks;
}

} // namespace rmqha::site
