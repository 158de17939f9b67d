#include "site/rejoin.hpp"

#include "output/console.hpp"
#include "setup/pruning.hpp"
#include "site/fence.hpp"
#include "site/lost_access.hpp"
#include "site/plan.hpp"
#include "site/receipts.hpp"
#include "site/switch_steps.hpp"
#include "topology/counter.hpp"
#include "transfer/scan.hpp"

#include <ranges>

namespace rmqha::site {
namespace {

std::string set_aside_queue(std::string const& queue)
{
    constexpr std::size_t k_longest_name = 255 - k_set_aside_suffix.size();
    return queue.substr(0, k_longest_name) + std::string(k_set_aside_suffix);
}

/// From each undelivered queue of the site to the application's queue that it is for.
std::vector<Route> undelivered_routes(SiteFacts const& site)
{
    std::vector<Route> routes;
    for (auto const& [name, vhost] : site.vhosts) {
        std::map<std::string, std::string> originals;
        for (auto const& queue : vhost.model->topology().queues) {
            originals[undelivered_queue(queue.name)] = queue.name;
        }
        for (auto const& queue : vhost.model->topology().queues) {
            if (queue.name.starts_with(k_undelivered_prefix)) {
                routes.push_back({name, queue.name,
                                  originals.contains(queue.name) ? originals.at(queue.name)
                                                                 : queue.name.substr(k_undelivered_prefix.size())});
            }
        }
    }
    return routes;
}

void delete_emptied(Site& site, std::vector<Route> const& routes)
{
    for (auto const& route : routes) {
        if (topology::Counter(site.session())
                .count(route.vhost, route.from, {.wait = topology::CountOptions::Wait::if_behind, .probes = true})
                .total.is_zero()) {
            site.try_delete_queue(route.vhost, route.from);
        }
    }
}

/// Nothing else would ever show the messages of a vhost that the standby never got.
void require_access(Site& lost, SiteFacts const& facts, Record const& record)
{
    for (auto const& vhost : matching_vhosts(facts.state.setup, record)) {
        if (!facts.vhosts.contains(vhost) &&
            std::ranges::any_of(get_readings(lost, vhost), [](auto const& one) { return one.second.total > 0; })) {
            throw base::Error(
                base::ExitCode::denied,
                fmt::format(
                    R"({}: vhost "{}" holds messages that have no copy, and user "{}" does not have all permissions in it)",
                    lost.title(), vhost, facts.user),
                base::advice("Run `{}` there.", grant_command(all_permissions(vhost, facts.user))));
        }
    }
}

/// A switch by 0.6.0 has left no receipts, nor marked the record as open. After it, any message of a queue with a link
/// may have been delivered.
void empty_queues(Pair& pair, std::set<std::string> const& accepted, Outcome& outcome)
{
    auto& lost = pair.standby();
    auto const facts = inspect_all(lost, pair.record());

    auto record = pair.record();
    std::set<std::string> without_receipts;
    for (auto const& vhost : accessible_vhosts(pair.active(), record.vhosts)) {
        if (!record.is_open && !has_receipts(pair.active(), vhost)) {
            without_receipts.insert(vhost);
        }
    }
    record.vhosts.insert_range(facts.vhosts | std::views::keys);
    std::vector<Route> unsorted;
    std::vector<Route> delivered;
    for (auto const& queue : coverage_of(facts, record)) {
        std::string const key(to_string(queue.gap));
        if (queue.is_lasting && !accepted.contains(key) &&
            strands_messages(queue, total_of(facts.vhosts.at(queue.vhost).readings, queue.name))) {
            pair.session().console.warn_incomplete(fmt::format(
                "{} never had the messages of {}, and they stay at {}: {}. To allow that, add --accept {}",
                pair.active().title(), queue_title(queue.vhost, queue.name), lost.title(), queue.note, key));
        }
        if (!queue.movable) {
            continue;
        }
        if (without_receipts.contains(queue.vhost) && has_inlet(*facts.vhosts.at(queue.vhost).model, queue.name)) {
            delivered.push_back({queue.vhost, queue.name, set_aside_queue(queue.name), true});
        } else {
            unsorted.push_back({queue.vhost, queue.name, undelivered_queue(queue.name), true});
        }
    }
    Drain(lost, lost, accepted).finish(unsorted);
    if (!delivered.empty()) {
        Drain drain(lost, lost, accepted);
        drain.finish(delivered);
        outcome.set_aside += drain.moved();
    }
}

void set_delivered_aside(Pair& pair, std::set<std::string> const& accepted, Outcome& outcome)
{
    auto& lost = pair.standby();
    auto const routes = undelivered_routes(inspect_all(lost, pair.record()));
    Drain drain(lost, lost, accepted);
    for (auto const& vhost : accessible_vhosts(pair.active(), pair.record().vhosts)) {
        if (!has_receipts(pair.active(), vhost)) {
            continue;
        }
        auto receipts = read_receipts(pair.active(), vhost);
        for (auto const& route : routes) {
            auto const has_receipt = [&](transfer::MessageView const& message) {
                auto const& delivery = message.delivery();
                auto const* const death = message.death(); // it may have left a delay queue whose copy was delivered
                return receipts.remove(receipt_of(route.to, delivery.routing_key, delivery)) ||
                       (death != nullptr && death->reason == "expired" &&
                        receipts.remove(receipt_of(death->queue, death->routing_keys.front(), delivery)));
            };
            if (route.vhost == vhost && receipts.size() > 0 && lost.ready_in(vhost, route.from) > 0) {
                drain.move({vhost, route.from, set_aside_queue(route.to), true, transfer::Selection::by(has_receipt)});
            }
        }
        delete_receipts(pair.active(), vhost);
    }
    outcome.set_aside += drain.moved();
    delete_emptied(lost, routes);
}

/// Declares these queues as the other site has them, with their bindings; in a vhost that is missing, everything. It
/// grants no access: the other site may have users that were deleted since.
void declare_targets(Pair& pair, SiteFacts const& from, std::vector<Route> const& routes)
{
    auto const to = inspect_all(pair.active(), pair.record());
    auto const existing = setup::vhosts_of(to.state.setup);
    Record scope;
    std::set<setup::Identity> queues;
    for (auto const& route : routes) {
        if (find_queue(to, route.vhost, route.to) == nullptr) {
            scope.vhosts.insert(route.vhost);
            queues.insert({.kind = setup::Kind::queue, .vhost = route.vhost, .names = {route.to}});
        }
    }
    if (queues.empty()) {
        return;
    }
    auto plan = plan_definitions({from, to, scope});
    auto needed = queues;
    for (auto const& change : plan.compared.plan.changes) {
        if (auto const& id = subject(change);
            id.kind == setup::Kind::binding && queues.contains(setup::needs_of(id).back())) {
            needed.insert({id, setup::needs_of(id).front()});
        }
    }
    leave_out(plan, to,
              {[&](setup::Change const& change) {
                   auto const& id = subject(change);
                   return existing.contains(id.vhost) && !needed.contains(id) && id.kind != setup::Kind::permission;
               },
               [&](policy::Change const& change) { return existing.contains(policy::subject(change).vhost); }});
    plan.compared.plan.obstacles.clear(); // objects that differ are as the active site wants them
    apply_definitions(pair.active(), to, plan);
    for (auto const& vhost : scope.vhosts) {
        if (!existing.contains(vhost)) {
            pair.session().console.warn_incomplete(
                fmt::format(R"(vhost "{}" is new at {}, and no application has permissions in it yet)", vhost,
                            pair.active().title()));
        }
    }
}

void deliver_undelivered(Pair& pair, std::set<std::string> const& accepted, Outcome& outcome)
{
    for (auto* const site : {&pair.standby(), &pair.active()}) {
        auto const facts = inspect_all(*site, pair.record());
        auto routes = undelivered_routes(facts);
        if (routes.empty()) {
            continue;
        }
        declare_targets(pair, facts, routes);
        for (auto& route : routes) { // neither site has its definition
            route.declares_target = !pair.active().queue_state(route.vhost, route.to);
        }
        Drain drain(*site, pair.active(), accepted);
        drain.finish(routes);
        outcome.moved += drain.moved();
        delete_emptied(*site, routes);
    }
}

} // namespace

Procedure plan_rejoin(Pair& pair, RejoinOptions const& options)
{
    auto const phase = pair.record().phase;
    auto const& accepted = options.accepted;
    auto& active = pair.active();
    auto& lost = pair.standby();
    pair.require_member(active);
    pair.require_member(lost);
    if (phase != Phase::steady && phase != Phase::promoted) {
        throw base::Error(base::ExitCode::no, fmt::format("the switch to {} is not finished", active.title()),
                          base::advice("Run `{}`.", pair.command("rmqha site switch --resume")));
    }
    Procedure procedure{.target = active.name(), .sites = {&active, &lost}, .is_rejoin = true};
    auto& steps = procedure.steps;
    if (phase == Phase::promoted) {
        require_access(lost, inspect_all(lost, pair.record()), pair.record());
        procedure.question = fmt::format("fence {}, set its messages aside, and make it the standby", lost.title());
        procedure.harms = harms_of_fence(lost, fence_scope_of(pair, lost));
        steps = {fence_step(pair, lost),
                 {"set-aside", "take its messages out of their queues",
                  [&, accepted](Outcome& outcome) {
                      require_no_clients(pair, lost);
                      empty_queues(pair, accepted, outcome);
                  }},
                 {"flush", "wait until its buffers have crossed the links",
                  [&, leaves = accepted.contains(transfer::Scan::k_unreadable_key)](Outcome& /*outcome*/) {
                      await_empty(
                          buffers_of(lost, inspect_all(lost, pair.record()), inspect_all(active, pair.record())),
                          leaves ? Emptying::wait_but_for_withheld : Emptying::wait);
                  }},
                 {"deliver-late", "deliver these late messages at " + active.title(),
                  [&pair, accepted](Outcome& outcome) { deliver_all_copies(pair, accepted, outcome); }},
                 {"sort",
                  fmt::format("move those that {} has delivered to queues named QUEUE{}", active.title(),
                              k_set_aside_suffix),
                  [&pair, accepted](Outcome& outcome) { set_delivered_aside(pair, accepted, outcome); }},
                 {"compare-access", "compare the users and permissions that it had", [&](Outcome& /*outcome*/) {
                      for (auto const& one : lost_access(pair)) {
                          pair.session().console.warn_incomplete(one);
                      }
                  }}};
    }
    if (phase == Phase::promoted || pair.has_stale_record()) {
        steps.push_back(phase_step(pair, Phase::steady, fmt::format("record that {} is the standby", lost.title())));
    }
    if (options.delivers && (phase == Phase::promoted || count_undelivered(pair) > 0)) {
        steps.push_back({"deliver-rest", fmt::format("deliver the messages that {} never had", active.title()),
                         [&pair, accepted](Outcome& outcome) { deliver_undelivered(pair, accepted, outcome); }});
    }
    return procedure;
}

std::uint64_t count_undelivered(Pair& pair)
{
    std::uint64_t messages = 0;
    for (auto* const site : {&pair.standby(), &pair.active()}) {
        auto const facts = inspect_all(*site, pair.record());
        for (auto const& route : undelivered_routes(facts)) {
            if (!facts.vhosts.at(route.vhost).readings.contains(route.from)) {
                base::fail(base::ExitCode::partial, "{}: {} does not report its length", site->title(),
                           queue_title(route.vhost, route.from));
            }
            messages += site->ready_in(route.vhost, route.from);
        }
    }
    return messages;
}

} // namespace rmqha::site
