#include "base/advice.hpp"
#include "support/catch.hpp"

using namespace rmqha;

TEST_CASE("advised commands of rmqha get the context that was given, and prose stays as it is")
{
    base::Reach const prod{.context = "prod eu"};
    CHECK(base::command("rmqha queue sync --vhost / {name}", "a rmqha queue b").reaching(prod).text() ==
          "rmqha queue sync --context 'prod eu' --vhost / 'a rmqha queue b'");
    auto const both = base::advice("check the {}' views: {}; then ({})", "nodes", base::command("rmqha monitor views"),
                                   base::command("rmqha queue rebalance"));
    CHECK(both.reaching(prod).text() == "check the nodes' views: rmqha monitor views --context 'prod eu'; then "
                                        "(rmqha queue rebalance --context 'prod eu')");
    CHECK(base::Advice("queue \"rmqha queue list\"").reaching(prod).text() == "queue \"rmqha queue list\"");
    CHECK(base::command("rmqha queue rebalance").reaching({}).text() == "rmqha queue rebalance");
}

TEST_CASE("RabbitMQ's tools in advice run through rmqha on a local cluster")
{
    base::Reach const local{.context = "dev", .local = "dev"};
    CHECK(base::command("rabbitmqctl -n {} restart_vhost -p {}", "rabbit2@localhost", "it's").reaching(local).text() ==
          "rmqha cluster ctl --name dev rabbit2@localhost -- rabbitmqctl restart_vhost -p 'it'\\''s'");
    auto const pipe = base::command("rabbitmqctl environment") + " | " + base::command("rmqha monitor audit");
    CHECK(pipe.reaching(local).unbreakable_words() ==
          std::vector<std::string>{
              "rmqha cluster ctl --name dev -- rabbitmqctl environment | rmqha monitor audit --context dev"});
    CHECK(base::command("systemctl status x").reaching(local).text() == "systemctl status x");
}

TEST_CASE("advice that is ready to be typed stays as it is")
{
    base::Reach const reach{.context = "dev", .local = "dev"};
    auto const once =
        (base::command("rabbitmq-queues quorum_status q") + "; " + base::command("rmqha cluster restart 2"))
            .reaching(reach);
    CHECK(once.reaching(reach).text() == once.text());
    for (auto const* const elsewhere : {"rmqha queue list --vhost a --context new", "rmqha cluster up --tls"}) {
        CHECK(base::command(elsewhere).reaching(reach).text() == elsewhere);
    }
}

TEST_CASE("advised commands of rmqha get the nodes and the vhost that were given, once")
{
    base::Reach const given{.nodes = "--node a --user ops", .vhost = "shop"};
    auto const typed = base::command("rmqha setup list users").reaching(given);
    CHECK(typed.text() == "rmqha setup list --node a --user ops --vhost shop users");
    CHECK(typed.reaching(given).text() == typed.text());
    CHECK(base::command("rmqha queue why --vhost / jobs").reaching(given).text() ==
          "rmqha queue why --node a --user ops --vhost / jobs");
}

TEST_CASE("no name in an advised command becomes an option, a placeholder or two words")
{
    auto const saving = [](char const* name) {
        return base::command("rmqha queue purge --vhost {} {name} --save FILE", "a b", name).text();
    };
    CHECK(saving("{}") == "rmqha queue purge --vhost 'a b' '{}' --save FILE");
    CHECK(saving("-x") == "rmqha queue purge --vhost 'a b' --save FILE -- -x");
    CHECK(base::command("rmqha setup set binding to={} {}", "{} b", std::vector<std::string>{}).text() ==
          "rmqha setup set binding 'to={} b'");
    CHECK(base::advice("{1} {{{0}}}", "{}", 2).text() == "2 {{}}");
}
