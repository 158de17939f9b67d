// Nodes leave their cluster and join it again.
#include "base/file.hpp"
#include "erlang/eval.hpp"
#include "local/manifest.hpp"
#include "local/plan.hpp"
#include "procedure/journal.hpp"
#include "release/features.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/own_cluster.hpp"
#include "support/skip.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

using namespace rmqha;
using Catch::Contains;
using nlohmann::json;

namespace {

/// Runs a command on the cluster, requires its exit code, and returns its JSON.
auto runner_for(test::OwnCluster const& own)
{
    return [&own](std::vector<std::string> words, int status) {
        words.insert(words.begin(), {"--context", own.name(), "--format", "json"});
        auto done = test::run_rmqha(words);
        CAPTURE(words, done.output, done.errors);
        REQUIRE(done.status == status);
        return done.output;
    };
}

} // namespace

TEST_CASE("a node leaves its cluster, and joins it again without what it had since", "[own][main]")
{
    test::OwnCluster const own(test::server_under_test(), {"--nodes", "3"});
    auto const rmqha = runner_for(own);
    auto const members = [&] { // it warns of a queue with two
        auto const told = test::run_rmqha({"--context", own.name(), "--format", "json", "queue", "status", "orders"});
        return json::parse(told.output).at("queues").at(0).at("copies").size();
    };
    // As a cluster that runs elsewhere, and as one that was made here.
    auto const node = fmt::format("127.0.0.1:{},management={},prometheus={}", own.ports().amqp, own.ports().management,
                                  own.ports().prometheus);
    auto const seen = test::run_rmqha({"--node", node, "--user", local::k_user, "--password-file",
                                       (own.cluster().folder / local::k_password_file).string(), "cluster", "status",
                                       "--format", "json"});
    CAPTURE(seen.output, seen.errors);
    auto const first = json::parse(seen.output).at("members").at(0);
    CHECK(first.at("version") == own.cluster().server.version);
    CHECK(first.at("erlang_version").is_string());
    CHECK(first.at("sees_running").size() == 3);
    auto const local = json::parse(rmqha({"cluster", "status"}, 0));
    CHECK(local.at("nodes").size() == 3);
    CHECK(local.at("members").at(0).at("erlang_version") == first.at("erlang_version"));

    rmqha({"queue", "declare", "orders", "--type", "quorum"}, 0);
    REQUIRE(members() == 3);

    rmqha({"cluster", "forget", "3", "--yes"}, 0);
    CHECK(members() == 2);
    CHECK(json::parse(rmqha({"cluster", "forget", "3"}, 0)).at("steps").empty());

    own.isolate("rabbit3@localhost");
    own.start_alone("3");
    test::run_tool(own.name(), "3", {"rabbitmqctl", "add_vhost", "mine"});
    auto const refused = json::parse(rmqha({"cluster", "join", "3", "--to", "1"}, 1));
    CHECK_THAT(refused.at("problem").at("reason").get<std::string>(), Contains("1 vhost (mine)"));

    auto const joined = json::parse(rmqha({"cluster", "join", "3", "--to", "1", "--discard-data", "--yes"}, 0));
    CHECK(joined.at("replicas").at("wanted") == 1);
    CHECK(members() == 3);
    CHECK(json::parse(rmqha({"cluster", "join", "3", "--to", "1"}, 0)).at("steps").empty());

    INFO("a join that was killed before the queues got their members");
    rmqha({"cluster", "join", "3", "--to", "1", "--resume"}, 1);
    rmqha({"cluster", "ctl", "1", "--", "rabbitmq-queues", "delete_member", "orders", "rabbit3@localhost"}, 0);
    REQUIRE(test::wait_until(std::chrono::minutes(1), [&] { return members() == 2; }));
    procedure::Journal(base::History(base::History::default_file()), own.name(), "join")
        .write({.node = "rabbit3@localhost", .to = "replicas", .state = "begun"}, std::chrono::system_clock::now());
    rmqha({"cluster", "join", "3", "--to", "1", "--resume"}, 0);
    CHECK(members() == 3);
}

TEST_CASE("a member of the stream coordinator that only counts itself is replaced, unless it may know more", "[own]")
{
    test::OwnCluster const own(test::server_under_test(), {"--nodes", "3"});
    if (!release::has(own.cluster().server.version, release::Feature::streams)) {
        test::skip("this RabbitMQ has no streams");
    }
    auto const rmqha = runner_for(own);
    auto const eval = [&](std::string const& text) {
        return test::run_tool(
            own.name(), "1",
            {"rabbitmqctl", "eval",
             "Name = rabbit_stream_coordinator, Own = {Name, node()}, Others = [{Name, N} || N <- nodes()], " + text});
    };
    auto const is_counted = [&] {
        return eval("lists:member(Own, element(2, ra:members(Others))).").starts_with("true");
    };
    auto const remove_unnoticed = [&] { // the leader may add a new member before the old one runs again
        REQUIRE(test::wait_until(std::chrono::minutes(2), [&] {
            return eval("ra:stop_server(coordination, Own), R = ra:remove_member(Others, Own), "
                        "ra:restart_server(coordination, Own), element(1, R).")
                       .starts_with("ok") &&
                   !is_counted();
        }));
    };
    auto const join = [&](int status) {
        bool const second_leads = eval("element(3, ra:members(Others)).").contains("rabbit2");
        rmqha({"cluster", "join", "1", "--to", second_leads ? "3" : "2"}, status);
    };
    rmqha({"queue", "declare", "events", "--type", "stream"}, 0);

    remove_unnoticed();
    join(0);
    REQUIRE(is_counted());

    remove_unnoticed();
    rmqha({"failover", "recover", "--cluster"}, 0);
    REQUIRE(is_counted());

    INFO("a stream that only the former member knows");
    std::string const stream = "[#{name := Id}] = [amqqueue:get_type_state(Q) || Q <- rabbit_amqqueue:list()], ";
    auto const knows = [&](std::string const& node) {
        return eval(stream + "element(1, rpc:call(" + node + ", Name, members, [Id])).").starts_with("ok");
    };
    REQUIRE(test::wait_until(std::chrono::minutes(1), [&] { return knows("node()"); }));
    remove_unnoticed();
    eval(stream + "{ok, _, _} = ra:process_command(Others, {delete_stream, Id, #{}}).");
    REQUIRE(test::wait_until(std::chrono::minutes(1),
                             [&] { return !knows("element(2, element(3, ra:members(Others)))"); }));
    join(1);
    CHECK(knows("node()"));
    CHECK(test::wait_until(std::chrono::minutes(1), [&] {
        auto const log = base::read_file(own.cluster().folder / local::log_file_of(own.cluster().nodes.front()));
        return log && log->contains("the only one that knows queue 'events' in vhost '/'");
    }));

    INFO("and a former member that does not answer");
    eval("sys:suspend(Name).");
    auto const script = erlang::eval_command(erlang::k_restore_coordinator_member);
    CHECK_THAT(test::run_tool(own.name(), "1", script), Catch::EndsWith("false\n"));
    eval("sys:resume(Name).");
    CHECK(knows("node()"));
}
