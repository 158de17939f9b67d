#include "safety/observation.hpp"

#include "base/encoding.hpp"
#include "base/json.hpp"
#include "base/poll.hpp"
#include "flow/behaviors.hpp"
#include "flow/clients.hpp"
#include "health/snapshots.hpp"
#include "management/counter.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"
#include "output/console.hpp"
#include "policy/requests.hpp"
#include "release/features.hpp"
#include "safety/confirms.hpp"
#include "safety/losses.hpp"
#include "session/management.hpp"
#include "session/network.hpp"
#include "topology/message_count.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <iterator>

namespace rmqha::safety {
namespace {

using management::QueueKey;

constexpr auto k_statistics_poll = std::chrono::seconds(1);

/// The messages that are not persistent. The statistics are seconds old, so they speak for the messages that the queue
/// holds `now` only if it has not been longer all the time since the first look: `fewest` is its least length since.
base::Told<std::uint64_t> transient_of(nlohmann::json const& statistics, std::uint64_t now, std::uint64_t fewest)
{
    auto const counted = management::number(statistics, "messages");
    auto const persistent = management::number(statistics, "messages_persistent");
    if (!counted || !persistent) {
        return std::nullopt;
    }
    if (*counted > *persistent) {
        return *persistent == 0 ? now : std::min(now, *counted - *persistent);
    }
    return *counted >= fewest ? base::Told<std::uint64_t>(0U) : std::nullopt;
}

/// Reads the uses of queues, again and again.
class UseReader {
public:
    /// Throws Error.
    UseReader(session::Session& session, UseQuery query, std::vector<StopQuestion> const& steps)
        : m_session(session),
          m_query(std::move(query)),
          m_api(session, base::k_never),
          m_kills(std::ranges::count(steps, Disturbance::kill, &StopQuestion::disturbance) > 0),
          m_deadline(session.clock.now() + m_query.timeout),
          m_version(m_api.value(management::read_overview(get(management::path::k_overview)), "overview").version)
    {
    }

    /// With their current mirrors, and without lengths. Throws Error.
    std::vector<management::Queue> list()
    {
        std::vector<management::Queue> queues;
        for (auto const& place : places()) {
            auto const path = fmt::format("/api/queues{}?disable_stats=true", place);
            std::ranges::move(m_api.value(management::read_queues(get(path)), "queues"), std::back_inserter(queues));
        }
        return queues;
    }

    /// `expected`: the queues of an earlier list. Throws Error if the queues cannot be listed.
    QueueUses read(std::vector<health::Queue> const& expected)
    {
        m_deadline = m_session.clock.now() + m_query.timeout;
        m_uses.clear();
        m_recent.clear();
        m_queues.clear();
        // The broker leaves a queue out of its lengths if it takes a second to answer.
        constexpr int k_attempts = 3;
        for (int attempt = 0; attempt == 0 || (attempt < k_attempts && !unanswered(expected).empty()); ++attempt) {
            for (auto const& place : places()) {
                read_lengths(place);
            }
            add_deleted(unanswered(expected));
        }
        bool const holds_messages =
            std::ranges::any_of(m_uses, [](auto const& entry) { return entry.second.messages != 0U; });
        for (auto const& place : places()) {
            read_consumers(place);
            if (holds_messages || has_mirrors()) {
                read_statistics(place);
            }
        }
        read_delivery_limits();
        read_confirms();
        return m_uses;
    }

    std::string const& version() const { return m_version; }

private:
    http::Result get(std::string const& path)
    {
        return m_api.get(path, std::chrono::ceil<base::milliseconds>(m_deadline - m_session.clock.now()));
    }

    bool has_mirrors() const { return release::has(m_version, release::Feature::mirroring); }

    /// What follows "/api/queues" and "/api/consumers".
    std::vector<std::string> places() const
    {
        std::vector<std::string> places(m_query.vhosts.empty() ? 1 : 0);
        for (auto const& vhost : m_query.vhosts) {
            places.push_back("/" + base::percent_encoded(vhost));
        }
        return places;
    }

    /// These are current for classic queues. The mirrors in this answer are not.
    void read_lengths(std::string const& place)
    {
        auto const path = fmt::format("/api/queues{}?disable_stats=true&enable_queue_totals=true", place);
        for (auto& queue : m_api.value(management::read_queues(get(path)), "queues")) {
            QueueKey const key{queue.vhost, queue.name};
            m_uses[key] = {.messages = queue.messages, .unacknowledged = queue.messages_unacknowledged};
            if (queue.messages) {
                auto& fewest = m_fewest.try_emplace(key, *queue.messages).first->second;
                fewest = std::min(fewest, *queue.messages);
            }
            m_queues.push_back(std::move(queue));
        }
    }

    void read_consumers(std::string const& place)
    {
        std::map<QueueKey, std::vector<ConsumerPlace>> listed;
        auto const path = fmt::format("/api/consumers{}?columns=queue,channel_details", place);
        auto const problem = management::for_each_item(get(path), [&](nlohmann::json const& item) {
            auto const consumer = management::consumer_in(item);
            listed[{consumer.vhost, consumer.queue}].push_back(
                {consumer.connection, management::text(management::object_in(item, "channel_details"), "node")});
        });
        if (problem) {
            m_session.console.detail("consumers are not known: " + problem->reason);
            return;
        }
        for (auto& [key, use] : m_uses) {
            if (!place.empty() && place != "/" + base::percent_encoded(key.first)) {
                continue;
            }
            use.has_statistics = true;
            // A consumer is listed some seconds after it has taken its first message.
            if (listed.contains(key) || use.unacknowledged == 0U) {
                use.consumers = std::move(listed[key]);
            }
        }
    }

    void read_statistics(std::string const& place)
    {
        std::string columns = "vhost,name,messages,messages_persistent,message_stats.redeliver";
        std::string samples;
        if (has_mirrors() || m_kills) {
            columns += ",message_stats.publish,message_stats.publish_details";
            samples = fmt::format("&{}", management::k_with_samples);
        }
        if (m_kills) {
            columns += ",messages_details";
            samples += "&lengths_age=10&lengths_incr=5";
        }
        auto const path = fmt::format("/api/queues{}?columns={}{}", place, columns, samples);
        auto const problem = management::for_each_item(get(path), [&](nlohmann::json const& item) {
            auto const found = m_uses.find({management::text(item, "vhost"), management::text(item, "name")});
            if (found == m_uses.end()) {
                return;
            }
            auto& [key, use] = *found;
            auto const& counters = management::object_in(item, "message_stats");
            auto const published = management::counter_in(counters, "publish");
            use.receives = published.rate > 0;
            if (m_kills && published.recent > 0 && use.messages != 0U) {
                m_recent.push_back(key);
            } else if (m_kills && use.messages != 0U && management::counter_in(item, "messages").recent > 0) {
                use.received_unconfirmed = use.awaits_counters = true; // counters are reported an interval later
            }
            use.redeliveries = management::number(counters, "redeliver").lower_bound();
            if (use.messages) {
                use.transient = transient_of(item, *use.messages, m_fewest.at(key));
            }
        });
        if (problem) {
            m_session.console.detail("statistics of queues are not known: " + problem->reason);
        }
    }

    void read_delivery_limits()
    {
        for (auto const& queue : m_queues) {
            auto& use = m_uses[{queue.vhost, queue.name}];
            if (queue.type != "quorum" || (!(use.unacknowledged > 0U) && use.consumers.known().empty())) {
                continue;
            }
            if (use.messages == 0U && m_query.wait > topology::k_tick_time) { // as any new leader reports
                auto const now = m_session.clock.now();
                auto const since = m_empty_since.try_emplace({{queue.vhost, queue.name}, queue.leader}, now).first;
                use.awaits_counters = now < since->second + topology::k_tick_time;
            }
            if (!m_behaviors) {
                session::Management api(m_session, m_deadline);
                m_behaviors.emplace(m_version, policy::get_policies(api, std::nullopt));
            }
            if (auto const behavior = m_behaviors->queue_of(queue).behavior; !behavior.dead_letter_exchange) {
                use.delivery_limit = behavior.delivery_limit;
            }
        }
    }

    void read_confirms()
    {
        std::map<std::string, bool> by_vhost;
        for (auto const& key : m_recent) {
            auto const [vhost, is_new] = by_vhost.try_emplace(key.first);
            if (is_new) {
                vhost->second = all_publishers_confirm(key.first, [this](auto const& path) { return get(path); });
            }
            m_uses[key].received_unconfirmed = !vhost->second;
        }
    }

    std::set<QueueKey> unanswered(std::vector<health::Queue> const& expected) const
    {
        std::set<QueueKey> keys;
        for (auto const& queue : expected) {
            if (queue.state != "down" && !m_uses.contains({queue.vhost, queue.name})) {
                keys.emplace(queue.vhost, queue.name);
            }
        }
        return keys;
    }

    /// Those of the queues that are no longer listed hold nothing.
    void add_deleted(std::set<QueueKey> deleted)
    {
        for (auto const& queue : deleted.empty() ? std::vector<management::Queue>{} : list()) {
            deleted.erase({queue.vhost, queue.name});
        }
        for (auto const& key : deleted) {
            m_uses[key] = {.messages = 0U, .unacknowledged = 0U, .transient = 0U};
        }
    }

    session::Session& m_session;
    UseQuery m_query;
    session::Management m_api;
    bool m_kills;
    base::TimePoint m_deadline;
    std::string m_version;
    std::optional<flow::Behaviors> m_behaviors;
    std::map<QueueKey, std::uint64_t> m_fewest;
    std::map<std::pair<QueueKey, std::string>, base::TimePoint> m_empty_since; ///< of quorum queues, with their leader
    std::vector<management::Queue> m_queues;
    std::vector<QueueKey> m_recent; ///< they hold messages, and have received some within the last minute
    QueueUses m_uses;
};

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
            return harms_of(facts, step);
        });
    } catch (base::Error const& error) {
        return {unchecked_queues(error.what())};
    }
    if (!step.connections.empty()) {
        add_owners(session, facts, step, session.clock.now() + query.timeout);
    }
    auto harms = harms_of(facts, step);
    std::erase_if(harms, [](Objection const& harm) { return is_outage(harm) || harm.code == "STOP-NOT-KNOWN"; });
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
