#include "site/definitions.hpp"
#include "site/fence.hpp"
#include "site/switch_gate.hpp"
#include "site/switch_steps.hpp"

#include <algorithm>

namespace rmqha::site {
namespace {

/// Also declares what clients have declared since the last setup.
std::vector<Route> prepare_routes(Handover const& handover)
{
    auto const& record = handover.pair.record();
    auto const from = inspect_all(handover.from, record);
    auto const to = inspect_all(handover.to, record);
    if (record.phase == Phase::switching) {
        apply_definitions(handover.to, to, plan_definitions({from, to, record}));
    }
    return routes_between(queues_to_move(from, to, record));
}

/// The originals have been moved, so their copies are of no more use.
void discard_copies(Handover const& handover)
{
    auto const from = inspect_all(handover.from, handover.pair.record());
    auto const to = inspect_all(handover.to, handover.pair.record());
    auto places = buffers_of(handover.from, from, to);
    for (auto const& route : routes_of_copies(to)) {
        if (!from.vhosts.contains(route.vhost) || !from.vhosts.at(route.vhost).is_anchored) {
            throw base::Error(
                base::ExitCode::partial,
                fmt::format("{} may have lost its messages in vhost \"{}\"", handover.from.title(), route.vhost),
                "To deliver their copies, add --disaster --force.");
        }
        places.push_back({&handover.to, route.vhost, route.from});
    }
    close_trimmers(handover.to);
    await_empty(places, Emptying::purge);
}

} // namespace

Switch plan_planned_switch(Handover const& handover)
{
    auto& pair = handover.pair;
    auto const phase = pair.record().phase;
    bool const is_decided = &pair.active() == &handover.to;
    if (auto const& failure = pair.failure(handover.from)) {
        throw base::Error(failure->code(), failure->what(),
                          "A planned switch needs both sites. If that one is lost, add --disaster.");
    }
    pair.require_member(handover.from);
    if (is_after_disaster(phase)) {
        throw base::Error(base::ExitCode::no, handover.to.title() + " has not rejoined since the disaster",
                          base::advice("Run `{}` first.", pair.command("rmqha site rejoin")));
    }
    Procedure procedure{.sites = {&handover.to, &handover.from}};
    auto& steps = procedure.steps;
    auto const last =
        phase_step(pair, Phase::steady, fmt::format("record that {} is the standby", handover.from.title()));
    if (is_decided && phase == Phase::steady) {
        if (pair.has_stale_record()) {
            steps.push_back(last);
        }
        return {procedure};
    }
    if (!is_decided) {
        if (phase == Phase::steady) {
            check_readiness(handover, procedure);
        } else {
            procedure.question =
                fmt::format("undo the unfinished switch, and move everything back to {}", handover.to.title());
        }
        steps.push_back(decision_step(handover, Phase::switching));
    } else if (pair.has_stale_record()) {
        steps.push_back(phase_step(pair, phase, "record the switch at both sites"));
    }
    auto const move_step = [&](std::string name, std::string text, void (Drain::*how)(std::vector<Route> const&)) {
        steps.push_back({std::move(name), std::move(text), [handover, how](Outcome& outcome) {
                             Drain drain(handover.from, handover.to, handover.options.accepted);
                             drain.keep_intact();
                             (drain.*how)(prepare_routes(handover));
                             outcome.moved += drain.moved();
                         }});
    };
    bool const is_open = is_decided && phase == Phase::opening;
    if (!is_open) {
        add_fence_hook(handover, steps);
    }
    steps.push_back(fence_step(pair, handover.from));
    if (!is_open) {
        move_step("move", "move the messages to " + handover.to.title(), &Drain::start);
        steps.push_back(
            phase_step(pair, Phase::opening, fmt::format("record that {} may have clients", handover.to.title())));
    }
    add_opening(handover, steps);
    steps.push_back({"check-fence", fmt::format("check that {} has no clients", handover.from.title()),
                     [handover](Outcome& /*outcome*/) { require_no_clients(handover.pair, handover.from); }});
    move_step("move-rest", fmt::format("move the rest, until the queues of {} are empty", handover.from.title()),
              &Drain::finish);
    steps.push_back({"discard", "discard the old copies at " + handover.to.title(),
                     [handover](Outcome& /*outcome*/) { discard_copies(handover); }});
    steps.push_back(last);
    return {procedure};
}

} // namespace rmqha::site
