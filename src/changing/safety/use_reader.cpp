#include "safety/use_reader.hpp"

#include "base/encoding.hpp"
#include "management/counter.hpp"
#include "management/fields.hpp"
#include "output/console.hpp"
#include "policy/requests.hpp"
#include "safety/confirms.hpp"
#include "topology/collect.hpp"
#include "topology/counter.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <iterator>

namespace rmqha::safety {
namespace {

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

bool is_shared_classic(management::Queue const& queue)
{
    return queue.type == "classic" && !queue.exclusive;
}

} // namespace

UseReader::UseReader(session::Session& session, UseQuery query, std::vector<StopQuestion> const& steps)
    : m_session(session),
      m_query(std::move(query)),
      m_api(session, base::k_never),
      m_deadline(session.clock.now() + m_query.timeout),
      m_version(m_api.value(management::read_overview(get(management::path::k_overview)), "overview").version)
{
    for (auto const& step : steps) {
        m_disturbances.insert(step.disturbance);
    }
}

std::vector<management::Queue> UseReader::list()
{
    std::vector<management::Queue> queues;
    for (auto const& place : places()) {
        auto const path = fmt::format("/api/queues{}?disable_stats=true", place);
        std::ranges::move(m_api.value(management::read_queues(get(path)), "queues"), std::back_inserter(queues));
    }
    return queues;
}

QueueUses UseReader::read(std::vector<health::Queue> const& expected)
{
    m_deadline = m_session.clock.now() + m_query.timeout;
    m_uses.clear();
    m_published_to.clear();
    m_unexplained.clear();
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
    bool const needs_publishers =
        std::ranges::any_of(m_disturbances, can_restart_nodes) &&
        std::ranges::any_of(m_queues, [](auto const& entry) { return is_shared_classic(entry.second); });
    for (auto const& place : places()) {
        read_consumers(place);
        if (holds_messages || needs_publishers) {
            read_statistics(place, needs_publishers);
        }
    }
    read_delivery_limits();
    read_confirms();
    read_protocols();
    read_delayed();
    return m_uses;
}

http::Result UseReader::get(std::string const& path)
{
    return m_api.get(path, std::chrono::ceil<base::milliseconds>(m_deadline - m_session.clock.now()));
}

/// What follows "/api/queues" and "/api/consumers".
std::vector<std::string> UseReader::places() const
{
    std::vector<std::string> places(m_query.vhosts.empty() ? 1 : 0);
    for (auto const& vhost : m_query.vhosts) {
        places.push_back("/" + base::percent_encoded(vhost));
    }
    return places;
}

std::set<management::QueueKey> UseReader::unanswered(std::vector<health::Queue> const& expected) const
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
void UseReader::add_deleted(std::set<QueueKey> deleted)
{
    for (auto const& queue : deleted.empty() ? std::vector<management::Queue>{} : list()) {
        deleted.erase({queue.vhost, queue.name});
    }
    for (auto const& key : deleted) {
        m_uses[key] = {.messages = 0U, .unacknowledged = 0U, .transient = 0U};
    }
}

/// These are current for classic queues. The mirrors in this answer are not.
void UseReader::read_lengths(std::string const& place)
{
    auto const path = fmt::format("/api/queues{}?disable_stats=true&enable_queue_totals=true", place);
    for (auto& queue : m_api.value(management::read_queues(get(path)), "queues")) {
        QueueKey const key{queue.vhost, queue.name};
        m_uses[key] = {.messages = queue.messages, .unacknowledged = queue.messages_unacknowledged};
        if (queue.messages) {
            auto& fewest = m_fewest.try_emplace(key, *queue.messages).first->second;
            fewest = std::min(fewest, *queue.messages);
        }
        m_queues[key] = std::move(queue);
    }
}

void UseReader::read_consumers(std::string const& place)
{
    std::map<QueueKey, std::vector<ConsumerPlace>> listed;
    auto const path = fmt::format("/api/consumers{}?columns=queue,channel_details,ack_required", place);
    auto const problem = management::for_each_item(get(path), [&](nlohmann::json const& item) {
        auto const consumer = management::consumer_in(item);
        listed[{consumer.vhost, consumer.queue}].push_back(
            {.connection = consumer.connection,
             .node = management::text(management::object_in(item, "channel_details"), "node"),
             .acknowledges = consumer.acknowledges});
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

void UseReader::read_statistics(std::string const& place, bool with_samples)
{
    auto path =
        fmt::format("/api/queues{}?columns=vhost,name,messages,messages_persistent,message_stats.redeliver", place);
    if (with_samples) {
        path += fmt::format(",message_stats.publish,message_stats.publish_details,message_stats.deliver_get,"
                            "message_stats.deliver_get_details,messages_details&{}&lengths_age=10&lengths_incr=5",
                            management::k_with_samples);
    }
    bool const kills = m_disturbances.contains(Disturbance::kill);
    auto const problem = management::for_each_item(get(path), [&](nlohmann::json const& item) {
        auto const queue = m_queues.find({management::text(item, "vhost"), management::text(item, "name")});
        if (queue == m_queues.end()) {
            return;
        }
        auto const& key = queue->first;
        auto& use = m_uses[key];
        auto const& counters = management::object_in(item, "message_stats");
        use.redeliveries = management::number(counters, "redeliver").lower_bound();
        if (use.messages) {
            use.transient = transient_of(item, *use.messages, m_fewest.at(key));
        }
        if (!with_samples || !is_shared_classic(queue->second)) {
            return;
        }
        // The next sample tells a burst from a publisher that has just begun. Counters come a sample after the length.
        auto const published = management::counter_in(counters, "publish");
        // A length also grows when the statistics begin anew after a restart, which is not worth a wait but for a kill.
        bool const is_uncounted = kills && published.recent == 0 && management::counter_in(item, "messages").recent > 0;
        use.awaits_counters = is_uncounted || (published.rate == 0 && published.latest > 0);
        use.receives = published.rate > 0 || use.awaits_counters;
        auto const lengths = management::samples_of(item, "messages");
        bool const shrinks = !lengths.empty() && lengths.rbegin()->second < lengths.begin()->second;
        bool const grows = !lengths.empty() && lengths.rbegin()->second > lengths.begin()->second;
        bool const has_uncounted_consumer =
            std::ranges::any_of(use.consumers.known(), [](auto const& one) { return one.connection.empty(); });
        if ((published.rate == 0 && (grows || has_uncounted_consumer)) ||
            (!shrinks && management::counter_in(counters, "deliver_get").rate > 2 * published.rate)) {
            m_unexplained.push_back(key);
        }
        if (is_uncounted) {
            use.received_unconfirmed = true;
        } else if (use.receives || (kills && published.recent > 0 && use.messages != 0U)) {
            m_published_to.push_back(key);
        }
    });
    if (problem) {
        m_session.console.detail("statistics of queues are not known: " + problem->reason);
    }
}

void UseReader::read_delivery_limits()
{
    for (auto const& [key, queue] : m_queues) {
        auto& use = m_uses[key];
        if (queue.type != "quorum" || (!(use.unacknowledged > 0U) && use.consumers.known().empty())) {
            continue;
        }
        if (use.messages == 0U && m_query.wait > topology::k_tick_time) { // as any new leader reports
            auto const now = m_session.clock.now();
            auto const since = m_empty_since.try_emplace({key, queue.leader}, now).first->second;
            use.awaits_counters = now < since + topology::k_tick_time;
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

void UseReader::read_confirms()
{
    std::map<std::string, Confirms> by_vhost;
    for (auto const& key : m_published_to) {
        auto const [vhost, is_new] = by_vhost.try_emplace(key.first);
        if (is_new) {
            vhost->second = confirms_in(key.first, [this](auto const& path) { return get(path); });
        }
        auto& use = m_uses[key];
        use.received_unconfirmed = vhost->second != Confirms::all;
        use.awaits_counters = use.awaits_counters || vhost->second == Confirms::pending;
    }
}

void UseReader::read_protocols()
{
    std::map<std::string, bool> by_vhost;
    for (auto const& key : m_unexplained) {
        auto const [vhost, is_new] = by_vhost.try_emplace(key.first);
        if (is_new) {
            vhost->second = may_have_other_protocols(key.first, [this](auto const& path) { return get(path); });
        }
        m_uses[key].may_receive_uncounted = vhost->second;
    }
}

void UseReader::read_delayed()
{
    if (!m_delayed_on && std::ranges::any_of(m_disturbances, can_restart_nodes)) {
        m_delayed_on.emplace();
        m_delayed = topology::Counter(m_session, m_query.timeout).count_delayed(std::nullopt).value_or(m_delayed);
        std::erase_if(m_delayed, [](auto const& one) { return one.total().is_zero(); });
        std::map<std::string, topology::Model> models;
        session::Management api(m_session, m_session.clock.now() + m_query.timeout);
        for (auto const& one : m_delayed) {
            if (!models.contains(one.vhost)) {
                models.emplace(one.vhost, topology::get_topology(api, one.vhost));
            }
            for (auto const& queue : models.at(one.vhost).route({.exchange = one.exchange}).queues) {
                for (auto const& [node, messages] : one.by_node) {
                    if (messages != 0U) {
                        (*m_delayed_on)[{one.vhost, queue}].insert(node);
                    }
                }
            }
        }
    }
    for (auto& [key, use] : m_uses) {
        if (m_delayed_on && m_delayed_on->contains(key)) {
            use.delayed_on = m_delayed_on->at(key);
        }
    }
}

} // namespace rmqha::safety
