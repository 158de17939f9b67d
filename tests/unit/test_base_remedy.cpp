#include "base/remedy.hpp"
#include "support/catch.hpp"

using namespace rmqha;
using base::as_typed;

TEST_CASE("commands of rmqha in a remedy get the context that was given")
{
    base::Reach const prod{.context = "prod eu"};
    CHECK(as_typed("rmqha queue sync --vhost / 'a rmqha queue b'", prod) ==
          "rmqha queue sync --context 'prod eu' --vhost / 'a rmqha queue b'");
    CHECK(as_typed("check the nodes' views: rmqha monitor views; then (rmqha queue rebalance)", prod) ==
          "check the nodes' views: rmqha monitor views --context 'prod eu'; then "
          "(rmqha queue rebalance --context 'prod eu')");
    CHECK(as_typed("let rmqha read its log, or run rabbitmqctl status", prod) ==
          "let rmqha read its log, or run rabbitmqctl status");
    CHECK(as_typed("rmqha queue rebalance", {}) == "rmqha queue rebalance");
}

TEST_CASE("RabbitMQ's tools in a remedy run through rmqha on a local cluster")
{
    base::Reach const local{.local = "dev"};
    CHECK(as_typed("see the log; rabbitmqctl -n rabbit2@localhost restart_vhost -p 'it'\\''s'", local) ==
          "see the log; rmqha cluster ctl --name dev rabbit2@localhost -- rabbitmqctl restart_vhost -p 'it'\\''s'");
    CHECK(as_typed("rabbitmqctl environment --formatter json | rmqha monitor audit --environment -",
                   {.context = "dev", .local = "dev"}) ==
          "rmqha cluster ctl --name dev -- rabbitmqctl environment --formatter json | "
          "rmqha monitor audit --context dev --environment -");
    CHECK(as_typed("systemctl status rabbitmq-server", local) == "systemctl status rabbitmq-server");
}

TEST_CASE("a remedy that is ready to be typed stays as it is")
{
    base::Reach const reach{.context = "dev", .local = "dev"};
    auto const once = as_typed("rabbitmq-queues quorum_status q; rmqha cluster restart 2", reach);
    CHECK(as_typed(once, reach) == once);
    for (std::string const elsewhere : {"rmqha queue list --vhost a --context new", "rmqha cluster up --tls"}) {
        CHECK(as_typed(elsewhere, reach) == elsewhere);
    }
    CHECK(as_typed("rmqha cluster upgrade-check", reach) == "rmqha cluster upgrade-check --context dev");
}

TEST_CASE("commands of rmqha in a hint get the nodes and the vhost that were given, once")
{
    base::Reach const given{.nodes = "--node a --user ops", .vhost = "shop"};
    auto const typed = as_typed("See `rmqha setup list users`, or choose one with --vhost NAME.", given);
    CHECK(typed == "See `rmqha setup list --node a --user ops --vhost shop users`, or choose one with --vhost NAME.");
    CHECK(as_typed(typed, given) == typed);
    CHECK(as_typed("rmqha queue why --vhost / jobs", given) == "rmqha queue why --node a --user ops --vhost / jobs");
}

TEST_CASE("advice gets its command from words, so that no name becomes an option")
{
    CHECK(base::remedy_of({{"look"}, {"then", {"queue", "retry", "--vhost", "a b"}, {"-x"}}}, {.context = "prod"}) ==
          "look; then: rmqha queue retry --context prod --vhost 'a b' -- -x");
}
