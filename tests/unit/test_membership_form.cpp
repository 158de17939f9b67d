#include "membership/dissolve.hpp"
#include "membership/form.hpp"
#include "support/catch.hpp"
#include "support/recover_samples.hpp"

using namespace rmqha;
using namespace rmqha::test;
using Catch::Contains;
using membership::FormFacts;
using procedure::Step;
using procedure::Stuck;
using Lines = std::vector<std::string>;

namespace {

membership::Blueprint const k_blueprint{.name = "prod", .nodes = {k_a, k_b, k_c}, .plugins = {"rabbitmq_management"}};

/// Three hosts on which RabbitMQ was installed, and nothing else done.
FormFacts fresh_hosts()
{
    FormFacts facts{.nodes = well_cluster()};
    for (auto& node : facts.nodes.nodes) {
        node.members = node.running = {node.name};
        node.cookie = "COOKIE" + node.name;
        node.version = "4.2.1";
        node.erlang = "27.1";
        node.feature_flags = {{"khepri_db", true}};
        node.places.settings = "/etc/rabbitmq/conf.d/90-rmqha.conf";
        facts.versions[node.name] = node.version;
        facts.plugins[node.name] = {};
        facts.holdings[node.name] = {};
    }
    return facts;
}

/// "configure rabbit@a", ...
Lines planned(FormFacts const& facts, membership::JoinWanted const& wanted = {})
{
    Lines lines;
    for (auto const& decision : membership::foreseen_steps(facts, k_blueprint, wanted)) {
        if (auto const* const step = std::get_if<Step>(&decision)) {
            lines.push_back(step->code + " " + step->node);
        } else if (auto const* const stuck = std::get_if<Stuck>(&decision)) {
            lines.push_back("stuck " + stuck->node + ": " + stuck->reason);
        }
    }
    return lines;
}

/// As the steps leave them.
FormFacts formed()
{
    auto facts = fresh_hosts();
    for (auto& node : facts.nodes.nodes) {
        node.members = node.running = {k_a, k_b, k_c};
        node.cookie = "shared";
        facts.settings[node.name] = membership::settings_text(k_blueprint, node.version);
        facts.plugins[node.name] = {"rabbitmq_management", "rabbitmq_shovel"};
    }
    facts.holdings.clear();
    return facts;
}

} // namespace

TEST_CASE("fresh hosts are configured, and then join one after the other", "[members]")
{
    CHECK(planned(fresh_hosts()) == Lines{"configure rabbit@a", "plugins rabbit@a", "configure rabbit@b",
                                          "plugins rabbit@b", "configure rabbit@c", "plugins rabbit@c", "join rabbit@b",
                                          "join rabbit@c"});
    CHECK(planned(formed()).empty());
}

TEST_CASE("a service that does not start at boot is enabled, once", "[members]")
{
    auto facts = formed();
    facts.autostarts[k_a] = {.enabled = true, .enable = {"enable"}};
    facts.autostarts[k_b] = {.enabled = false, .enable = {"enable"}};
    CHECK(planned(facts) == Lines{"enable rabbit@b"});
    recover::Tried tried;
    tried.add("enable", k_b, {});
    CHECK(std::holds_alternative<Stuck>(membership::prepare_step(facts, k_blueprint, "NEW", tried)));
}

TEST_CASE("the first boot of a node is waited for, before and after it has made its cookie", "[members]")
{
    auto facts = fresh_hosts();
    auto& node = facts.nodes.node(k_a);
    node.serves = false;
    node.life = {};
    node.cookie = GENERATE("", "MADE");
    recover::Tried tried;
    tried.add("start", k_a, {});
    CHECK(std::holds_alternative<procedure::Wait>(membership::prepare_step(facts, k_blueprint, "NEW", tried)));
}

TEST_CASE("a half-done join is undone before anything else", "[members]")
{
    auto facts = fresh_hosts();
    kill(facts.nodes, k_b);
    facts.nodes.node(k_a).members = {k_a, k_b};
    CHECK(planned(facts).at(0) == "settings rabbit@a");
    facts.nodes.node(k_b).life.join = recover::Life::Join::begun;
    CHECK(planned(facts) == Lines{"undo rabbit@b"});
}

TEST_CASE("a joiner that died is started while the first node boots, which may wait for it", "[members]")
{
    auto facts = formed();
    for (auto& node : facts.nodes.nodes) {
        node.members = node.running = {node.name};
    }
    kill(facts.nodes, k_b);
    auto& joiner = facts.nodes.node(k_b);
    joiner.outlived_by = joiner.members = {k_b};
    auto& first = facts.nodes.node(k_a);
    first.serves = false;
    first.life.state = recover::Life::State::boots;
    CHECK(planned(facts) == Lines{"start rabbit@b"});

    recover::Tried tried;
    SECTION("but only once")
    {
        tried.add("start", k_b, {});
    }
    SECTION("but not before it is configured")
    {
        facts.settings.erase(k_b);
    }
    SECTION("but not a member of a larger cluster, which starts in order")
    {
        joiner.members = {k_b, k_c, "rabbit@d"};
    }
    CHECK(std::holds_alternative<procedure::Wait>(membership::prepare_step(facts, k_blueprint, "NEW", tried)));
}

TEST_CASE("a cluster gets one cookie, made new unless there is one already", "[members]")
{
    auto facts = fresh_hosts();
    auto const cookies = [&](recover::Tried const& tried) {
        auto const step = std::get<Step>(membership::prepare_step(facts, k_blueprint, "NEW", tried));
        Lines found;
        for (auto const& command : step.commands) {
            if (!command.cookie_of.empty()) {
                found.push_back(step.node + " gets that of " + command.cookie_of + ": " + command.input);
            }
        }
        return found;
    };
    CHECK(cookies({}) == Lines{"rabbit@a gets that of new: NEW"});
    recover::Tried tried;
    tried.add("configure", k_a, {});
    facts.nodes.node(k_a).cookie = "NEW";
    facts.settings[k_a] = membership::settings_text(k_blueprint, "4.2.1");
    facts.plugins[k_a] = {"rabbitmq_management"};
    CHECK(cookies(tried) == Lines{"rabbit@b gets that of rabbit@a: NEW"});

    facts = fresh_hosts(); // two of them are a cluster
    for (auto const* const name : {k_b, k_c}) {
        facts.nodes.node(name).members = facts.nodes.node(name).running = {k_b, k_c};
        facts.nodes.node(name).cookie = "theirs";
        facts.settings[name] = membership::settings_text(k_blueprint, "4.2.1");
        facts.plugins[name] = {"rabbitmq_management"};
    }
    CHECK(cookies({}) == Lines{"rabbit@a gets that of rabbit@b: theirs"});
}

TEST_CASE("members of a cluster are not restarted for new settings", "[members]")
{
    auto facts = formed();
    facts.settings[k_b] = "old";
    CHECK(planned(facts) == Lines{"settings rabbit@b"});
    auto const step = std::get<Step>(membership::prepare_step(facts, k_blueprint, "NEW", {}));
    for (auto const& command : step.commands) {
        CHECK(std::holds_alternative<Lines>(command.what));
    }
}

TEST_CASE("new hosts join a lone survivor, wherever the file names it, and it is not restarted", "[members]")
{
    auto facts = fresh_hosts();
    facts.nodes.node(k_b).gave_up = {"rabbit@lost"};
    facts.plugins[k_b] = {"rabbitmq_management"};
    auto steps = planned(facts);
    std::ranges::sort(steps);
    CHECK(steps == Lines{"configure rabbit@a", "configure rabbit@c", "join rabbit@a", "join rabbit@c",
                         "plugins rabbit@a", "plugins rabbit@c", "settings rabbit@b"});
}

TEST_CASE("what nodes hold is not lost without a word", "[members]")
{
    auto facts = fresh_hosts();
    facts.holdings[k_a].queues = facts.holdings[k_b].queues = {"orders"};
    CHECK(planned(facts, {.discard_data = true}).front() == "settings rabbit@a"); // the first goes on serving
    auto alone = k_blueprint;
    alone.nodes = {k_a};
    CHECK_THAT(std::get<Step>(membership::prepare_step(facts, alone, "NEW", {})).loss,
               Contains("its client connections, temporary queues and non-persistent messages"));
    CHECK_THAT(planned(facts).back(), Contains("stuck rabbit@b: it would lose its data: 1 queue (orders)"));
    CHECK(planned(facts, {.discard_data = true}).back() == "join rabbit@c");
    facts.holdings[k_b] = {};
    CHECK(planned(facts).front() == "settings rabbit@a");
    CHECK(planned(facts).back() == "join rabbit@c");
}

TEST_CASE("a joiner with data is refused before any node is restarted", "[members]")
{
    auto facts = fresh_hosts();
    facts.holdings[k_c].queues = {"orders"};
    REQUIRE(planned(facts) == Lines{"stuck rabbit@c: it would lose its data: 1 queue (orders) with their messages"});
    auto const remedy = [&] {
        return std::get<Stuck>(membership::prepare_step(facts, k_blueprint, "NEW", {})).remedy.text();
    };
    CHECK_THAT(remedy(), Contains("make rabbit@c the first node"));
    facts.holdings[k_a].queues = {"mail"};
    CHECK_THAT(remedy(), !Contains("the first node"));
}

TEST_CASE("whatever stands in the way of a cluster is named", "[members]")
{
    auto facts = formed();
    SECTION("a host that cannot be reached")
    {
        facts.nodes.node(k_b).unreached = "no route to host";
        CHECK(planned(facts) == Lines{"stuck rabbit@b: no route to host"});
    }
    SECTION("settings that do not stay as they were written")
    {
        facts.settings[k_b] = "";
        recover::Tried tried;
        tried.counts[{"settings", k_b}] = 3;
        CHECK(std::get<Stuck>(membership::prepare_step(facts, k_blueprint, "NEW", tried)).node == k_b);
    }
    SECTION("a plugin that stays disabled")
    {
        facts.plugins[k_b] = {};
        recover::Tried tried;
        tried.add("plugins", k_b, {});
        CHECK(std::get<Stuck>(membership::prepare_step(facts, k_blueprint, "NEW", tried)).reason ==
              "the plugin rabbitmq_management is still not enabled");
    }
    SECTION("a cookie that cannot be read")
    {
        facts.nodes.node(k_b).cookie.clear();
        CHECK_THAT(planned(facts).back(), Contains("cookie cannot be read"));
        kill(facts.nodes, k_b); // a new one is made when it starts
        CHECK(planned(facts) == Lines{"start rabbit@b"});
    }
    SECTION("a cluster that is down")
    {
        for (auto const* const name : {k_a, k_b, k_c}) {
            kill(facts.nodes, name);
        }
        CHECK(planned(facts) == Lines{"start rabbit@c"}); // which stopped last
        recover::Tried tried;
        for (auto const* const name : {k_a, k_b, k_c}) {
            tried.add("start", name, {});
            tried.add("restart", name, {});
        }
        auto const decision = membership::prepare_step(facts, k_blueprint, "new", tried);
        REQUIRE(std::holds_alternative<Stuck>(decision));
        CHECK_THAT(std::get<Stuck>(decision).reason, Contains("a cluster that is down"));
    }
    SECTION("a member that the file does not have")
    {
        for (auto& node : facts.nodes.nodes) {
            node.members.emplace_back("rabbit@d");
        }
        CHECK_THAT(planned(facts).back(),
                   Contains("stuck rabbit@d: it is a member of the cluster, and not in its file"));
    }
}

TEST_CASE("settings are those that the version knows, and the user's win", "[members]")
{
    auto blueprint = k_blueprint;
    blueprint.settings["cluster_name"] = "other";
    auto const text = membership::settings_text(blueprint, "4.2.1");
    CHECK_THAT(text, Contains("cluster_formation.classic_config.nodes.3 = rabbit@c\n"));
    CHECK_THAT(text, Contains("cluster_partition_handling = pause_minority\n"));
    CHECK_THAT(text, Contains("target_cluster_size_hint = 3\n"));
    CHECK_THAT(text, Contains("cluster_name = other\n") && !Contains("prod"));
    CHECK_THAT(membership::settings_text(blueprint, "4.3.0"), !Contains("partition_handling"));
    CHECK_THAT(membership::settings_text(blueprint, "3.8.9"), !Contains("target_cluster_size_hint"));
}

TEST_CASE("a cluster is dissolved from its last node to its first", "[members]")
{
    auto facts = well_cluster();
    Lines verbs;
    for (auto const& decision : membership::foreseen_dissolve(facts, "1 queue")) {
        auto const* const step = std::get_if<Step>(&decision);
        for (std::size_t i = 0; step != nullptr && i < step->commands.size(); ++i) {
            auto const* const argv = std::get_if<Lines>(&step->commands[i].what);
            verbs.push_back(step->commands[i].node + ": " + (argv == nullptr ? "stop" : argv->at(1)));
        }
    }
    CHECK(verbs == Lines{"rabbit@a: shrink", "rabbit@c: stop_app", "rabbit@a: forget_cluster_node", "rabbit@c: reset",
                         "rabbit@c: stop", "rabbit@c: -rf", "rabbit@a: shrink", "rabbit@b: stop_app",
                         "rabbit@a: forget_cluster_node", "rabbit@b: reset", "rabbit@b: stop", "rabbit@b: -rf",
                         "rabbit@a: stop_app", "rabbit@a: reset", "rabbit@a: stop", "rabbit@a: -rf"});
    kill(facts, k_b);
    facts.node(k_b).has_data = true;
    facts.node(k_c).members = {k_a, k_b, k_c, "rabbit@d"};
    CHECK(std::get<Stuck>(membership::dissolve_step(facts, "")).node == "rabbit@d");
    facts.node(k_c).members = {k_c};
    kill(facts, k_c);
    CHECK_THAT(std::get<Stuck>(membership::dissolve_step(facts, "")).reason, Contains("is not running"));
}

TEST_CASE("dissolve and recover say how to go on without a host that is gone", "[members]")
{
    auto facts = well_cluster();
    auto const running = facts.node(k_a).running;
    kill(facts, k_c);
    facts.node(k_c).unreached = "no route to host";
    CHECK_THAT(std::get<Stuck>(membership::dissolve_step(facts, "")).remedy.text(),
               Contains("cluster forget rabbit@c"));
    CHECK_THAT(std::get<Stuck>(recover::next_step(facts, {}, {})).remedy.text(), Contains("--lost rabbit@c"));
    facts.node(k_a).running = running;
    CHECK_THAT(std::get<Stuck>(recover::next_step(facts, {}, {})).remedy.text(), !Contains("--lost"));
}

TEST_CASE("a joiner of another series is refused before any node is restarted", "[members]")
{
    auto facts = fresh_hosts();
    facts.nodes.node(k_c).version = "3.13.7";
    CHECK_THAT(planned(facts, {.discard_data = true}).front(), Contains("stuck rabbit@c: it runs RabbitMQ 3.13.7"));
}

TEST_CASE("a node that runs and does not answer is restarted only after a question", "[members]")
{
    auto facts = fresh_hosts();
    auto& node = facts.nodes.node(k_a);
    node.serves = false;
    facts.holdings.erase(k_a);
    auto const loss = [&] { return std::get<Step>(membership::prepare_step(facts, k_blueprint, "NEW", {})).loss; };
    CHECK_THAT(loss(), Contains("what it holds is not known"));
    node.life.state = recover::Life::State::boots;
    CHECK(loss().empty());
}

TEST_CASE("the first node keeps the cookie that an earlier run gave it", "[members]")
{
    auto facts = fresh_hosts();
    facts.settings[k_a] = membership::settings_text(k_blueprint, "4.2.1");
    CHECK(planned(facts).front() == "configure rabbit@a");
    facts.nodes.node(k_a).cookie = std::string(32, 'x');
    CHECK(planned(facts).front() == "plugins rabbit@a");
}

TEST_CASE("form starts no empty node that the cluster counts", "[members]")
{
    auto facts = formed();
    wipe(facts.nodes, k_a);
    CHECK(planned(facts).front() == "replace rabbit@a");
    facts.settings.erase(k_a);
    auto const step = std::get<Step>(membership::foreseen_steps(facts, k_blueprint, {}).front());
    CHECK(std::get<Lines>(step.commands.front().what) == Lines{"rabbitmqctl", "forget_cluster_node", k_a});
    kill(facts.nodes, k_b);
    kill(facts.nodes, k_c);
    CHECK_THAT(planned(facts).front(), Contains("stuck rabbit@a: it has no data"));
}
