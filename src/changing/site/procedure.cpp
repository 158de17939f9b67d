#include "site/procedure.hpp"

#include "output/console.hpp"
#include "policy/pattern.hpp"
#include "procedure/journal.hpp"
#include "site/lock.hpp"
#include "site/lost_access.hpp"

namespace rmqha::site {

Outcome run(Pair& pair, Procedure const& procedure)
{
    auto& session = pair.session();
    auto const locks = lock_changes(pair, procedure.sites);
    rmqha::procedure::Journal const journal(base::History(base::History::default_file()), procedure.target,
                                            "site-switch");
    Outcome outcome;
    std::size_t number = 0;
    for (auto const& step : procedure.steps) {
        session.console.note(fmt::format("step {} of {}: {}", ++number, procedure.steps.size(), step.text));
        try {
            if (pair.is_member(pair.active())) {
                require_same_decision(pair, pair.active());
            }
            journal.record(step.name, "", session.clock, [&] { step.work(outcome); });
        } catch (base::Error const& error) {
            throw base::Error(error.code(), error.what(),
                              base::advice("{}{}To continue, run the same command again.", error.hint(),
                                           error.hint().empty() ? "" : " "));
        }
    }
    return outcome;
}

Step phase_step(Pair& pair, Phase phase, std::string text)
{
    return {std::string(to_string(phase)), std::move(text), [&pair, phase](Outcome& /*outcome*/) {
                auto record = pair.record();
                if (std::exchange(record.phase, phase) != phase && phase == Phase::steady) {
                    record.settled = pair.session().clock.wall();
                }
                pair.write(record);
            }};
}

FenceScope fence_scope_of(Pair& pair, Site& site)
{
    auto scope = fence_scope(pair.record(), pair.slot_of(site), site.user());
    if (is_after_disaster(pair.record().phase)) {
        policy::Pattern const pattern(pair.record().vhost_pattern);
        for (auto const& vhost :
             site.api().get(management::path::k_vhosts, management::read_vhosts, site.title() + ": vhosts")) {
            if (pattern.matches(vhost.name)) {
                scope.vhosts.insert(vhost.name);
            }
        }
    }
    return scope;
}

void fence_site(Pair& pair, Site& site)
{
    auto const scope = fence_scope_of(pair, site);
    if (is_after_disaster(pair.record().phase)) {
        save_lost_permissions(pair, scope);
    }
    fence(site, scope);
}

Step fence_step(Pair& pair, Site& site)
{
    return {"fence", "fence the clients of " + site.title(), [&](Outcome& /*outcome*/) { fence_site(pair, site); }};
}

} // namespace rmqha::site
