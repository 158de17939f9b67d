#include "flow/links.hpp"

#include "base/error.hpp"
#include "base/secrets.hpp"
#include "base/shell.hpp"
#include "config/uri.hpp"
#include "management/fields.hpp"
#include "management/request.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::flow {

namespace {

/// The vhost that an AMQP URI names in this cluster; nothing if it leads elsewhere, or cannot be read.
std::optional<std::string> vhost_in(std::string const& uri, Addresses const& local)
{
    auto const scheme = uri.find("://");
    if (scheme == std::string::npos) {
        return std::nullopt;
    }
    auto const rest = uri.substr(scheme + 3, uri.find('?') - scheme - 3);
    auto const path = std::min(rest.find('/'), rest.size());
    auto address = rest.substr(0, path);
    address.erase(0, address.rfind('@') + 1); // npos + 1 is 0
    if (!address.empty() && (!address.contains(':') || address.ends_with(']'))) {
        address += uri.starts_with("amqps") ? ":5671" : ":5672";
    }
    if (!address.empty() && !local.contains(address)) {
        return std::nullopt;
    }
    try {
        auto const parts = config::parse_uris({"amqp://localhost" + rest.substr(path)});
        return parts.contains("vhost") ? parts.at("vhost").back() : "/";
    } catch (base::Error const&) {
        return std::nullopt;
    }
}

std::optional<QueueKey> local_queue(nlohmann::json const& shovel, std::string const& end, Addresses const& local)
{
    auto const vhost = local_vhost(shovel, end + "uri", local);
    auto const queue = management::text(shovel, (end + "queue").c_str());
    return vhost && !queue.empty() ? std::optional(QueueKey(*vhost, queue)) : std::nullopt;
}

/// The broker's reasons are Erlang terms over many lines.
std::string short_error(std::string const& reason)
{
    constexpr std::size_t k_longest_error = 160;
    std::string line;
    for (char const c : base::without_secrets(reason)) {
        bool const blank = c == ' ' || c == '\n';
        if (!blank || !line.ends_with(' ')) {
            line += blank ? ' ' : c;
        }
    }
    if (line.size() > 1 && line.front() == '"' && line.back() == '"') {
        line = line.substr(1, line.size() - 2);
    }
    return line.size() > k_longest_error ? line.substr(0, k_longest_error) + "..." : line;
}

auto find_shovel(std::vector<Link>& shovels, Link const& wanted)
{
    return std::ranges::find_if(shovels,
                                [&](Link const& one) { return one.vhost == wanted.vhost && one.name == wanted.name; });
}

} // namespace

void add_address(Addresses& addresses, std::string const& host, std::string const& port)
{
    addresses.insert({host + ":" + port, "localhost:" + port, "127.0.0.1:" + port});
}

Addresses addresses_of(std::vector<config::Node> const& nodes)
{
    Addresses addresses;
    for (auto const& node : nodes) {
        add_address(addresses, node.host, std::to_string(node.port));
    }
    return addresses;
}

std::optional<std::string> local_vhost(nlohmann::json const& settings, std::string const& key, Addresses const& local)
{
    auto const uris = management::texts(settings, key.c_str()).known();
    return vhost_in(uris.empty() ? management::text(settings, key.c_str()) : uris.front(), local);
}

std::string parameter_path(Link const& owner)
{
    return management::path_of(owner.kind == Link::Kind::shovel ? k_shovel_parameters_path
                                                                : "/api/parameters/federation-upstream",
                               owner.vhost, owner.name);
}

management::Answer<std::vector<Link>> read_shovels(http::Result const& result, Addresses const& local)
{
    std::vector<Link> shovels;
    auto const problem = management::for_each_item(result, [&](nlohmann::json const& item) {
        Link link{.vhost = management::text(item, "vhost"),
                  .name = management::text(item, "name"),
                  .state = Link::State::down,
                  .status = management::text(item, "state"),
                  .error = short_error(management::text(item, "reason")),
                  .source = local_queue(item, "src_", local),
                  .target = local_queue(item, "dest_", local),
                  .since = management::text(item, "timestamp")};
        if (link.status == "blocked" || management::text(item, "blocked_status") == "blocked") {
            link.state = Link::State::blocked;
        } else if (link.status == "running" || link.status == "flow") {
            link.state = Link::State::running;
        }
        auto const known = find_shovel(shovels, link); // the node that ran it before may still list it
        if (known == shovels.end()) {
            shovels.push_back(std::move(link));
        } else if (link.state < known->state) {
            *known = std::move(link);
        }
    });
    return problem ? management::Answer<std::vector<Link>>(*problem) : shovels;
}

management::Answer<std::vector<Link>> read_shovel_parameters(http::Result const& result, Addresses const& local)
{
    return management::named_list_of<Link>(result, [&](nlohmann::json const& item) {
        auto const& value = management::object_in(item, "value");
        return Link{.vhost = management::text(item, "vhost"),
                    .name = management::text(item, "name"),
                    .state = Link::State::missing,
                    .source = local_queue(value, "src-", local),
                    .target = local_queue(value, "dest-", local)};
    });
}

bool has_shovel_plugin(http::Result const& result)
{
    auto const nodes = management::named_list_of<int>(result, [](nlohmann::json const& node) {
        auto const plugins = management::texts(node, "enabled_plugins");
        return plugins ? static_cast<int>(std::ranges::count(*plugins, "rabbitmq_shovel")) : 0;
    });
    return value_of(nodes) != nullptr && std::ranges::count(*value_of(nodes), 1) > 0;
}

void add_defined_shovels(std::vector<Link>& shovels, std::vector<Link> const& defined)
{
    for (auto const& one : defined) {
        if (auto const known = find_shovel(shovels, one); known == shovels.end()) {
            shovels.push_back(one);
        } else {
            known->source = known->source ? known->source : one.source;
            known->target = known->target ? known->target : one.target;
        }
    }
}

management::Answer<std::vector<Link>> read_federation_links(http::Result const& result)
{
    return management::list_of<Link>(result, [](nlohmann::json const& item) {
        bool const is_queue = management::text(item, "type") == "queue";
        auto const name = management::text(item, is_queue ? "queue" : "exchange");
        auto const vhost = management::text(item, "vhost");
        auto const status = management::text(item, "status");
        return Link{.kind = Link::Kind::federation,
                    .vhost = vhost,
                    .name = management::text(item, "upstream"),
                    .state = status == "running" ? Link::State::running : Link::State::down,
                    .status = status,
                    .error = short_error(management::text(item, "error")),
                    .target = is_queue ? std::optional(QueueKey(vhost, name)) : std::nullopt,
                    .federated = topology::Object{is_queue ? topology::Kind::queue : topology::Kind::exchange, name},
                    .id = management::text(item, "id"),
                    .node = management::text(item, "node"),
                    .since = management::text(item, "timestamp")};
    });
}

std::string owner_label(Link const& link)
{
    return fmt::format(R"({} "{}"{})", link.kind == Link::Kind::shovel ? "shovel" : "federation upstream", link.name,
                       link.vhost.empty() ? "" : fmt::format(R"( in vhost "{}")", link.vhost));
}

std::string link_label(Link const& link)
{
    return link.federated ? fmt::format("link of {} to {}", title_of(*link.federated), owner_label(link))
                          : owner_label(link);
}

base::Advice restart_command(Link const& link)
{
    if (link.vhost.empty()) {
        return "restart its node, as it is a static shovel";
    }
    return base::command("rmqha setup restart --vhost {} {} {name}", link.vhost,
                         link.kind == Link::Kind::shovel ? "shovel" : "upstream", link.name);
}

std::string state_word(Link const& link)
{
    return link.state == Link::State::missing   ? "not running"
           : link.state == Link::State::blocked ? "blocked"
                                                : link.status;
}

std::optional<Link> link_of(Connection const& connection)
{
    constexpr std::string_view k_shovel = "Shovel ";
    constexpr std::string_view k_federation = "Federation link (upstream: ";
    auto const& name = connection.given_name;
    if (name.starts_with(k_shovel)) {
        return Link{.vhost = connection.vhost, .name = name.substr(k_shovel.size())};
    }
    if (name.starts_with(k_federation)) {
        auto const rest = name.substr(k_federation.size());
        return Link{.kind = Link::Kind::federation,
                    .vhost = connection.vhost,
                    .name = rest.substr(0, rest.rfind(", policy: "))};
    }
    return std::nullopt;
}

} // namespace rmqha::flow
