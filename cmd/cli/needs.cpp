#include "cmd/cli/needs.hpp"

#include <algorithm>
#include <array>
#include <stdexcept>

namespace rmqha::cmd {
namespace {

struct CommandNeeds {
    std::string_view commands;
    Need needs;
};

constexpr Need k_by_name = Need::login | Need::deadline | Need::json; ///< its arguments name the contexts
constexpr Need k_cluster = k_by_name | Need::nodes | Need::context;
constexpr Need k_amqp = Need::heartbeat | Need::strategy | Need::retries;
constexpr Need k_api = k_cluster | Need::vhost | Need::retries | Need::api_first;
constexpr Need k_client = k_cluster | Need::vhost | k_amqp | Need::only_amqp;
constexpr Need k_probing = k_cluster | Need::vhost | Need::heartbeat; ///< it logs in to each node once
constexpr Need k_sites = k_by_name | Need::refuses_nodes | Need::vhost | k_amqp;
constexpr Need k_local = Need::context | Need::json;

// The first row counts.
constexpr auto k_command_needs = std::to_array<CommandNeeds>({
    {"__*|completion|bench report", Need::nothing},
    {"publish", k_client | Need::publishing | Need::streaming},
    {"consume", k_client | Need::streaming},
    {"connect|queue declare", k_client},
    {"queue list|queue sync", k_api | Need::heartbeat},
    {"queue rebalance|queue repair", k_api | Need::heartbeat | Need::hosts},
    {"queue why", k_api | k_amqp | Need::hosts},
    {"queue load|queue move|queue copy|queue retry|queue migrate", k_api | k_amqp | Need::publishing},
    {"queue *", k_api | k_amqp},
    {"client *|setup list|setup export|setup backup", k_api},
    {"setup schema", Need::json},
    {"setup diff", k_by_name | Need::context | Need::vhost},
    {"policy list|policy show|policy export|policy explain|policy lint", k_api},
    {"setup *|policy *", k_api | k_amqp},
    {"monitor usage", k_cluster},
    {"monitor watch|monitor serve",
     Need::nodes | Need::context | Need::login | Need::deadline | Need::vhost | Need::heartbeat},
    {"monitor record|monitor views|monitor diff|failover detect|cluster tls check", k_probing},
    {"failover run", Need::nodes | Need::context | Need::login | Need::json | Need::vhost | Need::heartbeat},
    {"failover drill", k_probing | k_amqp | Need::publishing | Need::hosts | Need::streaming},
    {"failover history|cluster list|cluster tls init", Need::json},
    {"cluster up", k_local | Need::deadline},
    {"cluster down|cluster resume", k_local},
    {"cluster kill|cluster pause", k_local | Need::login},
    {"cluster stop|cluster restart", k_local | Need::login | Need::deadline},
    {"cluster ctl", Need::context | Need::deadline},
    {"cluster init compose|cluster init kubernetes", Need::json | Need::hosts},
    {"cluster init *", Need::json},
    {"monitor *|failover *|cluster *", k_probing | Need::hosts},
    {"site status", k_sites},
    {"site plan|site setup|site remove", k_sites | Need::hosts},
    {"site *", k_sites | Need::publishing},
    {"bench agent", Need::nodes | Need::context | Need::login | Need::deadline | Need::vhost | k_amqp |
                        Need::only_amqp | Need::streaming},
    {"bench stress|bench replication", k_client | Need::hosts | Need::streaming},
    {"bench *", k_client | Need::streaming},
    {"context list|context show", k_local},
    {"context set", Need::json | Need::vhost},
    {"context import *", k_by_name | Need::vhost | k_amqp | Need::publishing | Need::hosts | Need::streaming},
    {"context *", Need::json},
});

} // namespace

bool is_among(std::string const& command, std::string_view names)
{
    for (std::size_t at = 0; at < names.size();) {
        auto const name = names.substr(at, names.find('|', at) - at);
        if (name.ends_with('*') ? command.starts_with(name.substr(0, name.size() - 1)) : command == name) {
            return true;
        }
        at += name.size() + 1;
    }
    return false;
}

Need needs_of(std::string const& command)
{
    auto const* const row =
        std::ranges::find_if(k_command_needs, [&](CommandNeeds const& one) { return is_among(command, one.commands); });
    if (row == k_command_needs.end()) {
        throw std::logic_error("cmd/cli/needs.cpp has no row for " + command);
    }
    return row->needs;
}

} // namespace rmqha::cmd
