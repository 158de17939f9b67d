#include "base/advice.hpp"
#include "base/units.hpp"
#include "flow/phrases.hpp"
#include "health/clients.hpp"
#include "health/findings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>

namespace rmqha::health {
namespace {

std::string client_label(Client const& client)
{
    auto const name = client.given_name.empty() ? "" : fmt::format(" (\"{}\")", client.given_name);
    return fmt::format("user \"{}\" on {}{}", client.user, client.host, name);
}

class ClientRules {
public:
    ClientRules(Clients const& clients, ClientLimits const& limits, std::vector<Finding>& out)
        : m_clients(clients), m_limits(limits), m_out(out)
    {
    }

    void apply()
    {
        for (auto const& client : m_clients.each) {
            leaks(client);
        }
        auto const& totals = m_clients.totals;
        if (totals.opened > static_cast<double>(m_limits.opened)) {
            add(k_client_churn, *totals.opened, m_limits.opened,
                fmt::format("{:.0f} new connections per second (connection_churn_max {}){}", *totals.opened,
                            m_limits.opened, most(&Client::opened)),
                "keep connections open instead of opening one for each message");
        }
        if (repeats_itself(totals, m_limits)) {
            add(k_client_redeliveries, *totals.redelivered, m_limits.redelivered,
                fmt::format("{:.0f} of {:.0f} deliveries per second are redeliveries (redelivery_max {} %){}",
                            *totals.redelivered, *totals.delivered, m_limits.redelivered,
                            most(&Client::redelivered, &Client::most_redelivered)),
                "a consumer returns messages that it cannot process: set a delivery limit and a dead-letter exchange "
                "on its queue");
        }
        if (m_limits.unroutable && totals.unroutable > static_cast<double>(*m_limits.unroutable)) {
            add(k_client_unroutable, *totals.unroutable, *m_limits.unroutable,
                fmt::format("{:.0f} messages per second reach no queue (unroutable_max {}){}", *totals.unroutable,
                            *m_limits.unroutable, most(&Client::unroutable, &Client::most_unroutable)),
                "check the publisher's exchange and routing key against the bindings: " +
                    base::command("rmqha setup list bindings"));
        }
    }

private:
    void leaks(Client const& client)
    {
        if (client.connections > m_limits.connections) {
            add(k_client_connections, static_cast<double>(client.connections), m_limits.connections,
                fmt::format("{} connections (client_connections_max {})", base::format_count(client.connections),
                            base::format_count(m_limits.connections)),
                "check whether the client closes connections that it no longer needs: " +
                    base::command("rmqha client list --of-user {}", client.user),
                Object::described_as(client_label(client)));
        }
        if (client.channels > m_limits.channels) {
            add(k_client_channels, static_cast<double>(client.channels), m_limits.channels,
                fmt::format("{} channels on one connection (connection_channels_max {})",
                            base::format_count(client.channels), base::format_count(m_limits.channels)),
                "check whether the client closes channels that it no longer needs",
                Object::described_as(client_label(client)));
        }
    }

    /// ", most from ..." where it is known who does most of it. A client may have innocent connections, too: so
    /// that of its worst `channel` is named.
    template <typename Figure>
    std::string most(Figure figure, management::ChannelUse Client::*channel = nullptr) const
    {
        auto const first = std::ranges::max_element(m_clients.each, {}, figure);
        bool const known = first != m_clients.each.end() && std::invoke(figure, *first) > 0;
        if (known && channel != nullptr && !((*first).*channel).connection.empty()) {
            auto const& use = (*first).*channel;
            return fmt::format(
                ", most of them by {}{}",
                flow::connection_text({.name = use.connection, .given_name = use.given_name, .user = use.user}),
                use.queues.empty() ? "" : fmt::format(R"(, from queue "{}")", fmt::join(use.queues, R"(" or ")")));
        }
        return known ? ", most of them by " + client_label(*first) : std::string();
    }

    template <typename Limit>
    void add(char const* code, double value, Limit limit, std::string evidence, base::Advice remedy,
             Object object = "clients")
    {
        m_out.push_back({.code = code,
                         .severity = Severity::warning,
                         .object = std::move(object),
                         .evidence = std::move(evidence),
                         .remedy = std::move(remedy),
                         .cause = code,
                         .value = value,
                         .limit = static_cast<double>(limit)});
    }

    Clients const& m_clients;
    ClientLimits const& m_limits;
    std::vector<Finding>& m_out;
};

} // namespace

void add_client_findings(Snapshot const& snapshot, Rules const& rules, std::vector<Finding>& out)
{
    if (snapshot.clients) {
        ClientRules(*snapshot.clients, rules.clients, out).apply();
    }
}

} // namespace rmqha::health
