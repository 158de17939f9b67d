#include "health/clients.hpp"

#include "base/units.hpp"
#include "flow/answers.hpp"
#include "health/asker.hpp"
#include "usage/collect.hpp"

#include <algorithm>
#include <map>

namespace rmqha::health {
namespace {

using management::k_most_listed;

constexpr double k_least_repeats = 10; ///< per second: a few come with every lost connection

} // namespace

bool repeats_itself(management::ClientTotals const& totals, ClientLimits const& limits)
{
    constexpr double k_percent = 100;
    return totals.redelivered >= k_least_repeats && totals.delivered > 0.0 &&
           *totals.redelivered * k_percent >= *totals.delivered * limits.redelivered;
}

bool may_exceed(management::ClientTotals const& totals, ClientLimits const& limits)
{
    return totals.connections > limits.connections || totals.channels > limits.channels ||
           totals.opened > static_cast<double>(limits.opened) || repeats_itself(totals, limits) ||
           (limits.unroutable && totals.unroutable > static_cast<double>(*limits.unroutable));
}

std::vector<Client> clients_of(std::vector<management::ConnectionUse> const& connections,
                               std::vector<management::ChannelUse> const& channels)
{
    std::map<std::pair<std::string, std::string>, Client> known;
    auto const client = [&](auto const& use) -> Client& {
        auto& found = known[{use.user, use.host}];
        found.user = use.user;
        found.host = use.host;
        return found;
    };
    std::map<Client*, std::set<std::string>> given_names;
    std::map<std::string, std::string> by_connection;
    for (auto const& connection : connections) {
        auto& one = client(connection);
        ++one.connections;
        one.channels = std::max(one.channels, connection.channels);
        if (!connection.given_name.empty()) {
            given_names[&one].insert(connection.given_name);
            by_connection[connection.name] = connection.given_name;
        }
    }
    for (auto const& [one, names] : given_names) {
        one->given_name = names.size() == 1 ? *names.begin() : "";
    }
    for (auto channel : channels) {
        auto& one = client(channel);
        channel.given_name = channel.connection.empty() ? "" : by_connection[channel.connection];
        one.most_redelivered = channel.redelivered > one.most_redelivered.redelivered ? channel : one.most_redelivered;
        one.most_unroutable = channel.unroutable > one.most_unroutable.unroutable ? channel : one.most_unroutable;
        one.redelivered += channel.redelivered;
        one.unroutable += channel.unroutable;
    }
    std::vector<Client> list;
    list.reserve(known.size());
    for (auto& [key, one] : known) {
        list.push_back(std::move(one));
    }
    std::ranges::stable_sort(list, std::greater{}, &Client::connections);
    return list;
}

void ask_for_clients(ClusterAnswers& cluster, ClientLimits const& limits, Asker& asker)
{
    auto const* const totals = cluster.client_totals ? value_of(*cluster.client_totals) : nullptr;
    if (totals == nullptr || !may_exceed(*totals, limits)) {
        return;
    }
    if (totals->connections > k_most_listed) {
        cluster.clients_unlisted = {management::Problem::Kind::not_supported,
                                    base::format_count(*totals->connections) + " connections are too many to list"};
        cluster.may_hide_leak = totals->connections > limits.connections;
        return;
    }
    std::vector<std::string> paths{management::path::k_connection_use}; // it has the number of channels of each
    if (!(totals->channels > k_most_listed)) {
        paths.emplace_back(management::path::k_channel_use);
    }
    auto const results = asker.ask(paths);
    auto const connections = management::read_connection_use(results.front());
    auto const channels =
        results.size() > 1 ? management::read_channel_use(results.back()) : std::vector<management::ChannelUse>{};
    if (problem_of(connections) != nullptr &&
        (totals->connections > limits.connections || totals->channels > limits.channels)) {
        cluster.clients_unlisted = *problem_of(connections);
    }
    auto const listed = [](auto const& answer) {
        auto const* const list = value_of(answer);
        return list != nullptr ? *list : std::remove_cvref_t<decltype(*list)>{};
    };
    auto& clients = cluster.clients = clients_of(listed(connections), listed(channels));
    if (totals->opened > static_cast<double>(limits.opened)) {
        if (auto const churn =
                usage::find_churn([&](auto const& more) { return asker.ask(more); }, totals->connections)) {
            clients.push_back(
                {.user = churn->user, .host = churn->host, .given_name = {}, .opened = churn->connections});
        }
    }
    auto const worst = std::ranges::max_element(clients, {}, &Client::redelivered);
    if (repeats_itself(*totals, limits) && worst != clients.end() && !worst->most_redelivered.name.empty()) {
        auto& channel = worst->most_redelivered;
        for (auto const& consumer :
             listed(flow::read_channel_consumers(asker.ask({flow::channel_path(channel.name)}).front()))) {
            channel.queues.push_back(consumer.queue.second);
        }
    }
}

} // namespace rmqha::health
