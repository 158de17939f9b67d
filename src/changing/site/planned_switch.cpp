#include "base/units.hpp"
#include "output/console.hpp"
#include "site/cautions.hpp"
#include "site/fence.hpp"
#include "site/plan.hpp"
#include "site/switch_steps.hpp"
#include "topology/counter.hpp"
#include "transfer/scan.hpp"

#include <algorithm>

namespace rmqha::site {
namespace {

/// For the question; empty if there are none.
std::string delayed_messages_left(Site& site, Record const& record)
{
    auto all = topology::Counter(site.session())
                   .count_delayed(std::nullopt)
                   .value_or(std::vector<topology::DelayedMessages>{});
    std::erase_if(all, [&](auto const& one) { return !record.vhosts.contains(one.vhost); });
    auto const total = topology::total_of(all);
    return total.is_zero() ? "" : fmt::format(", and leave {} behind", topology::delayed_text(total));
}

[[noreturn]] void refuse(std::string const& reason, std::string const& hint)
{
    throw base::Error(base::ExitCode::no, reason, hint);
}

void require_no_alarm(Site& site)
{
    if (!site.api().get(management::path::k_alarms, management::read_alarms, site.title()).empty()) {
        refuse(site.title() + " has a memory or disk alarm", "It would block publishers. See `rmqha monitor status`.");
    }
}

std::vector<QueueCoverage> queues_to_move(SiteFacts const& from, SiteFacts const& to, Record const& record)
{
    auto queues = coverage_of(from, record);
    for (auto& queue : queues) {
        queue.movable = queue.movable && (queue.is_durable || takes_non_durable_queues(to));
    }
    return queues;
}

/// The switch waits for messages that are due soon.
void require_due(Handover const& handover, QueueCoverage const& queue, std::uint64_t withheld)
{
    constexpr auto k_soon = std::chrono::minutes(1);
    auto const soon =
        std::chrono::floor<base::milliseconds>(handover.from.session().clock.wall() + k_soon).time_since_epoch();
    if (!handover.options.accepted.contains(transfer::Scan::k_unreadable_key) &&
        get_statistics(handover.from, queue.vhost)[queue.name].last_due > static_cast<std::uint64_t>(soon.count())) {
        refuse(fmt::format("{} has {}, and not all are due within a minute", queue_title(queue.vhost, queue.name),
                           base::counted(withheld, "scheduled or delayed message")),
               fmt::format("They cannot be moved before they are due. To leave them at {}, add --accept {}.",
                           handover.from.title(), transfer::Scan::k_unreadable_key));
    }
}

/// Returns how many messages are to be moved.
std::uint64_t check_queues(Handover const& handover, Plan const& plan)
{
    for (auto const* const site : {&plan.active, &plan.standby}) {
        for (auto const& [name, vhost] : site->vhosts) {
            for (auto const& queue : vhost.model->topology().queues) {
                if (outlives_clients(queue) && queue.type != "stream" && !vhost.readings.contains(queue.name)) {
                    refuse(fmt::format("site \"{}\": {} is not running", site->name, queue_title(name, queue.name)),
                           "See `rmqha monitor status`.");
                }
            }
        }
    }
    std::uint64_t messages = 0;
    for (auto const& queue : queues_to_move(plan.active, plan.standby, plan.record)) {
        auto const& readings = plan.active.vhosts.at(queue.vhost).readings;
        auto const total = total_of(readings, queue.name);
        std::string const key(to_string(queue.gap));
        if (queue.movable) {
            messages += total.value_or(0);
            if (auto const withheld = total ? readings.at(queue.name).withheld() : 0; withheld > 0) {
                require_due(handover, queue, withheld);
            }
        } else if ((total != 0U || queue.gap == Gap::stream) && !handover.options.accepted.contains(key)) {
            refuse(
                fmt::format("the messages of {} cannot be moved: {}", queue_title(queue.vhost, queue.name), queue.note),
                fmt::format("To switch without the messages of such queues, add --accept {}.", key));
        }
    }
    return messages;
}

/// Everything that can be known before the clients are cut off. Fills in the question, and the harms.
void check_readiness(Handover const& handover, Procedure& procedure)
{
    auto& pair = handover.pair;
    auto const& record = pair.record();
    auto const& accepted = handover.options.accepted;
    auto const plan = plan_of(record, inspect_all(handover.from, record), inspect_all(handover.to, record));
    if (!plan.drift.empty()) {
        refuse("the sites have drifted apart: " + first_and_more(plan.drift),
               fmt::format("Run `{}` first.", pair.command("setup")));
    }
    if (!plan.foreign_links.empty() && !accepted.contains(k_foreign_links_key)) {
        refuse("shovels and federation links are not moved: " + first_and_more(plan.foreign_links),
               fmt::format("Move them in the hooks, and add --accept {}.", k_foreign_links_key));
    }
    auto const scope = fence_scope(record, record.active, plan.active.user);
    auto const clients = get_clients(handover.from, scope).unfenceable;
    if (!clients.empty() && !accepted.contains(k_unfenced_key)) {
        refuse(
            fmt::format("{} has clients that cannot be fenced: {}", handover.from.title(),
                        first_and_more({clients.begin(), clients.end()})),
            fmt::format(
                "They use rmqha's own login, or get their permissions from LDAP or a token. Give them users of their "
                "own, or stop them with --fence-hook and add --accept {}.",
                k_unfenced_key));
    }
    require_no_alarm(handover.to);
    for (auto const& kept : kept_by_plugins(plan)) {
        pair.session().console.warn(fmt::format("{} stay at {}", kept, handover.from.title()));
    }
    procedure.question = fmt::format("disconnect the clients of {}, and move about {} to {}{}", handover.from.title(),
                                     base::counted(check_queues(handover, plan), "message"), handover.to.title(),
                                     delayed_messages_left(handover.from, record));
    procedure.harms = harms_of_fence(handover.from, scope);
}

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
        refuse(handover.to.title() + " has not rejoined since the disaster",
               fmt::format("Run `{}` first.", pair.command("rejoin")));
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
