#include "discovery/cluster.hpp"
#include "support/error_of.hpp"
#include "support/recorded.hpp"

#include <algorithm>
#include <map>

using namespace rmqha;

namespace {

/// Answers by a word of the command line.
discovery::Tool tool_with(std::map<std::string, std::string> const& outputs)
{
    return [outputs](std::vector<std::string> const& argv) {
        auto const word = std::ranges::find_if(argv, [&](std::string const& one) { return outputs.contains(one); });
        return word != argv.end() ? outputs.at(*word) : throw base::Error(base::ExitCode::denied, "forbidden");
    };
}

discovery::Cluster pods_called(std::string const& name, std::map<std::string, std::string> secrets = {})
{
    secrets.insert({{"current-context", "lab\n"}, {"statefulsets", test::tool_output("statefulsets.json")}});
    return discovery::find_in_kubernetes({.name = name}, tool_with(secrets));
}

discovery::Cluster containers_called(std::string const& name, std::string const& daemon = "unix:///run/docker.sock")
{
    return discovery::find_in_docker(
        {.name = name}, tool_with({{"context", R"([{"Name":"lab","Endpoints":{"docker":{"Host":")" + daemon + "\"}}}]"},
                                   {"ps", "1\n2\n3\n"},
                                   {"container", test::tool_output("containers.json")}}));
}

} // namespace

TEST_CASE("the Operator's cluster is found with its default user, whose password stays in the secret")
{
    auto const cluster =
        pods_called("orders", {{"orders-default-user", R"({"data":{"username":"b3Bz","password":"eA=="}})"}});
    REQUIRE(cluster.nodes.size() == 3);
    CHECK(cluster.nodes[2].host == "orders-server-2.orders-nodes.shop");
    CHECK(cluster.nodes[2].name == "rabbit@orders-server-2.orders-nodes.shop");
    CHECK(cluster.place.at("runner.context").front() == "lab");
    CHECK(cluster.login.at("user").front() == "ops");
    CHECK(cluster.login.at("password_command")
              .front()
              .starts_with("kubectl --context lab -n shop get secret orders-def"));
}

TEST_CASE("Bitnami's cluster is found by the name of its release")
{
    auto const cluster = pods_called("mail", {{"mail-rabbitmq", R"({"data":{"rabbitmq-password":"eA=="}})"}});
    CHECK(cluster.nodes.at(0).name == "rabbit@mail-rabbitmq-0.mail-rabbitmq-headless.office.svc.cluster.local");
    CHECK(cluster.nodes.at(0).prometheus_port == 9419);
    CHECK(cluster.login.at("user").front() == "user");
    CHECK(cluster.access.contains("runner.home"));
}

TEST_CASE("a management port called mgmt is found")
{
    std::string const sets = R"({"items": [{"metadata": {"name": "mq"}, "spec": {"template": {"spec": {"containers":
        [{"name": "rabbitmq", "ports": [{"name": "mgmt", "containerPort": 8080}]}]}}}}]})";
    auto const tool = tool_with({{"current-context", "lab"}, {"statefulsets", sets}});
    CHECK(discovery::find_in_kubernetes({}, tool).nodes.at(0).management_port == 8080);
}

TEST_CASE("Bitnami's image has the usual variables for its login, unless its own are set")
{
    auto const login = [](std::string const& more) {
        auto const container =
            R"([{"Name":"/mq","State":{"Running":true},"HostConfig":{"NetworkMode":"host"},)"
            R"("Config":{"Hostname":"mq","Env":[)" +
            more + R"("BITNAMI_APP_NAME=rabbitmq","RABBITMQ_DEFAULT_USER=ann","RABBITMQ_DEFAULT_PASS=x"]}}])";
        return discovery::find_in_docker({}, tool_with({{"context", "[{}]"}, {"ps", "1\n"}, {"container", container}}))
            .login;
    };
    CHECK(login("").at("user").front() == "ann");
    CHECK_THAT(login("").at("password_command").front(), Catch::Contains("RABBITMQ_DEFAULT_PASS"));
    CHECK(login(R"("RABBITMQ_USERNAME=bob",)").at("user").front() == "bob");
}

TEST_CASE("of several clusters none is guessed, and a secret that may not be read is a warning")
{
    CHECK(test::error_of([] { pods_called(""); }).hint() == "Name one: orders -n shop, mail-rabbitmq -n office.");
    CHECK(test::error_of([] { pods_called("db"); }).code() == base::ExitCode::no);
    CHECK(pods_called("orders").warnings.size() == 1);
}

TEST_CASE("a Compose project is found with its stopped containers")
{
    auto const cluster = containers_called("");
    CHECK(config::labels(cluster.nodes) == std::vector<std::string>{"127.0.0.1:1", "127.0.0.1:3"});
    CHECK(cluster.access.at("runner.container").front() == "shop-{host}-1");
    CHECK(!cluster.login.at("password_command").front().contains("secret"));
    CHECK(containers_called("old").login.empty());
    CHECK(containers_called("shop", "ssh://me@host").access.at("via").front() == "ssh://me@host");
    CHECK(containers_called("shop", "tcp://host:2376").nodes.front().host == "host");
}
