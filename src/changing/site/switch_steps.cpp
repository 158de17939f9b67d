#include "site/switch_steps.hpp"

#include "base/last_line.hpp"
#include "base/process.hpp"
#include "output/console.hpp"
#include "site/fence.hpp"
#include "site/plan.hpp"

namespace rmqha::site {
namespace {

void run_hook(Handover const& handover, std::string_view option, std::string const& line)
{
    auto& session = handover.pair.session();
    base::Command const command{
        .argv = {"/bin/sh", "-c", line},
        .environment = {"RMQHA_FROM_SITE=" + handover.from.name(), "RMQHA_TO_SITE=" + handover.to.name(),
                        fmt::format("RMQHA_SWITCH_KIND={}",
                                    is_after_disaster(handover.pair.record().phase) ? "disaster" : "planned")}};
    auto const deadline =
        std::min(session.deadline(base::milliseconds::max()), session.clock.now() + handover.options.hook_timeout);
    auto const finished = base::run(command, deadline, session.stop);
    session.console.detail(finished.output);
    if (finished.status != 0) {
        auto const reason = base::last_line(finished.errors);
        base::fail(base::ExitCode::partial, "{} exited with status {}{}{}", option, finished.status,
                   reason.empty() ? "" : ": ", reason);
    }
}

} // namespace

Step decision_step(Handover const& handover, Phase phase)
{
    return {"decide", fmt::format("record that {} takes over", handover.to.title()),
            [handover, phase](Outcome& /*outcome*/) {
                auto& pair = handover.pair;
                auto record = pair.record();
                auto& active = pair.active();
                if ((std::exchange(record.is_open, false) || record.phase == Phase::steady) &&
                    (phase == Phase::switching || &active == &handover.to)) {
                    set_permissions(record, permissions_in(setup::get_setup(active.api()).setup,
                                                           fence_scope(record, record.active, active.user())));
                }
                record.active = pair.slot_of(handover.to);
                record.phase = phase;
                record.decided = pair.session().clock.wall();
                record.needs_hook = !handover.options.hook.empty();
                ++record.epoch;
                pair.write(record);
            }};
}

void add_fence_hook(Handover const& handover, std::vector<Step>& steps)
{
    if (!handover.options.fence_hook.empty()) {
        steps.push_back({"fence-hook", "run --fence-hook", [handover](Outcome& /*outcome*/) {
                             run_hook(handover, "--fence-hook", handover.options.fence_hook);
                         }});
    }
}

void add_opening(Handover const& handover, std::vector<Step>& steps)
{
    steps.push_back({"unfence", "admit the clients at " + handover.to.title(), [handover](Outcome& outcome) {
                         auto record = handover.pair.record();
                         if (std::exchange(record.is_open, true)) {
                             return;
                         }
                         for (auto const& user :
                              unfence(handover.to, fence_scope(record, record.active, handover.to.user()), record)) {
                             outcome.missing_users.push_back(user);
                             handover.pair.session().console.warn(
                                 fmt::format("user \"{}\" does not exist at {}, so its clients cannot connect", user,
                                             handover.to.title()));
                         }
                         handover.pair.write(record);
                     }});
    if (!handover.options.hook.empty()) {
        steps.push_back({"hook", "run --hook", [handover](Outcome& /*outcome*/) {
                             run_hook(handover, "--hook", handover.options.hook);
                             auto record = handover.pair.record();
                             record.needs_hook = false;
                             handover.pair.write(record);
                         }});
    }
}

void deliver_all_copies(Pair& pair, std::set<std::string> const& accepted, Outcome& outcome)
{
    Drain drain(pair.active(), pair.active(), accepted);
    drain.finish(routes_of_copies(inspect_all(pair.active(), pair.record())));
    outcome.moved += drain.moved();
}

std::vector<Place> buffers_of(Site& site, SiteFacts const& facts, SiteFacts const& downstream)
{
    std::vector<Place> buffers;
    for (auto const& [name, vhost] : facts.vhosts) {
        for (auto const& queue : vhost.model->topology().queues) {
            if (queue.name.starts_with(k_buffer_prefix) && queue.name.ends_with(" -> " + downstream.cluster_name)) {
                buffers.push_back({&site, name, queue.name});
            }
        }
    }
    return buffers;
}

void require_no_clients(Pair& pair, Site& site)
{
    auto const clients = get_clients(site, fence_scope_of(pair, site)).with_access;
    if (!clients.empty()) {
        throw base::Error(
            base::ExitCode::partial,
            fmt::format("{} still has clients: {}", site.title(), first_and_more({clients.begin(), clients.end()})),
            "Permissions do not fence them. Stop them, or point them at the other site.");
    }
}

Switch plan_switch(Pair& pair, SwitchOptions const& options)
{
    auto const& record = pair.record();
    bool const is_decided = pair.active().name() == options.target;
    Handover const handover{pair, is_decided ? pair.standby() : pair.active(),
                            is_decided ? pair.active() : pair.standby(), options};
    pair.require_member(handover.to);
    if (is_decided && record.needs_hook && options.hook.empty()) {
        throw base::Error(base::ExitCode::usage, "the switch was started with --hook, which has not succeeded yet",
                          "Give it again. If the clients have been moved, give --hook true.");
    }
    auto result = options.disaster || (is_decided && is_after_disaster(record.phase)) ? plan_disaster_switch(handover)
                                                                                      : plan_planned_switch(handover);
    result.procedure.target = options.target;
    return result;
}

} // namespace rmqha::site
