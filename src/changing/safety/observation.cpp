#include "safety/observation.hpp"

#include "base/json.hpp"
#include "base/poll.hpp"
#include "flow/clients.hpp"
#include "health/snapshots.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"
#include "output/console.hpp"
#include "safety/losses.hpp"
#include "safety/use_reader.hpp"
#include "session/management.hpp"
#include "session/network.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::safety {
namespace {

constexpr auto k_statistics_poll = std::chrono::seconds(1);

/// Only the node that has the connection reports it as the owner of an exclusive queue.
void add_owners(session::Session& session, StopFacts& facts, StopQuestion const& step, base::TimePoint deadline)
{
    auto unknown = losses_among(harms_of(facts, step));
    std::erase_if(unknown, [](Objection const& harm) { return harm.code != k_queue_exclusive || harm.loss->certain; });
    auto settings = session.settings();
    for (auto const& node : session.settings().nodes) {
        settings.nodes = {node};
        session::Management api(session, settings, session.credentials(), deadline);
        constexpr auto k_owner_timeout = std::chrono::seconds(3);
        for (auto const& harm : unknown) {
            auto& owner = facts.uses[{harm.vhost, harm.queue}].owner;
            if (!owner.empty()) {
                continue;
            }
            auto const result =
                api.get(management::queue_path(harm.vhost, harm.queue) + "?columns=owner_pid_details", k_owner_timeout);
            if (std::holds_alternative<http::Fault>(result) && management::has_address(harm.queue)) {
                break;
            }
            if (!management::problem_in(result)) {
                auto const object = base::parsed_json<nlohmann::json>(std::get<http::Response>(result).body);
                owner = management::text(management::object_in(object, "owner_pid_details"), "name");
            }
        }
    }
}

/// Repeats `read`, which updates the facts, until no loss depends on statistics that are yet to come.
void await_statistics(session::Session& session, UseQuery const& query, std::function<Harms()> const& read)
{
    base::poll_until({session.clock, session.stop, session.clock.now() + query.wait, k_statistics_poll}, [&] {
        return std::ranges::none_of(read(),
                                    [](Objection const& harm) { return harm.loss && harm.loss->awaits_statistics; });
    });
}

/// What the list of queues alone says of the cluster.
health::Snapshot snapshot_by(UseReader& reader)
{
    health::Snapshot snapshot;
    snapshot.nodes.emplace_back().version = reader.version();
    snapshot.queues.emplace();
    for (auto const& queue : reader.list()) {
        snapshot.queues->push_back({queue, false, std::nullopt});
        if (queue.state != "down") {
            snapshot.running.insert(queue.leader);
            snapshot.running.insert(queue.mirrors.known().begin(), queue.mirrors.known().end());
        }
    }
    return snapshot;
}

} // namespace

StopFacts collect_stop_facts(session::Session& session)
{
    auto options = health::collect_options(session, {.extends = true});
    options.deadline = session.clock.now() + UseQuery{}.timeout;
    return collect_stop_facts(options, *session.network.make_transport(), session.stop);
}

void add_uses(session::Session& session, StopFacts& facts, std::vector<StopQuestion> const& steps,
              UseQuery const& query)
{
    if (!facts.snapshot.queues || facts.snapshot.queues->empty()) {
        return;
    }
    try {
        UseReader reader(session, query, steps);
        await_statistics(session, query, [&] {
            facts.uses = reader.read(*facts.snapshot.queues);
            facts.delayed = reader.delayed();
            return harms_of(facts, steps);
        });
    } catch (base::Error const& error) {
        session.console.detail(fmt::format("the contents of queues are not known: {}", error.what()));
    }
}

Harms deletions_by(session::Session& session, StopQuestion const& step, UseQuery const& query)
{
    StopFacts facts{.user = {}, .snapshot = {}, .members = {}, .hidden_vhosts = std::set<std::string>{}};
    try {
        UseReader reader(session, query, {step});
        facts.snapshot = snapshot_by(reader);
        await_statistics(session, query, [&] {
            facts.uses = reader.read(*facts.snapshot.queues);
            facts.delayed = reader.delayed();
            return harms_of(facts, step);
        });
    } catch (base::Error const& error) {
        return {unchecked_queues(error.what())};
    }
    if (!step.connections.empty()) {
        add_owners(session, facts, step, session.clock.now() + query.timeout);
    }
    auto harms = harms_of(facts, step);
    std::erase_if(harms,
                  [](Objection const& harm) { return is_outage(harm) || (harm.code == k_not_known && !harm.loss); });
    return harms;
}

Harms deletions_by_closing(session::Session& session, std::vector<management::ClientConnection> const& connections)
{
    StopQuestion step{.nodes = {}, .disturbance = Disturbance::close_connections};
    UseQuery query;
    for (auto const& connection : connections) {
        if (!connection.vhost.empty()) { // else it has not logged in yet
            step.nodes.insert(connection.node);
            step.connections.insert(connection.name);
            query.vhosts.insert(connection.vhost);
        }
    }
    return step.connections.empty() ? Harms{} : deletions_by(session, step, query);
}

Harms deletions_by_closing(session::Session& session, std::set<std::string> const& users,
                           std::function<bool(management::ClientConnection const&)> const& closes)
{
    std::vector<management::ClientConnection> connections;
    try {
        session::Management api(session, session.clock.now() + UseQuery{}.timeout);
        connections = flow::current_connections(api, users, "connections");
    } catch (base::Error const& error) {
        return {unchecked_queues(error.what())};
    }
    std::erase_if(connections, std::not_fn(closes));
    return deletions_by_closing(session, connections);
}

} // namespace rmqha::safety
