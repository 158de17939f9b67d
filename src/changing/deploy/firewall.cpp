#include "base/address.hpp"
#include "base/error.hpp"
#include "deploy/deploy.hpp"
#include "deploy/template.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <charconv>

namespace rmqha::deploy {
namespace {

constexpr std::string_view k_rules = R"(#!/usr/sbin/nft -f
# Who may reach RabbitMQ on the nodes of this cluster. All other ports are left to other tables. On each node:
#
#     nft -f rabbitmq.nft
#
# To load it at each start, include it in /etc/nftables.conf. Loading it again replaces it.

table inet rabbitmq
delete table inet rabbitmq

table inet rabbitmq {
    %nodes%
    %clients%
    %operators%
    chain input {
        type filter hook input priority filter; policy accept;
        iif lo accept
        ct state established,related accept

        # epmd, the connections between nodes, RabbitMQ's tools: with the cookie, whoever gets here controls the cluster.
        tcp dport { 4369, 25672, 35672-35682 } jump nodes_only
        # Replication of streams. Other services in this range, such as Redis on 6379, are cut off too. To avoid that, narrow it
        # here and in rabbitmq.conf (stream.replication.port_range.min and .max).
        tcp dport 6000-6500 jump nodes_only

        # The management API, and metrics.
        tcp dport { 15671, 15672, 15691, 15692 } jump operators_only
        %client_rule%
    }

    chain nodes_only {
        %nodes_accept%
        drop
    }

    chain operators_only {
        %nodes_accept%
        %operators_accept%
        drop
    }
    %clients_chain%
}
)";

constexpr std::string_view k_client_rule = R"(
# AMQP, streams, MQTT, STOMP, and the last two over WebSockets, each with and without TLS.
tcp dport { 5671, 5672, 5551, 5552, 1883, 8883, 61613, 61614, 15673-15676 } jump clients_only)";

constexpr std::string_view k_clients_chain = R"(
chain clients_only {
    %nodes_accept%
    %clients_accept%
    drop
})";

/// 4 or 6, of an address or a network.
int version_of(std::string const& text)
{
    auto const slash = text.find('/');
    int const version = base::ip_version(text.substr(0, slash));
    int bits = 0;
    if (slash != std::string::npos) {
        auto const* const end = text.data() + text.size();
        auto const [rest, error] = std::from_chars(text.data() + slash + 1, end, bits);
        if (error != std::errc() || rest != end || bits < 0 || bits > (version == 4 ? 32 : 128)) {
            bits = -1;
        }
    }
    if (version == 0 || bits < 0) {
        throw base::Error(base::ExitCode::usage, fmt::format("\"{}\": not an IP address or network", text),
                          "A firewall needs addresses, such as 10.0.0.1, 10.0.0.0/24 or fd00::1.");
    }
    return version;
}

struct Sets {
    std::string definitions;
    std::string accepts;
};

/// A set for each family that has members, and the rules that accept them.
Sets sets_of(std::string_view name, std::vector<std::string> const& addresses)
{
    struct Family {
        int version;
        std::string_view suffix;
        std::string_view type;
        std::string_view match;
    };
    constexpr std::array k_families{Family{4, "4", "ipv4_addr", "ip"}, Family{6, "6", "ipv6_addr", "ip6"}};
    Sets sets;
    for (auto const& family : k_families) {
        std::vector<std::string> members;
        for (auto const& address : addresses) {
            if (version_of(address) == family.version) {
                members.push_back(address);
            }
        }
        if (!members.empty()) {
            sets.definitions +=
                fmt::format("set {}{} {{\n    type {}\n    flags interval\n    auto-merge\n    elements = "
                            "{{ {} }}\n}}\n",
                            name, family.suffix, family.type, fmt::join(members, ", "));
            sets.accepts += fmt::format("{} saddr @{}{} accept\n", family.match, name, family.suffix);
        }
    }
    return {without_last_line_end(sets.definitions), without_last_line_end(sets.accepts)};
}

} // namespace

File firewall_file(Firewall const& wanted)
{
    auto const nodes = sets_of("nodes", wanted.nodes);
    auto const clients = sets_of("clients", wanted.clients);
    auto const operators = sets_of("operators", wanted.operators);
    bool const limited = !wanted.clients.empty();
    auto const clients_chain =
        limited ? filled(k_clients_chain, {{"nodes_accept", nodes.accepts}, {"clients_accept", clients.accepts}}) : "";
    return {"rabbitmq.nft", filled(k_rules, {{"nodes", nodes.definitions},
                                             {"clients", clients.definitions},
                                             {"operators", operators.definitions},
                                             {"client_rule", limited ? std::string(k_client_rule) : ""},
                                             {"nodes_accept", nodes.accepts},
                                             {"operators_accept", operators.accepts},
                                             {"clients_chain", clients_chain}})};
}

} // namespace rmqha::deploy
