#include "flow/collect.hpp"

#include "base/encoding.hpp"
#include "base/units.hpp"
#include "flow/answers.hpp"
#include "flow/balance.hpp"
#include "flow/departures.hpp"
#include "flow/gaps.hpp"
#include "flow/link_collector.hpp"
#include "flow/logins.hpp"
#include "flow/phrases.hpp"
#include "flow/selection.hpp"
#include "flow/suspects.hpp"
#include "flow/unconsumed.hpp"
#include "flow/usage_limits.hpp"
#include "management/request.hpp"
#include "release/features.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::flow {

namespace {

using codes::Fact;

constexpr std::uint64_t k_most_listed_channels = 5'000; ///< more take the broker too long to list with samples
constexpr std::uint64_t k_few_channels = 1'000;
constexpr std::size_t k_most_named_connections = 50;

/// One collection, in rounds of requests: each round depends on the answers before it.
class Examination {
public:
    Examination(Cluster const& cluster, Thresholds const& thresholds, Request const& request, Ask const& ask)
        : m_cluster(cluster),
          m_thresholds(thresholds),
          m_request(request),
          m_ask(ask),
          m_totals(value_of(cluster.totals)),
          m_behaviors(cluster.version, cluster.policies)
    {
        m_facts.time = cluster.time;
        m_facts.dropped = cluster.dropped;
        m_facts.has_quorum_queues = std::ranges::count(cluster.queues, "quorum", &management::Queue::type) > 0;
        m_facts.counted_for = cluster.counted_for;
        m_facts.is_all_routed = m_totals != nullptr && m_totals->unroutable == 0.0;
        m_facts.counts_replies_as_dropped = !release::has(cluster.version, release::Feature::counted_direct_replies);
        for (auto const* const queue : cluster.queues) {
            if (queue->consumers == 0U && queue->messages_ready > 0U && queue->type != "stream") {
                m_facts.unconsumed[{queue->vhost, queue->name}] = *queue->messages_ready;
            }
        }
    }

    Report run(History const& before)
    {
        auto queues = queues_to_examine(
            {m_cluster, before, m_thresholds, m_request, new_drops(before, m_facts) > 0, ask_for_suspects()},
            m_behaviors);
        m_links.ask_for_links();
        ask_for_logins();
        ask_for_usage_limits();
        if (m_totals == nullptr || !m_totals->has_rates) {
            go_without_statistics(queues);
        } else {
            ask_for_queues(std::move(queues));
            ask_for_stream_consumers();
            ask_for_publishers();
            ask_for_disk_use();
        }
        m_rounds.send();
        ask_for_channels();
        ask_for_exchanges();
        ask_for_logs();
        m_links.ask_for_shovel_plugin();
        m_rounds.send();
        m_links.complete(m_ask);
        Routes routes(m_cluster, m_request, m_ask);
        examine_backlogs({m_cluster, m_thresholds, m_request, m_behaviors, routes, m_ask}, m_facts);
        examine_departures(m_facts.queues, routes, m_ask);
        confirm_drops();
        examine_clients();

        Report report{.history = advanced(before, m_facts)};
        ask_for_connections(diagnose({m_facts, report.history, m_thresholds}));
        m_rounds.send();
        report.problems = diagnose({m_facts, report.history, m_thresholds});
        report.notes = notes_of({m_facts, report.history, m_thresholds}, report.problems);
        report.gaps = m_rounds.gaps();
        add_open_questions({m_facts, report.history, m_thresholds}, m_cluster, m_request, report.gaps);
        report.facts = std::move(m_facts);
        return report;
    }

private:
    std::set<QueueKey> ask_for_suspects()
    {
        constexpr std::size_t k_most_suspects = 30;
        if (m_request.focus || m_totals == nullptr || !m_totals->has_rates ||
            !may_have_suspects(m_cluster, m_behaviors)) {
            return {};
        }
        auto const answer = read_queue_counters(m_ask({k_queue_counters_path}).front());
        auto const* const counters = m_rounds.value(answer, Fact::balances, "counters of queues");
        auto suspects =
            counters != nullptr ? suspects_among(*counters, m_cluster, m_behaviors) : std::vector<QueueKey>{};
        if (suspects.size() > k_most_suspects) {
            m_rounds.add_gap({Gap::Kind::undecided, Fact::balances,
                              fmt::format("{} of {} queues whose counters do not add up were examined", k_most_suspects,
                                          base::format_count(suspects.size()))});
            suspects.resize(k_most_suspects);
        }
        return {suspects.begin(), suspects.end()};
    }

    void ask_for_usage_limits()
    {
        if (m_request.focus) {
            return;
        }
        std::vector paths{k_vhost_limits_path};
        if (m_cluster.is_administrator ||
            !release::is_known_to_have(m_cluster.version, release::Feature::private_user_limits)) {
            paths.push_back(k_user_limits_path);
        } else { // the broker would log the request, and count it as a failed login
            m_rounds.add_gap({Gap::Kind::unsupported, Fact::user_limits,
                              "limits of users not known: this release lists them only for administrators"});
        }
        for (auto const* const path : paths) {
            m_rounds.request(path, [this](auto const& result) {
                auto const answer = read_usage_limits(result);
                if (auto const* const limits =
                        is_gone(answer) ? nullptr : m_rounds.value(answer, Fact::limits, "limits")) {
                    m_facts.usage_limits.insert(m_facts.usage_limits.end(), limits->begin(), limits->end());
                }
            });
        }
    }

    void examine_clients()
    {
        if (auto const problem = add_usage(m_facts.usage_limits, m_cluster, m_ask)) {
            m_rounds.value(Answer<bool>(*problem), Fact::limits, "usage of limits");
        }
        if (!m_request.remembers && !m_request.focus) {
            m_facts.are_logins_failing = examine_logins(m_cluster, m_request, m_ask);
        }
    }

    void ask_for_logins()
    {
        for (auto const& node : m_request.remembers && !m_request.focus ? m_cluster.running : std::set<std::string>{}) {
            m_rounds.request(k_logins_path + base::percent_encoded(node), [this, node](auto const& result) {
                auto const answer = read_failed_logins(result);
                if (auto const* const failed = m_rounds.value(answer, Fact::logins, "failed logins")) {
                    m_facts.failed_logins[node] = *failed;
                }
            });
        }
    }

    /// The list of queues alone shows which are full.
    void go_without_statistics(std::vector<Queue> const& queues)
    {
        auto const* const problem = problem_of(m_cluster.totals);
        m_rounds.add_gap(
            {Gap::Kind::unsupported, Fact::statistics,
             "message rates not known: " + (problem != nullptr ? problem->reason : "management.rates_mode is none"),
             "stuck consumers and lost messages show only with management statistics and rates_mode = basic"});
        m_facts.has_statistics = false;
        for (auto const& queue : queues) {
            m_facts.unexamined.insert(queue.key);
            if (m_request.focus || !reached_limit(queue).empty()) {
                m_facts.queues[queue.key] = queue;
            }
        }
    }

    void ask_for_queues(std::vector<Queue> queues)
    {
        std::size_t asked = 0;
        for (auto& queue : queues) {
            m_facts.unexamined.insert(queue.key);
            if (asked == k_most_examined_queues || !management::has_address(queue.key.second)) {
                continue;
            }
            ++asked;
            m_order.push_back(queue.key);
            auto path = queue_details_path(queue);
            m_rounds.request(std::move(path), [this, listed = std::move(queue)](auto const& result) {
                auto const answer = read_queue_details(result, listed);
                if (is_gone(answer)) {
                    m_facts.unexamined.erase(listed.key);
                } else if (auto const* const examined =
                               m_rounds.value(answer, Fact::queue_details, "statistics of queues")) {
                    m_facts.unexamined.erase(listed.key);
                    m_facts.queues[listed.key] = *examined;
                }
            });
        }
        if (queues.size() > asked) {
            m_rounds.add_gap({Gap::Kind::undecided, Fact::queue_details,
                              fmt::format("{} of {} queues with messages were examined in this run",
                                          base::format_count(asked), base::format_count(queues.size()))});
        }
    }

    /// The nodes' own count tells the delivery limit from a consumer that rejects a message at its last attempt.
    void confirm_drops()
    {
        auto const seems_to_drop = [this](auto const& entry) {
            auto const balance = balance_of(entry.second, m_facts);
            return balance && balance->failed_at_limit && balance->dropped > 0;
        };
        if (m_facts.dropped.empty() && m_cluster.read_dropped && std::ranges::any_of(m_facts.queues, seems_to_drop)) {
            m_facts.dropped = m_cluster.read_dropped();
        }
    }

    void ask_for_stream_consumers()
    {
        auto const is_stream = [](auto const* queue) { return queue->type == "stream"; };
        if ((m_request.remembers || m_request.focus) && std::ranges::any_of(m_cluster.queues, is_stream)) {
            m_rounds.request(k_stream_consumers_path, [this](auto const& result) {
                auto const answer = read_stream_consumers(result);
                if (auto const* const consumers =
                        m_rounds.value(answer, Fact::stream_consumers, "consumers of streams")) {
                    m_facts.stream_consumers = *consumers;
                }
            });
        }
    }

    void ask_for_publishers()
    {
        if (m_cluster.has_alarm) {
            m_rounds.request(k_connections_path, [this](auto const& result) {
                if (auto const answer = read_connections(result); value_of(answer) != nullptr) {
                    m_facts.blocked = *value_of(answer);
                    std::erase_if(m_facts.blocked, [](Connection const& one) { return one.state != "blocked"; });
                }
            });
        }
        if (!m_request.with_publishers && (m_request.focus || !(m_totals->unroutable > m_request.unroutable_max))) {
            return;
        }
        // The broker collects the samples of all channels, also when it is asked for those of one vhost.
        bool const is_needed = m_totals->unroutable > m_request.unroutable_max;
        if (!is_needed && m_totals->channels > k_few_channels) {
            m_rounds.add_gap({Gap::Kind::unsupported, Fact::publishers,
                              "publishers not listed: the cluster has too many channels, and no unroutable messages",
                              base::command("rmqha client list")});
            return;
        }
        if (m_totals->channels > k_most_listed_channels) {
            m_rounds.add_gap({Gap::Kind::unsupported, Fact::publishers,
                              "publishers not known: too many channels to list",
                              "use --unroutable-max to check the rate of the whole cluster"});
            return;
        }
        m_rounds.request(
            channels_path(
                {.vhost = m_request.focus && !m_order.empty() ? std::optional(m_order.front().first) : std::nullopt}),
            [this](auto const& result) {
                auto const answer = read_channels(result);
                auto const* const channels = m_rounds.value(answer, Fact::publishers, "publishers");
                for (auto const& channel : channels != nullptr ? *channels : std::vector<Channel>{}) {
                    if (channel.traffic.published.rate > 0 || channel.traffic.unroutable.rate > 0 ||
                        channel.uncommitted > 0) {
                        m_facts.channels[channel.name] = channel;
                    }
                }
            });
    }

    void ask_for_disk_use()
    {
        if (m_cluster.short_of_disk.empty()) {
            return;
        }
        m_rounds.request(k_disk_use_path, [this](auto const& result) {
            std::map<QueueKey, std::string> nodes;
            for (auto const* const queue : m_cluster.queues) {
                nodes[{queue->vhost, queue->name}] = node_short_of_disk(*queue, m_cluster);
            }
            auto const answer = read_disk_use(result);
            auto const* const uses = m_rounds.value(answer, Fact::disk_use, "sizes of queues");
            for (auto use : uses != nullptr ? *uses : std::vector<DiskUse>{}) {
                use.node = nodes[use.queue];
                if (!use.node.empty() && use.messages > 0) {
                    m_facts.disk_use.push_back(std::move(use));
                }
            }
        });
    }

    void ask_for_logs()
    {
        if (release::has(m_cluster.version, release::Feature::quorum_log_compaction)) {
            return;
        }
        for (auto& use : m_facts.disk_use) {
            auto const queue = m_facts.queues.find(use.queue);
            if (use.type == "quorum" && queue != m_facts.queues.end() && queue->second.unacknowledged > 0) {
                m_rounds.request(log_status_path(use.queue), [this, &use](auto const& result) {
                    auto const answer = read_log_entries(result);
                    if (auto const* const entries = m_rounds.value(answer, Fact::disk_use, "logs of quorum queues")) {
                        use.log_entries = *entries;
                    }
                });
            }
        }
    }

    void ask_for_channels()
    {
        std::set<std::string> asked;
        for (auto const& key : m_order) {
            auto const queue = m_facts.queues.find(key);
            if (queue == m_facts.queues.end()) {
                continue;
            }
            for (auto const& consumer : queue->second.consumers) {
                if (consumer.channel.empty() || m_facts.channels.contains(consumer.channel)) {
                    continue;
                }
                if (asked.size() == k_most_examined_channels) {
                    m_facts.unexamined.insert(key);
                } else if (asked.insert(consumer.channel).second) {
                    m_rounds.request(channel_path(consumer.channel),
                                     [this](auto const& result) { take_channel(result); });
                }
            }
        }
    }

    void take_channel(http::Result const& result)
    {
        auto const answer = read_channel(result);
        if (auto const* const channel =
                is_gone(answer) ? nullptr : m_rounds.value(answer, Fact::progress, "channels of consumers")) {
            m_facts.channels[channel->name] = *channel;
        }
    }

    void ask_for_exchanges()
    {
        auto vhosts = m_links.knows_federation() ? m_behaviors.federated_vhosts() : std::set<std::string>{};
        for (auto const& [name, channel] : m_facts.channels) {
            if (channel.traffic.unroutable.rate > 0 ||
                channel.traffic.unroutable.recent + channel.traffic.returned.recent > 0) {
                vhosts.insert(channel.vhost);
            }
        }
        for (auto const& key : m_request.with_publishers ? m_order : std::vector<QueueKey>{}) {
            vhosts.insert(key.first);
        }
        for (auto const& vhost : vhosts) {
            m_rounds.request(exchanges_path(vhost), [this](auto const& result) {
                auto const answer = read_exchanges(result);
                if (auto const* const exchanges = m_rounds.value(answer, Fact::links, "exchanges")) {
                    m_facts.exchanges.insert(m_facts.exchanges.end(), exchanges->begin(), exchanges->end());
                }
            });
        }
    }

    /// Only those that are named need the name that their client gave them.
    void ask_for_connections(std::vector<Problem> const& problems)
    {
        std::set<std::string> names;
        auto const add = [&](std::string const& name) {
            if (!name.empty() && names.size() < k_most_named_connections) {
                names.insert(name);
            }
        };
        for (auto const& problem : problems) {
            add(problem.connections.empty() ? "" : problem.connections.front());
        }
        if (m_request.with_publishers) {
            for (auto const& [key, queue] : m_facts.queues) {
                std::ranges::for_each(queue.consumers, add, &Consumer::connection);
            }
            std::ranges::for_each(m_facts.stream_consumers, add, &StreamConsumer::connection);
            for (auto const& [name, channel] : m_facts.channels) {
                add(channel.connection);
            }
        }
        for (auto const& name : names) {
            m_rounds.request(connection_path(name), [this, name](auto const& result) {
                if (auto const answer = read_connection(result); value_of(answer) != nullptr) {
                    m_facts.connections[name] = *value_of(answer);
                }
            });
        }
    }

    Cluster const& m_cluster;
    Thresholds const& m_thresholds;
    Request const& m_request;
    Ask const& m_ask;
    management::ClientTotals const* m_totals; ///< null: there are no statistics
    Behaviors m_behaviors;
    Facts m_facts;
    Rounds m_rounds{m_ask};
    LinkCollector m_links{m_cluster, m_behaviors, m_rounds, m_facts};
    std::vector<QueueKey> m_order; ///< of the queues asked for, the most urgent first
};

} // namespace

Report examine(Cluster const& cluster, History const& history, Thresholds const& thresholds, Request const& request,
               Ask const& ask)
{
    return Examination(cluster, thresholds, request, ask).run(history);
}

} // namespace rmqha::flow
