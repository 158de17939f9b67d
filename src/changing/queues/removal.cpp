#include "queues/removal.hpp"

#include "base/units.hpp"
#include "health/snapshots.hpp"
#include "health/unreached.hpp"
#include "topology/collect.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::queues {
namespace {

/// Why the broker did not find a queue: see why_not_found(). Asks who runs now, as a node may have gone while
/// the question stood, or others were dealt with.
std::string why_not_found_now(session::Management& api, management::Queue const& queue)
{
    constexpr base::milliseconds k_timeout = std::chrono::seconds(5);
    auto const answer = management::read_nodes(api.get(management::path::k_nodes, k_timeout));
    auto const* const nodes = management::value_of(answer);
    if (nodes == nullptr) {
        return why_not_found({}, {}); // it cannot be known
    }
    std::set<std::string> running;
    for (auto const& node : *nodes) {
        if (node.running) {
            running.insert(node.name);
        }
    }
    return why_not_found(queue, running);
}

/// Those of many queues that one list counts exactly. The others, and a few, are asked one by one.
topology::Counter::Counts count_listed(topology::Counter& counter, std::vector<Listed> const& chosen,
                                       topology::CountOptions const& options)
{
    constexpr std::size_t k_few = 3;
    std::set<std::string> names;
    for (auto const& one : chosen) {
        if (one.queue.type != "stream" && !one.has("QUEUE-DOWN")) {
            names.insert(one.queue.name);
        }
    }
    if (names.size() <= k_few) {
        return {};
    }
    auto counts = counter
                      .count_all(chosen.front().queue.vhost, options,
                                 [&](std::string const& name) { return names.contains(name); })
                      .value_or(topology::Counter::Counts{});
    std::erase_if(counts, [&](auto const& one) { return !(one.second.*options.needed).exact; });
    return counts;
}

} // namespace

View read_removable(session::Session& session, Choice const& choice)
{
    auto snapshot = health::take_snapshot(session, {.default_deadline = k_remove_time,
                                                    .extends = true,
                                                    .traffic = false,
                                                    .only_queue = only_queue(session, choice),
                                                    .only_vhost = session.settings().vhost});
    fail_unless_reached(snapshot);
    bool const nodes_known =
        std::ranges::any_of(snapshot.nodes, [](health::Node const& node) { return node.view.has_value(); });
    if (!snapshot.queues && !nodes_known) {
        session::Management api(session, k_remove_time);
        snapshot.queues.emplace();
        for (auto& queue : api.get(management::path::k_queue_counts, management::read_queues, "queues")) {
            snapshot.queues->push_back({std::move(queue)});
        }
    }
    return view_of(std::move(snapshot), health::rules_of(session.settings()));
}

std::vector<Doomed> count_doomed(session::Session& session, std::vector<Listed> const& chosen, Removal const& removal,
                                 bool for_question)
{
    using Wait = topology::CountOptions::Wait;
    constexpr auto k_timeout = std::chrono::seconds(5); // queues have to be deleted on a cluster in trouble, too
    topology::Counter counter(session, k_timeout);
    topology::CountOptions options{
        .needed = removal.doomed(), .since = session.clock.now(), .probes = !for_question, .sees_withheld = true};
    options.wait = Wait::if_behind;
    auto const listed = count_listed(counter, chosen, options);
    std::vector<Doomed> all;
    for (auto const& one : chosen) {
        management::Queue const& queue = one.queue;
        auto& doomed = all.emplace_back(Doomed{.queue = queue, .is_down = one.has("QUEUE-DOWN")});
        if (doomed.is_down) {
            continue;
        }
        options.wait = !for_question ? Wait::no : queue.type == "stream" ? Wait::for_exact : Wait::if_behind;
        auto const found = listed.find(queue.name);
        auto count = found != listed.end() ? found->second : counter.count(queue.vhost, queue.name, options);
        if (removal.purge && count.is_behind && count.purged.number == 0U) { // whether it changes anything
            options.wait = Wait::if_behind;
            count = counter.count(queue.vhost, queue.name, options);
        }
        doomed.messages = count.*removal.doomed();
        if (!doomed.messages.exact) {
            doomed.messages.number =
                std::max(doomed.messages.number, removal.purge ? queue.messages_ready : queue.messages);
        }
        doomed.queue.consumers = count.consumers && queue.type != "stream" ? count.consumers : queue.consumers;
        doomed.queue.messages_unacknowledged =
            count.unacknowledged ? count.unacknowledged : queue.messages_unacknowledged;
    }
    return all;
}

std::string removal_obstacle(management::Queue const& queue, Removal const& removal)
{
    if (removal.if_empty && queue.messages_unacknowledged > 0U) { // which the broker's own check overlooks
        return "it has " + base::counted(*queue.messages_unacknowledged, "unacknowledged message");
    }
    return management::has_address(queue.name)
               ? ""
               : fmt::format("the management API cannot address this name; run rabbitmqctl {}_queue on a node",
                             removal.verb());
}

std::string unmet_condition(Doomed const& doomed, Removal const& removal, bool saves)
{
    auto const& queue = doomed.queue;
    if (!removal.if_empty && !removal.if_unused) {
        return "";
    }
    if (queue.type != "classic" && (queue.type != "quorum" || saves)) {
        return fmt::format("--if-{} cannot be checked for a {}", removal.if_empty ? "empty" : "unused",
                           queue.type == "stream" ? "stream" : queue.type + " queue" + (saves ? " with --save" : ""));
    }
    if (removal.if_empty && doomed.messages.exact && !doomed.messages.is_zero()) {
        return queue.messages_unacknowledged > 0U
                   ? removal_obstacle(queue, removal)
                   : fmt::format("it is not empty ({})", base::counted(doomed.messages.lower_bound(), "message"));
    }
    return removal.if_unused && doomed.messages.exact && queue.consumers > 0U
               ? fmt::format("it is in use ({})", base::counted(*queue.consumers, "consumer"))
               : "";
}

RemovalOutcome remove_queue(session::Management& api, Doomed const& doomed, Removal const& removal, session::Amqp* amqp)
{
    auto const& queue = doomed.queue;
    if (auto const why = removal_obstacle(queue, removal); !why.empty()) {
        return {.doomed = doomed, .problem = why, .is_unmet = management::has_address(queue.name)};
    }
    try {
        if (amqp != nullptr && !removal.purge && queue.type != "classic" && !doomed.is_down &&
            amqp->try_delete_queue(queue.name)) {
            return {.doomed = doomed, .problem = {}};
        }
    } catch (base::Error const& error) {
        return {.doomed = doomed, .problem = error.what(), .code = error.code(), .unknown = true};
    }
    auto path = path_of(queue);
    if (removal.purge) {
        path += "/contents";
    } else if (queue.type == "classic" && (removal.if_empty || removal.if_unused)) { // others refuse conditions
        path +=
            fmt::format("?{}{}{}", removal.if_empty ? "if-empty=true" : "",
                        removal.if_empty && removal.if_unused ? "&" : "", removal.if_unused ? "if-unused=true" : "");
    }
    auto const written = api.write({.method = "DELETE", .path = path});
    auto const answer = management::read_written(written);
    auto const* const problem = management::problem_of(answer);
    if (problem == nullptr) {
        return {.doomed = doomed, .problem = {}};
    }
    using Kind = management::Problem::Kind;
    auto const code = doomed.is_down ? base::ExitCode::unavailable : base::ExitCode::data;
    if (problem->kind == Kind::not_supported) { // 404
        auto hidden = why_not_found_now(api, queue);
        if (hidden.empty() && topology::get_queue(api, queue.vhost, queue.name)) {
            hidden = "the broker did not find it, although it still exists";
        }
        return {.doomed = doomed,
                .problem = hidden.empty() && removal.purge ? "it no longer exists" : hidden,
                .code = code};
    }
    auto const* const fault = std::get_if<http::Fault>(&written);
    if (fault != nullptr && management::may_be_done(*fault)) {
        return {.doomed = doomed,
                .problem = problem->reason,
                .code = problem->kind == Kind::silent ? base::ExitCode::timeout : base::ExitCode::unavailable,
                .unknown = true};
    }
    if (fault != nullptr || problem->kind == Kind::credentials) {
        api.fail(*problem, health::queue_label(queue));
    }
    return {.doomed = doomed,
            .problem = problem->reason,
            .code = problem->kind == Kind::permission ? base::ExitCode::denied : code,
            .is_unmet = problem->cause == management::Problem::Cause::in_use ||
                        problem->cause == management::Problem::Cause::not_empty};
}

std::map<std::string, std::string> awaited_messages(session::Session& session, std::string const& vhost)
{
    std::map<std::string, std::string> reasons;
    std::optional<topology::Model> model;
    auto const all = topology::Counter(session).count_delayed(vhost);
    for (auto const& one : all.value_or(std::vector<topology::DelayedMessages>{})) {
        if (one.total().is_zero()) {
            continue;
        }
        if (!model) {
            session::Management api(session, k_remove_time);
            model.emplace(topology::get_topology(api, vhost));
        }
        for (auto const& queue : model->route({.exchange = one.exchange}).queues) {
            reasons[queue] = fmt::format(R"(exchange "{}" has {} that may arrive in it)", one.exchange,
                                         topology::delayed_text(one.total()));
        }
    }
    return reasons;
}

std::string growth_text(std::uint64_t now, std::uint64_t agreed)
{
    return fmt::format("it now has {}, not {}; run the command again, or use --yes for any number",
                       base::counted(now, "message"), base::format_count(agreed));
}

RemovalOutcome remove_agreed(session::Management& api, topology::Counter& counter, Doomed doomed, Removal removal,
                             Consent const& consent)
{
    auto const agreed = consent.any_number ? base::Told<std::uint64_t>() : doomed.messages.number;
    bool const checks_here = doomed.queue.type != "classic" && (removal.if_empty || removal.if_unused);
    if (!agreed && !removal.if_empty && !checks_here) {
        return remove_queue(api, doomed, removal, &counter.amqp(doomed.queue.vhost));
    }
    auto const count = counter.count(doomed.queue.vhost, doomed.queue.name,
                                     {.wait = topology::CountOptions::Wait::for_exact,
                                      .needed = removal.doomed(),
                                      .since = consent.time,
                                      .probes = true,
                                      .sees_withheld = true});
    doomed.messages = count.*removal.doomed();
    doomed.queue.messages_unacknowledged = count.unacknowledged;
    if (agreed && doomed.messages.number > agreed) {
        return {.doomed = doomed,
                .problem = growth_text(*doomed.messages.number, *agreed),
                .code = base::ExitCode::no,
                .is_unmet = removal.if_empty};
    }
    if (!doomed.messages.exact) {
        return {.doomed = doomed,
                .problem = fmt::format("its messages could not be counted{}; run the command again, or {}",
                                       count.problem.empty() ? "" : fmt::format(" ({})", count.problem),
                                       removal.if_empty ? "leave out --if-empty" : "use --yes for any number"),
                .code = base::ExitCode::unavailable};
    }
    if (checks_here) {
        doomed.queue.consumers = count.consumers;
        auto const why = removal.if_unused && !count.consumers ? "its consumers could not be counted"
                                                               : unmet_condition(doomed, removal, false);
        if (!why.empty()) {
            return {.doomed = doomed, .problem = why, .is_unmet = count.consumers.has_value()};
        }
    }
    // The broker checks once more.
    removal.if_empty = removal.if_empty || (doomed.messages.is_zero() && doomed.queue.type == "classic");
    return remove_queue(api, doomed, removal, &counter.amqp(doomed.queue.vhost));
}

void check_removable(std::vector<Listed> const& chosen, Removal const& removal)
{
    for (auto const& one : chosen) {
        if (removal.purge && one.queue.type == "stream") {
            throw base::Error(base::ExitCode::usage,
                              fmt::format("{} is a stream, which cannot be purged", health::queue_label(one.queue)),
                              "Limit it with max-age or max-length-bytes, or delete it and declare it again.");
        }
    }
}

base::ExitCode exit_code_of(std::vector<RemovalOutcome> const& outcomes)
{
    auto const failed = std::ranges::count_if(outcomes, [](RemovalOutcome const& one) { return !one.problem.empty(); });
    auto const is_like_first = [&](RemovalOutcome const& one) { return one.code == outcomes.front().code; };
    return failed == 0                                    ? base::ExitCode::ok
           : failed < std::ssize(outcomes)                ? base::ExitCode::partial
           : std::ranges::all_of(outcomes, is_like_first) ? outcomes.front().code
                                                          : base::ExitCode::data;
}

} // namespace rmqha::queues
