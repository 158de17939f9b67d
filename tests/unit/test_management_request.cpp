#include "base/encoding.hpp"
#include "management/request.hpp"
#include "support/catch.hpp"

using namespace rmqha;
using namespace rmqha::management;

namespace {

config::Node node_at(std::string const& host)
{
    config::Node node;
    node.host = host;
    node.management_port = 15672;
    node.prometheus_port = 15692;
    return node;
}

} // namespace

TEST_CASE("names are percent-encoded as one segment")
{
    CHECK(base::percent_encoded("/") == "%2F");
    CHECK(base::percent_encoded("a-b_c.d~1") == "a-b_c.d~1");
    CHECK(base::percent_encoded("x y%z?\xC3\xA9") == "x%20y%25z%3F%C3%A9");
}

TEST_CASE("management requests carry credentials, metrics requests do not")
{
    Access access;
    access.credentials = {.user = "ops", .password = "secret"};
    auto const api = get(node_at("rabbit1"), access, path::k_whoami);
    CHECK(api.url == "http://rabbit1:15672/api/whoami");
    CHECK(api.credentials.user == "ops");
    auto const metrics = get_metrics(node_at("rabbit1"), access, path::k_metrics);
    CHECK(metrics.url == "http://rabbit1:15692/metrics");
    CHECK(metrics.credentials.user.empty());
    CHECK(metrics.credentials.password.empty());
}

TEST_CASE("requests go where the node has its management API and its metrics")
{
    Access access;
    access.tls = {.enabled = true, .server_name = "rabbit"};
    auto node = node_at("rabbit1");
    node.management = {.host = "mq.example.com", .path = "/rabbitmq", .tls = true};
    node.management_port = 443;
    node.prometheus = {.host = "10.1.0.1", .path = "/mq"};
    auto const api = get(node, access, path::k_whoami);
    CHECK(api.url == "https://mq.example.com:443/rabbitmq/api/whoami");
    CHECK(api.tls.server_name.empty());
    CHECK(management_label(node) == "mq.example.com:443/rabbitmq");
    CHECK(get_metrics(node, access, path::k_raft_indexes).url == "http://10.1.0.1:15692/mq/detailed?family=ra_metrics");
    node.management.tls = false;
    CHECK(get(node, access, path::k_whoami).url == "http://mq.example.com:443/rabbitmq/api/whoami");
}

TEST_CASE("TLS turns the API and metrics to https, but not the plain port of metrics; IPv6 gets brackets")
{
    Access access;
    access.tls.enabled = true;
    config::Node node = node_at("::1");
    CHECK(get(node, access, path::k_whoami).url == "https://[::1]:15672/api/whoami");
    CHECK(get_metrics(node, access, path::k_metrics).url == "http://[::1]:15692/metrics");
    node.prometheus_port = 15691;
    CHECK(get_metrics(node, access, path::k_metrics).url == "https://[::1]:15691/metrics");
    CHECK(get_metrics(node, {}, path::k_metrics).url == "https://[::1]:15691/metrics");
    node.prometheus_port = 9;
    CHECK(get_metrics(node, access, path::k_metrics).url == "https://[::1]:9/metrics");
    CHECK(get_metrics(node, {}, path::k_metrics).url == "http://[::1]:9/metrics");
}
