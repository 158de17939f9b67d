#include "base/error.hpp"
#include "base/units.hpp"
#include "deploy/broker_conf.hpp"
#include "deploy/deploy.hpp"
#include "deploy/template.hpp"
#include "support/catch.hpp"

#include <algorithm>

using namespace rmqha;
using Catch::Contains;

namespace {

deploy::Cluster cluster_of(std::vector<std::string> hosts, release::Series series = {4, 2})
{
    return {.name = "mq", .series = series, .hosts = std::move(hosts), .plugins = {}, .memory = 1024ULL * 1024 * 1024};
}

std::string text_of(std::vector<deploy::File> const& files, std::string const& path)
{
    auto const file = std::ranges::find(files, path, &deploy::File::path);
    REQUIRE(file != files.end());
    return file->text;
}

/// A key that nothing was put in place of.
bool has_keys_left(std::string const& text)
{
    for (auto at = text.find('%'); at != std::string::npos; at = text.find('%', at + 1)) {
        auto const end = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz_", at + 1);
        if (end != std::string::npos && end > at + 1 && text[end] == '%') {
            return true;
        }
    }
    return false;
}

} // namespace

TEST_CASE("a template: values keep their line's indent, and an empty one takes its line away")
{
    CHECK(deploy::filled("a:\n  %list%\n  %none%\nb %x%%x%\n", {{"list", "1\n\n2"}, {"none", ""}, {"x", "%list%"}}) ==
          "a:\n  1\n\n  2\nb %list%%list%\n");
    CHECK(deploy::filled("100 % of %unknown% 5%", {{"x", "1"}}) == "100 % of %unknown% 5%");
}

TEST_CASE("what a cluster survives: a majority is needed, and zones hold parts of it")
{
    CHECK(deploy::survival(1) == "One node cannot lose any: use 3.");
    CHECK(deploy::survival(3) == "3 nodes keep serving when 1 of them is down.");
    CHECK_THAT(deploy::survival(4), Contains("when 1 of them is down. So do 3"));
    auto const zones = deploy::spread(5, {"a", "b", "c"});
    CHECK(zones[0].nodes == 2);
    CHECK(zones[2].nodes == 1);
    CHECK_THAT(deploy::survival(zones), Contains("any one of these zones is lost"));
    CHECK_THAT(deploy::survival(deploy::spread(3, {"a", "b"})),
               Contains("keeps serving without b, and stops without a"));
    CHECK_THAT(deploy::survival(deploy::spread(4, {"a", "b"})), Contains("stops serving when any of these zones"));
}

TEST_CASE("rabbitmq.conf has what its release takes")
{
    auto const conf = [](release::Series series) { return deploy::broker_conf(cluster_of({"a", "b", "c"}, series)); };
    CHECK_THAT(conf({3, 10}),
               Contains("cluster_partition_handling = pause_minority") && !Contains("default_queue_type"));
    CHECK_THAT(conf({4, 0}), Contains("cluster_partition_handling") && Contains("default_queue_type = quorum"));
    CHECK_THAT(conf({4, 3}), !Contains("cluster_partition_handling") && Contains("nodes.3 = rabbit@c\n") &&
                                 Contains("vm_memory_high_watermark.absolute = 614MiB"));
    auto unlimited = cluster_of({"a"});
    unlimited.memory.reset();
    CHECK_THAT(deploy::broker_conf(unlimited), Contains("vm_memory_high_watermark.relative"));
}

TEST_CASE("secrets are in secret files only, and no key is left in any file")
{
    deploy::Secrets const secrets{.cookie = "c00kie", .password = "pa55word"};
    auto const hosts = deploy::kubernetes_hosts("mq", "prod", 3);
    CHECK(hosts.back() == "mq-2.mq-nodes.prod");
    deploy::Kubernetes const pods{.cluster = cluster_of(hosts, {3, 13}),
                                  .name_space = "prod",
                                  .disk = 1ULL << 40U,
                                  .storage_class = "fast",
                                  .zones = {"a", "b", "c"},
                                  .monitor_image = "registry/rmqha"};
    auto all = deploy::files_of(deploy::Compose{cluster_of(deploy::compose_hosts("mq", 3)), "registry/rmqha"}, secrets);
    for (auto const& files : {deploy::files_of(pods, secrets), deploy::files_for_operator(pods),
                              deploy::files_for_systemd(cluster_of({"a.example.com"}), secrets)}) {
        all.insert(all.end(), files.begin(), files.end());
    }
    int secret = 0;
    for (auto const& file : all) {
        CAPTURE(file.path);
        CHECK_FALSE(has_keys_left(file.text));
        bool const tells = file.text.contains("c00kie") || file.text.contains("pa55word");
        CHECK(tells == file.secret());
        secret += tells ? 1 : 0;
    }
    CHECK(secret == 7);
}

TEST_CASE("for Kubernetes: what only old releases need, and what was asked for")
{
    deploy::Kubernetes wanted{.cluster = cluster_of(deploy::kubernetes_hosts("mq", "default", 3), {3, 13}),
                              .name_space = "default",
                              .disk = 1ULL << 34U,
                              .storage_class = "",
                              .zones = {},
                              .monitor_image = ""};
    auto text = text_of(deploy::files_of(wanted, {}), "rabbitmq.yaml");
    CHECK_THAT(text, Contains("await_online_synchronized_mirror") && !Contains("topologySpread") &&
                         !Contains("storageClassName") && !Contains("kind: Deployment"));
    wanted.cluster.series = {4, 2};
    wanted.zones = {"a", "b"};
    text = text_of(deploy::files_of(wanted, {}), "rabbitmq.yaml");
    CHECK_THAT(text,
               !Contains("synchronized_mirror") && Contains("values: [\"a\", \"b\"]") && Contains("topologySpread"));
}

TEST_CASE("pods meet the standard \"restricted\", have a place for logs, and the monitor has a user of its own")
{
    deploy::Kubernetes const wanted{.cluster = cluster_of(deploy::kubernetes_hosts("mq", "prod", 1), {3, 12}),
                                    .name_space = "prod",
                                    .disk = 1ULL << 34U,
                                    .storage_class = "",
                                    .zones = {},
                                    .monitor_image = "rmqha",
                                    .tool_context = "staging"};
    auto const files = deploy::files_of(wanted, {.cookie = "c", .password = "p", .monitor_password = "m"});
    auto const text = text_of(files, "rabbitmq.yaml");
    CHECK(text.find("seccompProfile") < text.find("kind: Deployment"));
    CHECK(text.rfind("seccompProfile") > text.find("kind: Deployment"));
    CHECK_THAT(text, Contains("mountPath: /var/log/rabbitmq") && Contains("RMQHA_USER, value: monitor") &&
                         !Contains("key: password"));
    CHECK_THAT(text_of(files, "rmqha.toml"), Contains("namespace = \"prod\"\ncontext = \"staging\"\n"));
    CHECK_THAT(text_of(files, "rmqha.toml"), Contains("\"mq-0.mq-nodes.prod,name=rabbit@mq-0.mq-nodes.prod\""));
    auto const secrets = text_of(files, "secrets.yaml");
    CHECK_THAT(secrets, Contains("default_users.monitor.password = m\n"));
    auto const read = deploy::secrets_in(secrets);
    CHECK(read.cookie + read.password + read.monitor_password == "cpm");
}

TEST_CASE("names that YAML would take for something else are quoted")
{
    deploy::Kubernetes wanted{.cluster = cluster_of({"a"}),
                              .name_space = "123",
                              .disk = 1ULL << 34U,
                              .storage_class = "on",
                              .zones = {"a"},
                              .monitor_image = "rmqha"};
    wanted.cluster.name = "no";
    for (auto const& files : {deploy::files_of(wanted, {}), deploy::files_for_operator(wanted)}) {
        CHECK_THAT(text_of(files, "rabbitmq.yaml"), !Contains(": no\n") && !Contains(": no}") && !Contains(": no,") &&
                                                        !Contains(": 123") && Contains("storageClassName: \"on\""));
    }
}

TEST_CASE("the operator is told to use its old startup probe where the broker lacks the new one")
{
    auto const text = [](release::Series series) {
        return deploy::files_for_operator({.cluster = cluster_of({"a"}, series),
                                           .name_space = "default",
                                           .disk = 1,
                                           .storage_class = "",
                                           .zones = {},
                                           .monitor_image = ""})
            .front()
            .text;
    };
    CHECK_THAT(text({4, 1}), Contains("\n  annotations: {rabbitmq.com/legacy-startup-probe: \"true\"}\nspec:"));
    CHECK_THAT(text({4, 2}), !Contains("annotations"));
}

TEST_CASE("the hint of the cluster's size is left out for the patches of 3.9 that refuse it")
{
    CHECK(deploy::peer_settings({"rabbit@a"}, {{3, 9}, 8}).size() == 2);
    CHECK(deploy::peer_settings({"rabbit@a"}, {{3, 9}, 9}).size() == 3);
}

TEST_CASE("hosts with dots need long node names")
{
    CHECK(deploy::files_for_systemd(cluster_of({"a", "b"}), {}).size() == 6);
    auto const files = deploy::files_for_systemd(cluster_of({"a.example.com"}), {});
    CHECK_THAT(text_of(files, "rabbitmq-env.conf"), Contains("USE_LONGNAME=true"));
    CHECK_THAT(text_of(files, "install"), Contains("install -m 644 rabbitmq-env.conf"));
}

TEST_CASE("haproxy.cfg: the example's servers become the cluster's")
{
    auto const file = deploy::haproxy_file("a\n    server x x:1\n    server y y:1\nb\n", {"r1", "r2"});
    CHECK(file.text == "a\n    server r1 r1:5672 agent-send \"rabbit@r1\\n\"\n"
                       "    server r2 r2:5672 agent-send \"rabbit@r2\\n\"\nb\n");
}

TEST_CASE("a firewall: addresses by family, and clients from everywhere unless they are named")
{
    auto const open = deploy::firewall_file({.nodes = {"10.0.0.1", "fd00::1"}, .clients = {}, .operators = {}}).text;
    CHECK_THAT(open,
               Contains("elements = { 10.0.0.1 }") && Contains("elements = { fd00::1 }") && !Contains("clients_only"));
    auto const closed =
        deploy::firewall_file({.nodes = {"10.0.0.1"}, .clients = {"10.1.0.0/16"}, .operators = {}}).text;
    CHECK_THAT(closed, Contains("ip saddr @clients4 accept") && Contains("15673-15676 } jump clients_only"));
    for (auto const* const wrong : {"rabbit1", "10.0.0.1/33", "10.0.0.1/", "10.0.0.0/8 }"}) {
        CHECK_THROWS_AS(deploy::firewall_file({.nodes = {wrong}, .clients = {}, .operators = {}}), base::Error);
    }
}
