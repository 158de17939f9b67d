#include "recover/procedure.hpp"

#include "support/catch.hpp"
#include "support/recover_samples.hpp"

using namespace rmqha;
using namespace rmqha::test;
using logs::Kind;
using recover::Done;
using recover::Step;
using recover::Stuck;
using recover::Tried;
using recover::Wait;
using recover::Wanted;
using runner::ProcessState;
using Codes = std::vector<std::string>;

namespace {

Wanted const k_node{.node = k_b};
Wanted const k_cluster{};

/// "start rabbit@b", ...; a Stuck at the end is "stuck NODE".
Codes foreseen(recover::Facts const& facts, Wanted const& wanted)
{
    Codes codes;
    for (auto const& decision : recover::foreseen_steps(facts, wanted)) {
        if (auto const* const step = std::get_if<Step>(&decision)) {
            codes.push_back(step->code + " " + step->node);
        } else if (auto const* const stuck = std::get_if<Stuck>(&decision)) {
            codes.push_back("stuck " + stuck->node);
        }
    }
    return codes;
}

/// As after a start that came to nothing.
Tried started(recover::Facts const& before, std::string const& node)
{
    Tried tried;
    tried.add("start", node, before.node(node).life.booted);
    return tried;
}

template <typename Kind>
Kind decided(recover::Facts const& facts, Wanted const& wanted, Tried const& tried = {})
{
    auto const decision = recover::next_step(facts, wanted, tried);
    REQUIRE(std::holds_alternative<Kind>(decision));
    return std::get<Kind>(decision);
}

Codes words(recover::Command const& command)
{
    return std::get<Codes>(command.what);
}

/// All nodes are killed, one after the other.
recover::Facts dead_cluster(std::vector<std::string> const& order)
{
    auto facts = well_cluster();
    for (auto const& name : order) {
        kill(facts, name);
    }
    return facts;
}

} // namespace

TEST_CASE("what is well is left alone", "[recover]")
{
    CHECK(foreseen(well_cluster(), k_node).empty());
    CHECK(foreseen(well_cluster(), k_cluster).empty());
}

TEST_CASE("a cluster is not called well while a node of it that was not named is down", "[recover]")
{
    auto facts = well_cluster();
    std::erase_if(facts.nodes, [](auto const& node) { return node.name == k_c; });
    decided<Done>(facts, k_cluster);
    for (auto& node : facts.nodes) {
        std::erase(node.running, k_c);
    }
    for (auto const& wanted : {k_node, k_cluster}) {
        auto const stuck = decided<Stuck>(facts, wanted);
        CHECK(stuck.node == k_c);
        CHECK_THAT(stuck.remedy.text(), Catch::StartsWith("Name all nodes"));
    }
}

TEST_CASE("nodes that all run are not called well while an alarm blocks publishers", "[recover]")
{
    auto facts = well_cluster();
    for (auto& node : facts.nodes) {
        node.alarms = std::vector{recover::Alarm{k_c, "disk"}};
    }
    for (auto const& wanted : {k_node, k_cluster}) {
        auto const stuck = decided<Stuck>(facts, wanted);
        CHECK(stuck.node == k_c);
        CHECK_THAT(stuck.reason, Catch::StartsWith("disk alarm"));
    }
    for (auto& node : facts.nodes) {
        node.alarms.reset(); // not said
    }
    decided<Stuck>(facts, k_cluster);
}

TEST_CASE("a node in maintenance is brought back when it is named, and else told of", "[recover]")
{
    auto facts = well_cluster();
    for (auto& node : facts.nodes) {
        node.drained = Codes{k_b};
    }
    CHECK(foreseen(facts, k_node) == Codes{"revive rabbit@b", "rebalance rabbit@a"});
    CHECK(foreseen(facts, {.node = k_a}).empty());
    CHECK_THAT(decided<Stuck>(facts, k_cluster).remedy.text(), Catch::EndsWith("rmqha failover recover rabbit@b"));
}

TEST_CASE("what an interrupted recovery left to do is foreseen", "[recover]")
{
    auto facts = well_cluster();
    auto const steps = recover::foreseen_steps(facts, k_node, started(facts, k_b));
    REQUIRE(steps.size() == 2);
    CHECK(std::get<Step>(steps.front()).code == "rebalance");
}

TEST_CASE("nodes that take clients are not called lost, whatever their hosts do not tell", "[recover]")
{
    auto facts = well_cluster();
    for (auto& node : facts.nodes) {
        recover::Node unreached;
        unreached.name = node.name;
        unreached.unreached = "permission denied";
        node = unreached;
    }
    for (auto wanted : {k_node, k_cluster, Wanted{.force_boot = true, .lost = {k_a, k_b, k_c}}}) {
        wanted.seen = {k_a, k_b, k_c};
        auto const stuck = decided<Stuck>(facts, wanted);
        CHECK_THAT(stuck.reason, Catch::Contains("accepting clients") && Catch::Contains("permission denied"));
        CHECK_THAT(stuck.remedy.text(), !Catch::Contains("--lost") && !Catch::Contains("force"));
    }
}

TEST_CASE("no backup is asked for while a node that was not named may have what is needed", "[recover]")
{
    auto facts = well_cluster();
    std::erase_if(facts.nodes, [](auto const& node) { return node.name != k_b; });
    auto const tried = started(facts, k_b);
    fail_boot(facts, k_b, Kind::database_corrupt);
    CHECK_THAT(decided<Stuck>(facts, k_node, tried).remedy.text(), Catch::Contains("rabbit@a is missing"));
    facts.node(k_b).members = {k_b};
    CHECK_THAT(decided<Stuck>(facts, k_node, tried).remedy.text(), Catch::Contains("backup"));
}

TEST_CASE("a node that does not run is started, and then leads its share again", "[recover]")
{
    auto facts = well_cluster();
    kill(facts, k_b);
    CHECK(foreseen(facts, k_node) == Codes{"start rabbit@b", "rebalance rabbit@a"});
    CHECK(foreseen(facts, {.node = k_b, .rebalance = false}) == Codes{"start rabbit@b"});
    CHECK(decided<Step>(facts, k_node).loss.empty());

    facts.node(k_b).process = ProcessState::running;
    CHECK(decided<Wait>(facts, k_node, started(facts, k_b)).node == k_b); // it may still boot
}

TEST_CASE("a paused node goes on, one whose RabbitMQ is stopped is started anew", "[recover]")
{
    auto facts = well_cluster();
    kill(facts, k_b);
    facts.node(k_b).process = ProcessState::paused;
    CHECK(decided<Step>(facts, k_node).code == "resume");
    facts.node(k_b).process = ProcessState::running;
    facts.node(k_b).life.state = recover::Life::State::stopped;
    CHECK(decided<Step>(facts, k_node).code == "restart");
}

TEST_CASE("a node whose database is of no use is replaced, when starting it did not help", "[recover]")
{
    auto const kind = GENERATE(Kind::database_corrupt, Kind::cluster_disagrees);
    auto facts = well_cluster();
    auto const tried = started(facts, k_b);
    fail_boot(facts, k_b, kind);
    CHECK(foreseen(facts, k_node) ==
          Codes{"start rabbit@b", "replace rabbit@b", "join rabbit@b", "grow rabbit@b", "rebalance rabbit@a"});
    auto const step = decided<Step>(facts, k_node, tried);
    CHECK_FALSE(step.loss.empty());
    REQUIRE(step.commands.size() == 6);
    CHECK(words(step.commands[1]) == Codes{"test", "-d", "/data/rabbit@b"}); // before the cluster forgets it
    CHECK(words(step.commands[2]) == Codes{"test", "-w", "/data/"});
    CHECK(words(step.commands[3]) == Codes{"rabbitmqctl", "forget_cluster_node", "rabbit@b"});
    CHECK(step.commands[3].node == k_a);
    CHECK(words(step.commands[4]) == Codes{"mv", "-T", "/data/rabbit@b", "/data/rabbit@b.NOW"}); // nothing is deleted

    for (auto const* const peer : {k_a, k_c}) { // somebody has removed it before
        std::erase(facts.node(peer).members, k_b);
    }
    CHECK(decided<Step>(facts, k_node, tried).commands.size() == 3);

    auto again = tried;
    again.add("replace", k_b, facts.node(k_b).life.booted);
    facts.node(k_b).life.booted = logs::Time(std::chrono::seconds(9));
    CHECK_THAT(decided<Stuck>(facts, k_node, again).remedy.text(), Catch::Contains("did not help"));
}

TEST_CASE("a node is not replaced while another is down that may have what only these two confirmed", "[recover]")
{
    auto facts = well_cluster();
    auto const tried = started(facts, k_b);
    fail_boot(facts, k_b, Kind::database_corrupt);
    kill(facts, k_a);
    facts.node(k_a).unreached = "no route to host";
    CHECK_THAT(decided<Stuck>(facts, k_node, tried).remedy.text(), Catch::StartsWith("Start rabbit@a first"));
    std::erase(facts.node(k_c).members, k_b); // forgotten, though quorum queues may still count it in
    decided<Stuck>(facts, k_node, tried);
    facts.node(k_c).members = {k_b, k_c}; // the other was lost for good, and removed
    CHECK_THAT(decided<Stuck>(facts, k_node, tried).reason, Catch::Contains("has no majority"));
    facts.census->groups.clear();
    CHECK(decided<Step>(facts, k_node, tried).code == "replace");
}

TEST_CASE("the stream coordinator gets its third member before a running one is removed", "[recover]")
{
    auto facts = well_cluster();
    facts.node(k_a).gave_up = {k_b};
    facts.node(k_a).record_age = std::chrono::minutes(1);
    facts.node(k_b).data_age = std::chrono::hours(1);
    facts.census->groups = {group_on(recover::ReplicaGroup::Kind::coordinator, {k_a, k_b})};
    auto const first = decided<Step>(facts, {});
    CHECK(first.code + " " + first.node == "restore rabbit@c");
    facts.census->groups = {group_on(recover::ReplicaGroup::Kind::coordinator, {k_a, k_b, k_c})};
    CHECK(decided<Step>(facts, {}).code == "replace");
}

TEST_CASE("a node that waits in vain for a cluster that has removed it is replaced", "[recover]")
{
    auto facts = well_cluster();
    auto const tried = started(facts, k_b);
    fail_boot(facts, k_b, Kind::peers_timeout);
    decided<Stuck>(facts, k_node, tried);
    for (auto const* const peer : {k_a, k_c}) {
        std::erase(facts.node(peer).members, k_b);
    }
    CHECK(decided<Step>(facts, k_node, tried).code == "replace");
}

TEST_CASE("a node that its cluster has removed is replaced at once, without a start that cannot help", "[recover]")
{
    auto facts = well_cluster();
    kill(facts, k_b);
    facts.node(k_b).has_data = true;
    for (auto const* const peer : {k_a, k_c}) {
        std::erase(facts.node(peer).members, k_b);
    }
    auto const step = decided<Step>(facts, k_node);
    CHECK(step.code == "replace");
    CHECK_THAT(step.loss, Catch::Contains("its data is kept in /data/rabbit@b.NOW")); // which a dry run shows, too
    CHECK(foreseen(facts, k_node).front() == "replace rabbit@b");

    auto& node = facts.node(k_b);
    node.process = ProcessState::running;
    node.life.state = recover::Life::State::boots;
    decided<Wait>(facts, k_node); // it may be about to join
    node.life.awaits = true;
    CHECK(decided<Step>(facts, k_node).code == "replace");

    wipe(facts, k_b); // a new one
    CHECK(decided<Step>(facts, k_node).code == "start");
}

TEST_CASE("what is left of a cluster is not given up for a node of it that was reset", "[recover]")
{
    auto facts = well_cluster();
    auto tried = started(facts, k_b);
    tried.add("start", k_c, facts.node(k_c).life.booted);
    facts.node(k_a).members = facts.node(k_a).running = {k_a};
    fail_boot(facts, k_b, Kind::cluster_disagrees);
    auto const forget = decided<Step>(facts, k_node, tried).commands.at(3); // c has it forgotten, and is joined
    CHECK(words(forget).back() == k_b);
    CHECK(forget.node == k_c);

    fail_boot(facts, k_c, Kind::peers_timeout);
    CHECK_THAT(decided<Stuck>(facts, k_node, tried).reason, Catch::Contains("rabbit@a runs as a separate cluster"));
    decided<Stuck>(facts, k_cluster, tried);

    facts.nodes.pop_back(); // of two nodes either may be the one that was reset, or removed
    CHECK_THAT(decided<Stuck>(facts, k_cluster, tried).remedy.text(), Catch::Contains("Choose the node"));
    CHECK_THAT(decided<Step>(facts, k_node, tried).loss, Catch::StartsWith("all data of rabbit@b"));
}

TEST_CASE("what only a person can mend is said, with what to do", "[recover]")
{
    auto const [kind, remedy] = GENERATE(table<Kind, std::string>({{Kind::disk_full, "Free space"},
                                                                   {Kind::port_taken, "ss -ltnp"},
                                                                   {Kind::name_taken, "epmd -names"},
                                                                   {Kind::name_unknown, "/etc/hosts"},
                                                                   {Kind::files_out, "LimitNOFILE"},
                                                                   {Kind::boot_failed, "/log/rabbit@b"}}));
    auto facts = well_cluster();
    auto const tried = started(facts, k_b);
    fail_boot(facts, k_b, kind);
    auto const stuck = decided<Stuck>(facts, k_node, tried);
    CHECK(stuck.node == k_b);
    CHECK_THAT(stuck.remedy.text(), Catch::Contains(remedy));
    // It may have been mended since it failed: without a start nobody knows.
    CHECK(decided<Step>(facts, k_node).code == "start");
}

TEST_CASE("a node that ends before it has a log is told by its last words", "[recover]")
{
    auto facts = well_cluster();
    kill(facts, k_b);
    facts.node(k_b).output = facts.node(k_b).last_words =
        "ERROR: could not bind to distribution port 25672, it is in use by another node: x@y\n";
    auto const stuck = decided<Stuck>(facts, k_node, started(facts, k_b));
    CHECK_THAT(stuck.remedy.text(), Catch::Contains("distribution port 25672"));
    facts.node(k_b).last_words.clear();
    facts.node(k_b).places.status_command = "systemctl status mq";
    CHECK_THAT(decided<Stuck>(facts, k_node, started(facts, k_b)).remedy.text(),
               Catch::Contains("systemctl status mq"));
    facts.node(k_b).no_log = "permission denied";
    CHECK_THAT(decided<Stuck>(facts, k_node, started(facts, k_b)).remedy.text(), Catch::Contains("--runner-sudo"));
}

TEST_CASE("a node with another Erlang cookie gets that of the others", "[recover]")
{
    auto facts = well_cluster();
    kill(facts, k_b);
    auto& node = facts.node(k_b);
    node.process = ProcessState::running; // it waits for peers that refuse it
    node.cookie = "other";
    auto const step = decided<Step>(facts, k_node);
    CHECK(step.code == "cookie");
    CHECK_FALSE(step.loss.empty());
    CHECK(step.commands.front().what == decltype(recover::Command::what)(runner::Act::stop));
    CHECK(step.commands[3].cookie_of == k_a);
    CHECK(words(step.commands[3]).at(1) == "of=/home/cookie.new"); // the old one stays whole until this one is
    CHECK(words(step.commands.back()) == Codes{"mv", "-fT", "/home/cookie.new", "/home/cookie"});
    CHECK(foreseen(facts, k_node) == Codes{"cookie rabbit@b", "start rabbit@b", "rebalance rabbit@a"});

    // One that its peers see running needs no restart: only its tools are refused.
    facts.node(k_a).running.push_back(k_b);
    CHECK(decided<Step>(facts, k_node).commands.size() == 5);

    node.cookie.clear(); // we may not read it, but it says that it refuses the others
    facts = well_cluster();
    kill(facts, k_b);
    facts.node(k_b).process = ProcessState::running;
    facts.node(k_b).cookie.clear();
    facts.node(k_b).life.refused = logs::Event{};
    CHECK_THAT(decided<Stuck>(facts, k_node).reason, Catch::Contains("cookie"));
}

TEST_CASE("a node that became a cluster of its own joins again", "[recover]")
{
    auto facts = well_cluster();
    facts.node(k_b).members = facts.node(k_b).running = {k_b};
    auto step = decided<Step>(facts, k_node);
    CHECK(step.code == "join");
    CHECK(words(step.commands[1]) == Codes{"rabbitmqctl", "forget_cluster_node", "rabbit@b"}); // they still count it in
    CHECK(words(step.commands[2]) == Codes{"rabbitmqctl", "join_cluster", "rabbit@a"});
    facts.node(k_b).members.push_back("rabbit@elsewhere");
    CHECK_THAT(decided<Stuck>(facts, k_node).reason, Catch::Contains("another cluster"));
}

TEST_CASE("a node that was reset does not join again while another member is down", "[recover]")
{
    auto facts = well_cluster();
    facts.node(k_b).members = facts.node(k_b).running = {k_b};
    kill(facts, k_c);
    facts.node(k_a).running = {k_a};
    auto const saves_first = Catch::StartsWith("rabbit@b may hold messages that exist nowhere else");
    CHECK_THAT(decided<Stuck>(facts, k_node).remedy.text(), saves_first); // its queues are not known
    facts.node(k_a).queues = facts.node(k_b).queues = std::vector<recover::ReplicaGroup>(1);
    CHECK_THAT(decided<Stuck>(facts, k_node).remedy.text(), saves_first);
    CHECK_THAT(decided<Stuck>(facts, k_node).remedy.text(), Catch::Contains("queue dump --node ADDRESS"));
    facts.node(k_b).queues->clear();
    CHECK_THAT(decided<Stuck>(facts, k_node).remedy.text(), Catch::StartsWith("Start rabbit@c first"));
    auto forced = facts;
    forced.node(k_a).gave_up = {k_c};
    CHECK(decided<Stuck>(forced, k_node).remedy ==
          "rabbit@c was given up: do not start it. Stop rabbit@b, and go on without both: rmqha failover recover "
          "--lost rabbit@c rabbit@b");
    std::erase(facts.node(k_a).members, k_b); // forgotten before: the queues count on it no more
    CHECK(decided<Step>(facts, k_node).code == "join");
}

TEST_CASE("a node that was reset waits for a member that is starting", "[recover]")
{
    auto facts = well_cluster();
    kill(facts, k_c);
    facts.node(k_c).process = ProcessState::running;
    facts.node(k_c).life.state = recover::Life::State::boots;
    facts.node(k_b).members = facts.node(k_b).running = {k_b};
    facts.node(k_a).running = {k_a};
    decided<Wait>(facts, k_node);
    CHECK(foreseen(facts, k_cluster).front() == "join rabbit@b");
}

TEST_CASE("two nodes that were reset do not wait for each other", "[recover]")
{
    auto facts = well_cluster();
    for (auto const* const reset : {k_b, k_c}) {
        facts.node(reset).members = facts.node(reset).running = {reset};
    }
    facts.node(k_a).running = {k_a};
    CHECK_THAT(decided<Stuck>(facts, k_node).remedy.text(), Catch::Contains("--lost rabbit@b rabbit@c"));
    facts.census->groups.clear();
    CHECK(decided<Step>(facts, k_node).code == "join");
    CHECK(decided<Step>(facts, k_cluster).code == "join");
}

TEST_CASE("a healthy member is not told to leave its cluster for a node that was reset", "[recover]")
{
    auto facts = well_cluster();
    facts.node(k_a).members = facts.node(k_a).running = {k_a};
    for (auto const* const peer : {k_b, k_c}) {
        std::erase(facts.node(peer).running, k_a);
    }
    auto const stuck = decided<Stuck>(facts, k_node);
    CHECK(stuck.node == k_a);
    CHECK_THAT(stuck.remedy.text(), Catch::Contains("failover recover rabbit@a"));
}

TEST_CASE("of a partition the smaller side joins the larger", "[recover]")
{
    auto facts = well_cluster();
    facts.node(k_c).running = {k_c};
    for (auto const* const peer : {k_a, k_b}) {
        std::erase(facts.node(peer).running, k_c);
    }
    for (auto& node : facts.nodes) {
        node.partitioned = true;
    }
    auto const step = decided<Step>(facts, {});
    CHECK(step.code == "restart");
    CHECK(step.node == k_c);
}

TEST_CASE("the losing side of five nodes stops before any of it starts", "[recover]")
{
    auto facts = well_cluster();
    Codes const two{"rabbit@d", "rabbit@e"};
    Codes const three{k_a, k_b, k_c};
    for (auto const& name : two) {
        facts.nodes.insert(facts.nodes.begin(), facts.nodes.back())->name = name;
    }
    for (auto& node : facts.nodes) {
        bool const loses = recover::contains(two, node.name);
        node.members.append_range(two);
        node.running = loses ? two : three;
        node.partitioned_from = loses ? three : two;
        node.partitioned = true;
    }
    auto const stopped = [&] { return procedure::nodes_stopped_by(decided<Step>(facts, k_cluster)); };
    CHECK(stopped() == std::set(two.begin(), two.end()));
    kill(facts, "rabbit@d"); // by a run that was interrupted
    CHECK(stopped() == std::set<std::string>{"rabbit@e"});
}

TEST_CASE("nodes that do not see each other are waited for, unless they say that they are partitioned", "[recover]")
{
    auto facts = well_cluster();
    facts.node(k_b).running = {k_b};
    for (auto const* const peer : {k_a, k_c}) {
        std::erase(facts.node(peer).running, k_b);
    }
    decided<Wait>(facts, k_node);
    facts.node(k_b).partitioned = true;
    auto const step = decided<Step>(facts, k_node);
    CHECK(step.code == "restart");
    CHECK_FALSE(step.loss.empty());
}

TEST_CASE("a node cannot be recovered by itself while no other serves", "[recover]")
{
    CHECK_THAT(decided<Stuck>(dead_cluster({k_a, k_b, k_c}), k_node).remedy.text(), Catch::Contains("--cluster"));
}

TEST_CASE("nodes that are too busy to answer are not taken for dead", "[recover]")
{
    auto facts = well_cluster();
    for (auto& node : facts.nodes) {
        node.serves = false;
    }
    facts.node(k_b).process = ProcessState::stopped;
    CHECK(decided<Wait>(facts, k_node).node == k_a);
    CHECK(decided<Wait>(facts, {.force_boot = true}).node == k_a);
}

TEST_CASE("nodes whose tools cannot be asked are not taken for dead either", "[recover]")
{
    auto facts = well_cluster();
    kill(facts, k_b);
    for (auto const* const peer : {k_a, k_c}) {
        facts.node(peer).serves = false;
        facts.node(peer).life = {};
    }
    CHECK_THAT(decided<Stuck>(facts, k_node).reason, Catch::Contains("no other node")); // their tools say so
    facts.node(k_a).no_answer = "did not end in time";
    CHECK_THAT(decided<Wait>(facts, k_node).reason, Catch::Contains("rabbit@a is running") && Catch::Contains("in time"));
    CHECK(decided<Wait>(facts, {.force_boot = true}).node == k_a);
    facts.node(k_a).no_log = "permission denied"; // waiting would not help
    CHECK_THAT(decided<Stuck>(facts, k_node).remedy.text(), Catch::Contains("--runner-sudo"));
}

TEST_CASE("of a cluster that was stopped node by node the last one starts first", "[recover]")
{
    CHECK(foreseen(dead_cluster({k_a, k_c, k_b}), k_cluster) ==
          Codes{"start rabbit@b", "start rabbit@a", "start rabbit@c", "rebalance rabbit@a"});
    // Until it serves the others are left alone.
    auto facts = dead_cluster({k_a, k_c, k_b});
    facts.node(k_b).process = ProcessState::running;
    CHECK(decided<Wait>(facts, k_cluster, started(facts, k_b)).node == k_b);
}

TEST_CASE("a node that was begun anew and never joined is not taken for the last of the cluster", "[recover]")
{
    auto facts = dead_cluster({k_a, k_b, k_c});
    facts.node(k_a).members = {k_a};
    facts.node(k_a).outlived_by = {k_a};
    CHECK(decided<Step>(facts, k_cluster).node == k_c);
}

TEST_CASE("of two clusters of one node each, the one to give up what it has must be named", "[recover]")
{
    auto facts = well_cluster();
    facts.nodes.pop_back();
    for (auto& node : facts.nodes) {
        node.members = node.running = {node.name};
    }
    CHECK_THAT(decided<Stuck>(facts, k_cluster).remedy.text(), Catch::Contains("Choose the node"));
    CHECK(decided<Step>(facts, k_node).node == k_b);
}

TEST_CASE("nodes that stopped at once start at once, and so do all with Khepri", "[recover]")
{
    auto facts = dead_cluster({k_a, k_c, k_b});
    bool const khepri = GENERATE(true, false);
    for (auto& node : facts.nodes) {
        node.outlived_by = khepri ? std::nullopt : std::optional(well_cluster().nodes[0].outlived_by.value());
    }
    auto tried = started(facts, k_a);
    facts.node(k_a).process = ProcessState::running; // it waits for the others
    auto const step = decided<Step>(facts, k_cluster, tried);
    CHECK(step.code == "start");
    CHECK(step.node == k_b);
}

TEST_CASE("when the node that stopped last is lost, another goes on only if that was asked for", "[recover]")
{
    auto const [first, second] = GENERATE(table<char const*, char const*>({{k_a, k_c}, {k_c, k_a}}));
    auto facts = dead_cluster({first, second, k_b});
    bool const left_out = GENERATE(true, false);
    auto tried = started(facts, k_b);
    if (left_out) {
        std::erase_if(facts.nodes, [](auto const& node) { return node.name == k_b; });
    } else {
        fail_boot(facts, k_b, Kind::database_corrupt);
    }
    CHECK_THAT(decided<Stuck>(facts, k_cluster, tried).remedy.text(), Catch::Contains("--force-boot"));
    Wanted const forced{.force_boot = true, .lost = left_out ? Codes{k_b} : Codes{}};
    auto const step = decided<Step>(facts, forced, tried);
    CHECK(step.code == "force-boot");
    CHECK(step.node == second);
    CHECK(step.commands.front().what == decltype(recover::Command::what)(runner::Act::stop)); // systemd may start it
    CHECK_FALSE(step.loss.empty());
}

TEST_CASE("no node goes on alone while a member is not named, unless that is lost by the user's word", "[recover]")
{
    auto const last = GENERATE(k_b, k_c); // what is known of the other does not matter
    auto facts = dead_cluster({k_a, last == k_b ? k_c : k_b, last});
    std::erase_if(facts.nodes, [](auto const& node) { return node.name == k_c; });
    auto const tried = started(facts, k_b);
    fail_boot(facts, k_b, Kind::database_corrupt);
    auto const stuck = decided<Stuck>(facts, {.force_boot = true}, tried);
    CHECK(stuck.node == k_c);
    CHECK_THAT(stuck.remedy.text(), Catch::Contains("Missing: rabbit@c\n") && Catch::Contains("--lost rabbit@c"));
    CHECK(decided<Step>(facts, {.force_boot = true, .lost = {k_c}}, tried).node == k_a);
    CHECK(foreseen(facts, {.force_boot = true}).back() == "stuck rabbit@c");
}

TEST_CASE("that the members of a cluster are not known is said before a node goes on alone", "[recover]")
{
    auto facts = dead_cluster({k_a, k_b, k_c});
    auto const tried = started(facts, k_c);
    fail_boot(facts, k_c, Kind::database_corrupt);
    CHECK_THAT(decided<Step>(facts, {.force_boot = true}, tried).loss, !Catch::Contains("list of members"));
    facts.node(k_b).members.clear();
    CHECK_THAT(decided<Step>(facts, {.force_boot = true}, tried).loss, Catch::Contains("list of members"));
}

TEST_CASE("a node that is starting has not lost its database", "[recover]")
{
    auto facts = dead_cluster({k_a, k_b, k_c});
    facts.node(k_c).outlived_by.reset();
    facts.node(k_c).process = ProcessState::running;
    facts.node(k_c).life.state = recover::Life::State::boots;
    for (bool const force : {false, true}) {
        CHECK(decided<Wait>(facts, {.force_boot = force}).node == k_c);
    }
}

TEST_CASE("a member that may have lost its data is not started beside its peers", "[recover]")
{
    auto facts = well_cluster();
    wipe(facts, k_c);
    facts.node(k_c).no_database = "permission denied";
    CHECK(decided<Stuck>(facts, {.node = k_c}).reason == "not running, and may have lost its data: permission denied");
}

TEST_CASE("a node whose files cannot be read may have stopped last", "[recover]")
{
    auto facts = dead_cluster({k_a, k_b, k_c});
    facts.node(k_c).outlived_by.reset();
    facts.node(k_c).no_database = "permission denied";
    auto const stuck = decided<Stuck>(facts, {.force_boot = true});
    CHECK(stuck.node == k_c);
    CHECK(stuck.reason == "permission denied");
    facts.node(k_c).no_database.clear(); // there is none
    CHECK(decided<Step>(facts, {.force_boot = true}).code == "force-boot");
}

TEST_CASE("of those that are left the one that stopped last goes on, though another has seen fewer go", "[recover]")
{
    auto facts = dead_cluster({k_a, k_b, k_c});
    facts.node(k_a).outlived_by = {k_a, k_b}; // c was down then, and came back
    facts.node(k_b).outlived_by = {k_b, k_c};
    auto const tried = started(facts, k_c);
    fail_boot(facts, k_c, Kind::database_corrupt);
    CHECK(decided<Step>(facts, {.force_boot = true}, tried).node == k_b);
}

TEST_CASE("nodes that each wait for another are told so", "[recover]")
{
    auto facts = dead_cluster({k_a, k_b, k_c});
    facts.node(k_a).outlived_by = {k_a, k_b};
    facts.node(k_b).outlived_by = {k_b, k_c};
    facts.node(k_c).outlived_by = {k_c, k_a};
    CHECK_THAT(decided<Stuck>(facts, k_cluster).reason, Catch::Contains("do not agree"));
    std::erase_if(facts.nodes, [](auto const& node) { return node.name == k_c; });
    CHECK_THAT(decided<Stuck>(facts, k_cluster).remedy.text(), Catch::Contains("Missing: rabbit@c"));
}

TEST_CASE("no node goes on alone while the host of another is not reached: that one may serve", "[recover]")
{
    auto facts = well_cluster();
    kill(facts, k_b);
    for (auto const* const peer : {k_a, k_c}) {
        recover::Node unreached;
        unreached.name = peer;
        unreached.unreached = "permission denied";
        facts.node(peer) = unreached;
    }
    for (auto const& wanted : {k_node, k_cluster, Wanted{.force_boot = true}}) {
        auto const stuck = decided<Stuck>(facts, wanted);
        CHECK(stuck.node == k_a);
        CHECK(stuck.reason == "permission denied");
        CHECK_THAT(stuck.remedy.text(), Catch::Contains("may still be running") && !Catch::Contains("--force-boot"));
    }
    CHECK(decided<Step>(facts, {.force_boot = true, .lost = {k_a, k_c}}).node == k_b);
}

TEST_CASE("Khepri does without a minority", "[recover]")
{
    auto facts = dead_cluster({k_a, k_b, k_c});
    for (auto& node : facts.nodes) {
        node.outlived_by.reset();
    }
    facts.node(k_a).unreached = "no route to host";
    CHECK(decided<Step>(facts, k_cluster).node == k_b);
    facts.node(k_b).unreached = "no route to host";
    CHECK(decided<Step>(facts, k_cluster).node == k_c);
    facts.node(k_c).process = ProcessState::running;
    auto const stuck = decided<Stuck>(facts, {.force_boot = true}, started(facts, k_c));
    CHECK(stuck.node == k_a);
    CHECK_THAT(stuck.remedy.text(), Catch::Contains("--force-boot is for Mnesia only"));
    CHECK_THAT(stuck.remedy.text(), Catch::EndsWith("rmqha failover recover --lost rabbit@a rabbit@b"));
}

TEST_CASE("nodes that cannot be helped do not keep the others from being started", "[recover]")
{
    auto facts = well_cluster();
    kill(facts, k_a);
    kill(facts, k_b);
    facts.node(k_a).unreached = "no route to host";
    CHECK(foreseen(facts, k_cluster) == Codes{"start rabbit@b", "stuck rabbit@a"});
}

TEST_CASE("a member that is lost keeps no recovery from its end, and is then to be removed", "[recover]")
{
    auto facts = well_cluster();
    kill(facts, k_b);
    kill(facts, k_c);
    facts.node(k_c).unreached = "no route to host";
    Wanted const wanted{.force_boot = true, .lost = {k_c}};
    CHECK(foreseen(facts, wanted) == Codes{"start rabbit@b", "rebalance rabbit@a", "stuck rabbit@c"});

    facts = well_cluster();
    kill(facts, k_c);
    facts.node(k_c).unreached = "no route to host";
    CHECK_THAT(decided<Stuck>(facts, wanted).remedy.text(), Catch::EndsWith("rmqha failover recover --lost rabbit@c"));
    for (auto const* const peer : {k_a, k_b}) {
        std::erase(facts.node(peer).members, k_c);
    }
    decided<Done>(facts, wanted);
}

TEST_CASE("the cluster forgets a node without data before it starts, after a question", "[recover]")
{
    auto facts = well_cluster();
    wipe(facts, k_a);
    auto const step = decided<Step>(facts, k_cluster);
    CHECK_THAT(step.loss, Catch::Contains("only unmounted"));
    REQUIRE(step.commands.size() == 3);
    CHECK(words(step.commands[1]) == Codes{"rabbitmqctl", "forget_cluster_node", k_a});
    facts.node(k_a).cookie.clear();
    facts.node(k_a).lacks_cookie = true;
    CHECK(decided<Step>(facts, k_cluster).commands.at(5).cookie_of == k_b);

    for (auto const* const peer : {k_b, k_c}) { // with Khepri
        kill(facts, peer);
        facts.node(peer).outlived_by.reset();
    }
    auto steps = foreseen(facts, k_cluster);
    steps.resize(3);
    CHECK(steps == Codes{"start rabbit@b", "start rabbit@c", "replace rabbit@a"});
}

TEST_CASE("a fault of the host gets a remedy that keeps the node's data", "[recover]")
{
    auto facts = well_cluster();
    auto& node = facts.node(k_b);
    node.owner = "rabbitmq";
    node.files_of_root = {"/data/rabbit@b"};
    CHECK(words(decided<Stuck>(facts, k_cluster).commands.back()) == Codes{"chown", "-RH", "rabbitmq:", "/data/rabbit@b"});
    node.members = node.running = {k_b};
    node.renaming = {.from = "rabbit@old", .to = k_b};
    CHECK_THAT(words(decided<Stuck>(facts, k_cluster).commands.at(1)).back(), Catch::Contains("NODENAME=rabbit@old"));
}

TEST_CASE("no node begins anew while another runs without its replicas", "[recover]")
{
    auto facts = well_cluster();
    wipe(facts, k_b);
    facts.node(k_a).files_of_root = {"/data/rabbit@a"};
    CHECK(decided<Stuck>(facts, k_cluster).node == k_a);
    CHECK(decided<Stuck>(facts, k_node).node == k_a);
}

TEST_CASE("a boot that fails for another reason has a way out", "[recover]")
{
    auto facts = well_cluster();
    auto const tried = started(facts, k_b);
    fail_boot(facts, k_b, Kind::boot_failed);
    CHECK_THAT(decided<Stuck>(facts, k_node, tried).remedy.text(), Catch::EndsWith("recover rabbit@b --replace"));
    CHECK(foreseen(facts, {.node = k_b, .rebalance = false, .replace = true}) ==
          Codes{"replace rabbit@b", "join rabbit@b", "grow rabbit@b"});
    auto replaced = tried;
    replaced.emptied.insert(k_b);
    CHECK_THAT(decided<Stuck>(facts, k_node, replaced).remedy.text(), !Catch::Contains("--replace"));
    auto& life = facts.node(k_b).life;
    life.version = "4.2.5";
    life.served_version = "3.13.7";
    CHECK_THAT(decided<Stuck>(facts, k_node, tried).remedy.text(), Catch::Contains("install RabbitMQ 3.13.7 again"));
    life.has_schema_conflict = true;
    CHECK(decided<Step>(facts, k_node, tried).code == "replace");

    facts.node(k_b).process = ProcessState::running;
    life.awaits_projections = true;
    CHECK(decided<Step>(facts, k_node, tried).code == "reset-khepri");
    facts.node(k_b).outlived_by.reset(); // the store is in use
    decided<Wait>(facts, k_node, tried);
}

TEST_CASE("a dry run plans what is known, and shows what a boot decides as a condition", "[recover]")
{
    auto facts = well_cluster();
    fail_boot(facts, k_b, Kind::disk_full);
    auto const plan = recover::foreseen_steps(facts, k_node);
    CHECK_THAT(std::get<Step>(plan.front()).condition, Catch::Contains("does not fail as the last one did"));
    CHECK(std::holds_alternative<Done>(plan.back()));

    facts.node(k_a).members = facts.node(k_c).members = {k_a, k_c};
    facts.node(k_b).process = ProcessState::running;
    facts.node(k_b).life = {};
    facts.node(k_b).data_age = std::chrono::minutes(2); // so it is no new node that is about to join
    CHECK(decided<Step>(facts, k_node).code == "replace");
}

TEST_CASE("a single node without data is not started unasked", "[recover]")
{
    auto facts = well_cluster();
    facts.nodes.resize(1);
    wipe(facts, k_a);
    CHECK_THAT(decided<Step>(facts, k_cluster).loss, Catch::Contains("only unmounted"));
}
