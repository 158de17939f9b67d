#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::base {
class Tunnel;
}

namespace rmqha::config {

/// Where one of a node's HTTP services is to be found, when that is not where AMQP is: on a network of its own, behind
/// a load balancer or an ingress.
struct Service {
    std::string host{};        ///< empty: the node's own
    std::string path{};        ///< "/rabbitmq", without a slash at the end
    std::optional<bool> tls{}; ///< nothing: as AMQP

    bool operator==(Service const&) const = default;
};

/// A cluster node as the user names it. A port of 0 means "the default": 5672 or 5671 with TLS for AMQP, 15672 or 15671
/// for management, 15692 or 15691 for Prometheus; resolve() fills them in, so modules only ever see real ports.
/// A cluster that has TLS but serves Prometheus without is named with prometheus=15692.
struct Node {
    std::string host;
    std::uint16_t port = 0;
    std::uint16_t management_port = 0;
    std::uint16_t prometheus_port = 0;
    int weight = 1;       ///< 1 to 1000; share of connections under weighted_round_robin, and weight in availability
    std::string name;     ///< Erlang node name (rabbit@host); empty when not given
    std::string ssh{};    ///< where its own tools are run, as [USER@]HOST[:PORT]; empty: at `host`
    Service management{}; ///< its path stands before "/api"
    Service prometheus{}; ///< its path stands in place of "/metrics"
    std::shared_ptr<base::Tunnel> tunnel{}; ///< to all its ports; null: they are reached directly
    std::string zone{};                     ///< empty when not given

    bool operator==(Node const&) const = default;
};

/// "host:port", with brackets around IPv6: how messages name a node. Without ":port" when the port is 0.
std::string label(Node const& node);
std::vector<std::string> labels(std::vector<Node> const& nodes);

/// label(), and its tunnel if it has one: equal addresses behind different tunnels are different nodes.
std::string full_address(Node const& node);

/// What files about these nodes are called: the same in whatever order they are given.
std::string file_name(std::vector<Node> const& nodes);

/// Reads HOST[:PORT][,management=WHERE][,prometheus=WHERE][,weight=N][,name=rabbit@host][,ssh=[USER@]HOST[:PORT]]
/// [,zone=NAME]; IPv6 in brackets. WHERE is PORT[/PATH], HOST[:PORT][/PATH], /PATH, or a URL:
/// http[s]://HOST[:PORT][/PATH].
/// Throws Error(usage) quoting the offending part, unless that may hold a password.
Node parse_node(std::string_view text);

/// The text parse_node() reads back as the same node.
std::string to_text(Node const& node);

/// How a node is chosen among several.
enum class Strategy { round_robin, weighted_round_robin, random, health_based, in_order };

std::string_view to_string(Strategy strategy);
/// Throws Error(usage) naming the nearest known strategy.
Strategy parse_strategy(std::string_view text);
/// Every strategy's name, for help and completion.
std::vector<std::string> const& strategy_names();

} // namespace rmqha::config
