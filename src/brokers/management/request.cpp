#include "management/request.hpp"

#include "base/encoding.hpp"
#include "base/pattern.hpp"
#include "management/types.hpp"

#include <fmt/core.h>

#include <cctype>

namespace rmqha::management {
namespace {

constexpr std::uint16_t k_prometheus_port = 15692;
constexpr std::uint16_t k_prometheus_tls_port = 15691;

http::Request request(bool tls, config::Node const& node, config::Service const& service, std::uint16_t port,
                      Access const& access, std::string const& path)
{
    auto const& host = service.host.empty() ? node.host : service.host;
    http::Request made;
    made.url =
        fmt::format("{}://{}{}", tls ? "https" : "http", config::label({.host = host, .port = port, .name = {}}), path);
    made.tls = access.tls;
    if (service.tls && !service.host.empty()) {
        made.tls.server_name.clear(); // a URL says itself for which name the certificate must be
    }
    made.connect_timeout = access.connect_timeout;
    made.route = {.tunnel = node.tunnel, .target = {host, port}};
    return made;
}

} // namespace

std::string path_of(std::string_view kind, std::string_view vhost, std::string_view name)
{
    return fmt::format("{}/{}/{}", kind, base::percent_encoded(vhost), base::percent_encoded(name));
}

std::string queue_path(std::string_view vhost, std::string_view name)
{
    return path_of("/api/queues", vhost, name);
}

std::string path_of(Queue const& queue)
{
    return queue_path(queue.vhost, queue.name);
}

std::string members_path_of(Queue const& queue)
{
    return path_of("/api/queues/quorum", queue.vhost, queue.name);
}

std::string memory_path(std::string_view node)
{
    return fmt::format("/api/nodes/{}/memory", base::percent_encoded(node));
}

std::string names_path(std::string_view kind, std::string_view vhost, std::string_view prefix)
{
    constexpr int k_most_names = 200;
    if (kind == "vhosts") {
        return path::k_vhosts;
    }
    if (kind == "nodes" || kind == "users") {
        return fmt::format("/api/{}?columns=name", kind);
    }
    auto list = fmt::format("/api/{}/{}", kind, base::percent_encoded(vhost));
    if (kind != "queues" && kind != "exchanges") {
        return list; // there are few
    }
    return fmt::format("{}?page=1&page_size={}&use_regex=true&name={}&columns=name", list, k_most_names,
                       base::percent_encoded("^" + base::escaped_pattern(prefix)));
}

bool has_address(std::string_view name)
{
    return !name.empty() && name != "." && name != "..";
}

std::string management_label(config::Node const& node)
{
    auto const& service = node.management;
    return config::label(
               {.host = service.host.empty() ? node.host : service.host, .port = node.management_port, .name = {}}) +
           service.path;
}

http::Request get(config::Node const& node, Access const& access, std::string const& path)
{
    auto const& service = node.management;
    auto made = request(service.tls.value_or(access.tls.enabled), node, service, node.management_port, access,
                        service.path + path);
    made.credentials = access.credentials;
    return made;
}

http::Request write(config::Node const& node, Access const& access, Write const& wanted)
{
    auto made = get(node, access, wanted.path);
    made.method = wanted.method;
    made.body = wanted.body;
    return made;
}

http::Request get_metrics(config::Node const& node, Access const& access, std::string const& path)
{
    constexpr std::string_view k_usual_path = path::k_metrics;
    auto const& service = node.prometheus;
    auto const port = node.prometheus_port;
    bool const tls =
        service.tls.value_or(port == k_prometheus_tls_port || (access.tls.enabled && port != k_prometheus_port));
    return request(tls, node, service, port, access,
                   service.path.empty() ? path : service.path + path.substr(k_usual_path.size()));
}

} // namespace rmqha::management
