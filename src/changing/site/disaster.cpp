#include "output/console.hpp"
#include "site/expiring.hpp"
#include "site/fence.hpp"
#include "site/receipts.hpp"
#include "site/stranded.hpp"
#include "site/switch_steps.hpp"
#include "topology/message_count.hpp"

#include <algorithm>

namespace rmqha::site {
namespace {

std::optional<std::uint64_t> count_copies(SiteFacts const& site)
{
    std::uint64_t sum = 0;
    for (auto const& entry : site.vhosts) {
        auto const copies = copies_in(entry.second);
        if (!copies) {
            return std::nullopt;
        }
        sum += *copies;
    }
    return sum;
}

Bounds bounds_of(Handover const& handover)
{
    pause(handover.pair.session(), topology::k_tick_time); // the last copies show only after a tick
    auto const facts = inspect_all(handover.to, handover.pair.record());
    Bounds bounds{.copies = count_copies(facts),
                  .last_seen = read_trim_report(handover.to, handover.pair.record().epoch),
                  .definitions = read_sync_report(handover.to, handover.pair.record().epoch),
                  .stranded = stranded_queues(handover.to, facts, handover.pair.record())};
    if (auto const links = get_links(handover.to, handover.pair.slot_of(handover.from))) {
        bounds.running_links = static_cast<std::size_t>(
            std::ranges::count_if(*links, [](auto const& link) { return link.second.is_running(); }));
    }
    return bounds;
}

/// A site that refuses the login is alive too.
void require_lost(Handover const& handover)
{
    auto const& failure = handover.pair.failure(handover.from);
    if (handover.options.force) {
        return;
    }
    if (handover.pair.is_member(handover.from)) {
        throw base::Error(
            base::ExitCode::no, handover.from.title() + " still answers",
            "Without --disaster, the switch loses nothing. To give the site up all the same, add --force.");
    }
    if (failure && (failure->code() == base::ExitCode::denied || failure->code() == base::ExitCode::config)) {
        throw base::Error(failure->code(), failure->what(),
                          "This does not show that the site is lost. To give it up all the same, add --force.");
    }
}

/// One definition that fails must not keep the clients out.
void declare_expired(Site& site)
{
    try {
        restore_expiring(site);
    } catch (base::Error const& error) {
        site.session().console.warn_incomplete(
            fmt::format("queues that have expired at {} may be missing: {}", site.title(), error.what()));
    }
}

/// A site that is given up may answer, and yet be unable to change anything.
Step attempted_fence(Handover const& handover)
{
    auto step = fence_step(handover.pair, handover.from);
    step.work = [handover, work = step.work](Outcome& outcome) {
        try {
            work(outcome);
        } catch (base::Error const& error) {
            handover.pair.session().console.warn(
                fmt::format("{} is not fenced: {}", handover.from.title(), error.what()));
        }
    };
    return step;
}

} // namespace

Switch plan_disaster_switch(Handover const& handover)
{
    auto& pair = handover.pair;
    auto const phase = pair.record().phase;
    bool const is_active = &pair.active() == &handover.to;
    bool const is_decided = is_active && is_after_disaster(phase);
    if (is_active && phase == Phase::steady && pair.is_member(handover.from)) {
        return {};
    }
    Switch result{.procedure = {.sites = {&handover.to}}};
    auto& steps = result.procedure.steps;
    if (!is_decided) {
        require_lost(handover);
        result.bounds = bounds_of(handover);
        result.procedure.question =
            fmt::format("give up {}, and make {} the active site", handover.from.title(), handover.to.title());
        auto step = decision_step(handover, Phase::promoting);
        step.work = [handover, decide = step.work](Outcome& outcome) {
            for (auto const& vhost : accessible_vhosts(handover.to, handover.pair.record().vhosts)) {
                start_receipts(handover.to, vhost);
            }
            decide(outcome);
        };
        steps.push_back(step);
    }
    bool const is_open = is_decided && phase == Phase::promoted;
    if (!is_open) {
        add_fence_hook(handover, steps);
    }
    if (pair.is_member(handover.from)) {
        steps.push_back(attempted_fence(handover));
    }
    if (!is_open) {
        steps.push_back({"deliver", "deliver the copies to their queues",
                         [handover, stranded = result.bounds.value_or(Bounds{}).stranded](Outcome& outcome) {
                             replace_stranded(handover.to, stranded);
                             declare_expired(handover.to);
                             close_trimmers(handover.to);
                             Drain drain(handover.to, handover.to, handover.options.accepted);
                             drain.start(routes_of_copies(inspect_all(handover.to, handover.pair.record())));
                             outcome.moved += drain.moved();
                             declare_expired(handover.to); // again, if the delivery took longer than they last
                         }});
        add_opening(handover, steps);
    }
    steps.push_back({"deliver-rest", "deliver the rest, until no copy is left", [handover](Outcome& outcome) {
                         deliver_all_copies(handover.pair, handover.options.accepted, outcome);
                     }});
    steps.push_back(
        phase_step(pair, Phase::promoted, fmt::format("record that {} has to rejoin", handover.from.title())));
    return result;
}

} // namespace rmqha::site
