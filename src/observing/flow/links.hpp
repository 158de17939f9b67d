#pragma once

#include "base/advice.hpp"
#include "config/node.hpp"
#include "flow/facts.hpp"
#include "management/answer.hpp"

#include <nlohmann/json_fwd.hpp>

/// Shovels and federation links as the management API reports them. Pure.
namespace rmqha::flow {

/// Need the plugins rabbitmq_shovel_management and rabbitmq_federation_management.
inline constexpr char const* k_shovels_path = "/api/shovels";
inline constexpr char const* k_federation_links_path = "/api/federation-links";
/// Needs the tag policymaker or administrator.
inline constexpr char const* k_shovel_parameters_path = "/api/parameters/shovel";
inline constexpr char const* k_plugins_path = "/api/nodes?columns=name,enabled_plugins";

/// Reads k_plugins_path: whether some node is known to have rabbitmq_shovel enabled.
bool has_shovel_plugin(http::Result const& result);

/// "host:port" of this cluster's AMQP listeners. An end of a shovel is local if its URI has one of them, or no host.
using Addresses = std::set<std::string>;

/// Adds a listener under the name of its host, and as a node sees its own.
void add_address(Addresses& addresses, std::string const& host, std::string const& port);
Addresses addresses_of(std::vector<config::Node> const& nodes);

/// The vhost of this cluster that the URI `key` of a shovel or upstream names; nothing if it leads elsewhere.
std::optional<std::string> local_vhost(nlohmann::json const& settings, std::string const& key, Addresses const& local);

/// Of the parameter that defines a shovel or an upstream.
std::string parameter_path(Link const& owner);

/// The shovels that have a status, each once.
management::Answer<std::vector<Link>> read_shovels(http::Result const& result, Addresses const& local);

/// The shovels that are defined, all as missing.
management::Answer<std::vector<Link>> read_shovel_parameters(http::Result const& result, Addresses const& local);

/// Adds the defined shovels that have no status, and the queues of those whose status names none.
void add_defined_shovels(std::vector<Link>& shovels, std::vector<Link> const& defined);

management::Answer<std::vector<Link>> read_federation_links(http::Result const& result);

/// `shovel "s" in vhost "v"`, `federation upstream "u" in vhost "v"`: the same for all links to one upstream.
std::string owner_label(Link const& link);

/// The same, with what is federated. It identifies the link.
std::string link_label(Link const& link);

/// "running", "blocked", "not running", or the broker's word for another state.
std::string state_word(Link const& link);
/// The command that restarts it.
base::Advice restart_command(Link const& link);

/// The link that this connection belongs to, as far as its name shows: only kind, vhost and name are set.
std::optional<Link> link_of(Connection const& connection);

} // namespace rmqha::flow
