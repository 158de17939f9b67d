#include "config/node.hpp"

#include "base/digest.hpp"
#include "base/error.hpp"
#include "base/spelling.hpp"
#include "base/tunnel.hpp"
#include "base/units.hpp"
#include "config/node_login.hpp"
#include "tunnel/via.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <tuple>

namespace rmqha::config {

using base::Error;
using base::ExitCode;

namespace {

constexpr int k_most_weight = 1000;

std::vector<std::string> const& node_keys()
{
    static std::vector<std::string> const keys{"management", "prometheus", "weight", "name", "ssh", "zone"};
    return keys;
}

[[noreturn]] void refuse(std::string const& message, base::Advice hint)
{
    throw Error(ExitCode::usage, message, std::move(hint));
}

bool is_number(std::string_view text)
{
    return !text.empty() && std::ranges::all_of(text, [](unsigned char c) { return std::isdigit(c) != 0; });
}

std::uint16_t port_of(std::string_view text, std::string_view what)
{
    auto const port = base::parse_integer(text, 1, 65535);
    if (!port) { // anything but a number may be the password of user:password
        refuse(fmt::format("{}{}: must be a number from 1 to 65535", what,
                           is_number(text) ? fmt::format(" \"{}\"", text) : std::string()),
               {});
    }
    return static_cast<std::uint16_t>(*port);
}

bool is_host_name(std::string_view host)
{
    return !host.empty() && host.front() != '-' && std::ranges::all_of(host, [](unsigned char c) {
        return std::isalnum(c) != 0 || c == '.' || c == '-' || c == '_' || c >= 0x80;
    });
}

bool is_ipv6(std::string_view host)
{
    return host.find(':') != std::string_view::npos &&
           std::ranges::all_of(host.substr(0, host.find('%')),
                               [](unsigned char c) { return std::isxdigit(c) != 0 || c == ':' || c == '.'; });
}

void read_address(std::string_view text, Node& node)
{
    auto host = text;
    std::string_view rest;
    if (text.starts_with('[')) {
        auto const end = text.find(']');
        if (end == std::string_view::npos || !is_ipv6(text.substr(1, end - 1))) {
            refuse(fmt::format("host \"{}\": not an IPv6 address in brackets", text),
                   "Write it as [2001:db8::1]:5672.");
        }
        host = text.substr(1, end - 1);
        rest = text.substr(end + 1);
    } else {
        if (text.find("://") != std::string_view::npos) {
            refuse("unexpected URI", "Give URIs with --uri."); // not quoted: it may hold a password
        }
        if (std::ranges::count(text, ':') > 1) {
            refuse(fmt::format("host \"{}\": an IPv6 address needs brackets", text), "Write it as [2001:db8::1]:5672.");
        }
        host = text.substr(0, text.find(':'));
        rest = text.substr(host.size());
        if (!is_host_name(host)) {
            refuse(fmt::format("host \"{}\": not a host name or address", host), {});
        }
    }
    node.host = host;
    if (!rest.empty()) {
        if (rest.front() != ':') {
            refuse(fmt::format("host \"{}\": unexpected \"{}\" after the address", text, rest), {});
        }
        node.port = port_of(rest.substr(1), "port");
    }
}

bool is_path(std::string_view path)
{
    return std::ranges::none_of(path, [](unsigned char c) { return c <= ' ' || c == '?' || c == '#' || c == 0x7f; });
}

void read_service(std::string_view text, std::string const& what, Node const& node, Service& service,
                  std::uint16_t& port)
{
    auto rest = text;
    for (auto const& [scheme, tls, usual] : {std::tuple("http://", false, 80), {"https://", true, 443}}) {
        if (rest.starts_with(scheme)) {
            rest.remove_prefix(std::string_view(scheme).size());
            service.tls = tls;
            port = static_cast<std::uint16_t>(usual);
        }
    }
    auto const address = rest.substr(0, rest.find('/'));
    auto path = rest.substr(address.size());
    if (!is_path(path)) {
        refuse(fmt::format("{} path \"{}\": invalid", what, path), "Write it as /PATH, percent-encoded.");
    }
    path.remove_suffix(path.size() - std::min(path.find_last_not_of('/') + 1, path.size()));
    service.path = path;
    if (is_number(address) && !service.tls) {
        port = port_of(address, what + " port");
    } else if (!address.empty() || service.tls || path.empty()) {
        Node at; // checked as a node's address is
        read_address(address, at);
        service.host = at.host == node.host ? std::string() : at.host;
        port = at.port != 0 ? at.port : port;
    }
}

/// What read_service() reads; empty where everything is as usual.
std::string service_text(Node const& node, Service const& service, std::uint16_t port)
{
    if (service.host.empty() && !service.tls) {
        return (port == 0 ? std::string() : std::to_string(port)) + service.path;
    }
    return fmt::format("{}{}{}",
                       !service.tls   ? ""
                       : *service.tls ? "https://"
                                      : "http://",
                       label({.host = service.host.empty() ? node.host : service.host, .port = port, .name = {}}),
                       service.path);
}

void read_part(std::string_view part, Node& node)
{
    auto const equals = part.find('=');
    auto const key = part.substr(0, equals);
    if (equals == std::string_view::npos || std::ranges::find(node_keys(), key) == node_keys().end()) {
        refuse(fmt::format("node option \"{}\": must be one of management=, prometheus=, weight=, name=, ssh=, zone=",
                           key),
               equals == std::string_view::npos
                   ? "Repeat the option for each node."
                   : "The form is HOST[:PORT][,management=PORT][,weight=N]." + base::did_you_mean(key, node_keys()));
    }
    auto const value = part.substr(equals + 1);
    if (key == "management") {
        read_service(value, "management", node, node.management, node.management_port);
    } else if (key == "prometheus") {
        read_service(value, "prometheus", node, node.prometheus, node.prometheus_port);
    } else if (key == "weight") {
        auto const weight = base::parse_integer(value, 1, k_most_weight);
        if (!weight) {
            refuse(fmt::format("weight \"{}\": must be a number from 1 to {}", value, k_most_weight), {});
        }
        node.weight = static_cast<int>(*weight);
    } else if (key == "ssh") {
        auto const at = value.rfind('@');
        if (at == 0 || value.starts_with('-')) {
            refuse(fmt::format("ssh \"{}\": must have the form USER@HOST:PORT", value), {});
        }
        Node host; // checked as a node's address is
        read_address(at == std::string_view::npos ? value : value.substr(at + 1), host);
        node.ssh = value;
    } else if (key == "zone") {
        constexpr auto* k_allowed = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-.";
        if (value.empty() || value.find_first_not_of(k_allowed) != std::string_view::npos) {
            refuse(fmt::format(R"(zone "{}": must consist of letters, digits, "-", "_" and ".")", value), {});
        }
        node.zone = value;
    } else {
        auto const at = value.find('@');
        if (at == 0 || at == std::string_view::npos || at + 1 == value.size()) {
            refuse(fmt::format("node name \"{}\": must have the form rabbit@host", value), {});
        }
        node.name = value;
    }
}

} // namespace

std::string label(Node const& node)
{
    return tunnel::authority(node.host, node.port);
}

std::vector<std::string> labels(std::vector<Node> const& nodes)
{
    std::vector<std::string> all;
    std::ranges::transform(nodes, std::back_inserter(all), label);
    return all;
}

std::string full_address(Node const& node)
{
    return node.tunnel ? fmt::format("{} via {}", label(node), node.tunnel->label()) : label(node);
}

std::string file_name(std::vector<Node> const& nodes)
{
    std::vector<std::string> all(nodes.size());
    std::ranges::transform(nodes, all.begin(), full_address);
    std::ranges::sort(all);
    return fmt::format("{:016x}.json", base::digest(fmt::format("{}", fmt::join(all, "\n"))));
}

bool may_hold_login(std::string_view text)
{
    for (auto at = text.find('@'); at != std::string_view::npos; at = text.find('@', at + 1)) {
        auto const part = text.substr(text.substr(0, at).rfind(',') + 1);
        if (!part.starts_with("name=") && !part.starts_with("ssh=")) {
            return true;
        }
    }
    return false;
}

Node parse_node(std::string_view text)
{
    auto end = text.find(',');
    bool const is_uri = text.substr(0, end).find("://") != std::string_view::npos; // refused with its own hint
    if (!is_uri && may_hold_login(text)) {
        refuse("a node cannot include a user or password", // not quoted
               "Give the user with --user and the password with --password-file, or both with --uri.");
    }
    Node node;
    read_address(text.substr(0, end), node);
    while (end != std::string_view::npos) {
        text.remove_prefix(end + 1);
        end = text.find(',');
        read_part(text.substr(0, end), node);
    }
    return node;
}

std::string to_text(Node const& node)
{
    auto text = label(node);
    if (auto const where = service_text(node, node.management, node.management_port); !where.empty()) {
        text += ",management=" + where;
    }
    if (auto const where = service_text(node, node.prometheus, node.prometheus_port); !where.empty()) {
        text += ",prometheus=" + where;
    }
    if (node.weight != 1) {
        text += fmt::format(",weight={}", node.weight);
    }
    if (!node.name.empty()) {
        text += fmt::format(",name={}", node.name);
    }
    if (!node.ssh.empty()) {
        text += fmt::format(",ssh={}", node.ssh);
    }
    if (!node.zone.empty()) {
        text += fmt::format(",zone={}", node.zone);
    }
    return text;
}

std::string_view to_string(Strategy strategy)
{
    return strategy_names().at(static_cast<std::size_t>(strategy));
}

Strategy parse_strategy(std::string_view text)
{
    auto const& names = strategy_names();
    auto const found = std::ranges::find(names, text);
    if (found == names.end()) {
        refuse(fmt::format("no such strategy: \"{}\"", text),
               fmt::format("The strategies are {}.{}", fmt::join(names, ", "), base::did_you_mean(text, names)));
    }
    return static_cast<Strategy>(found - names.begin());
}

std::vector<std::string> const& strategy_names()
{
    // In the order of enum Strategy.
    static std::vector<std::string> const names{"round_robin", "weighted_round_robin", "random", "health_based",
                                                "in_order"};
    return names;
}

} // namespace rmqha::config
