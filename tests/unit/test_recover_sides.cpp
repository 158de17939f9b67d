#include "orchestrator/obstacles.hpp"
#include "recover/pod_decision.hpp"
#include "recover/procedure.hpp"
#include "recover/replica_decision.hpp"
#include "recover/rescue.hpp"
#include "recover/sides.hpp"
#include "support/catch.hpp"
#include "support/recover_samples.hpp"

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

using PodState = runner::SetMember::State;
using test::k_a;
using test::k_b;
using test::k_c;

/// With Khepri, in the pods mq-0 to mq-2, whose claims are a day old.
recover::Facts cluster_in_pods()
{
    auto facts = test::well_cluster();
    auto& set = facts.orchestrator.set.emplace(runner::StatefulSet{
        .name = "mq", .kubectl = "k", .container = "c", .replicas = 3, .services = {{"mq", "no-pod"}}});
    for (int ordinal = 0; auto& node : facts.nodes) {
        node.places.platform = runner::Platform::kubernetes;
        node.outlived_by.reset();
        node.feature_flags["khepri_db"] = true;
        node.data_age = 24h;
        auto const pod = "mq-" + std::to_string(ordinal);
        facts.orchestrator.members[node.name] = set.members.emplace_back(runner::SetMember{
            .pod = pod, .ordinal = ordinal++, .state = PodState::ready, .claim = "data-" + pod, .claim_age = 24h});
    }
    return facts;
}

void set_pod(recover::Facts& facts, std::string const& node, PodState state)
{
    auto& member = facts.orchestrator.members.at(node);
    member.state = facts.orchestrator.set->members.at(static_cast<std::size_t>(member.ordinal)).state = state;
    if (state == PodState::absent) {
        test::kill(facts, node);
        facts.node(node).has_data = true;
        facts.node(node).members.clear();
        std::ranges::for_each(facts.nodes, [](auto& one) { one.outlived_by.reset(); });
    }
}

/// a and b have new volumes and a cluster of their own; c has the queue.
recover::Facts two_came_back_empty()
{
    auto facts = cluster_in_pods();
    for (auto const* const name : {k_a, k_b}) {
        auto& node = facts.node(name);
        node.members = node.running = {k_a, k_b};
        node.data_age = 1min;
        node.queues.emplace();
    }
    facts.node(k_c).running = {k_c};
    facts.node(k_c).queues = facts.census->groups;
    return facts;
}

/// With Khepri, on hosts: a is wiped, b serves, and the host of c is off.
recover::Facts one_wiped_and_one_away()
{
    auto facts = test::well_cluster();
    for (auto const* const name : {k_a, k_c}) {
        test::wipe(facts, name);
    }
    std::ranges::for_each(facts.nodes, [](auto& one) { one.outlived_by.reset(); });
    facts.node(k_b).feature_flags["khepri_db"] = true;
    facts.node(k_c).unreached = "no route to host";
    return facts;
}

void boot_empty(recover::Node& node)
{
    node.process = runner::ProcessState::running;
    node.cookie = "new";
    node.life.state = recover::Life::State::boots;
    node.life.began_empty = true;
}

std::string advice_of(recover::Facts const& facts, recover::Wanted const& wanted = {})
{
    auto const decision = recover::next_step(facts, wanted, {});
    REQUIRE(std::holds_alternative<recover::Stuck>(decision));
    auto const& stuck = std::get<recover::Stuck>(decision);
    CHECK(stuck.commands.empty());
    return stuck.reason + "\n" + stuck.remedy.text();
}

} // namespace

TEST_CASE("a set that was scaled down is scaled up, and no node is given up", "[recover]")
{
    auto facts = cluster_in_pods();
    facts.orchestrator.set->replicas = 1;
    set_pod(facts, k_b, PodState::absent);
    set_pod(facts, k_c, PodState::absent);
    CHECK_THAT(advice_of(facts), Contains("\n  k scale statefulset mq --replicas 3\n") && !Contains("--lost"));
}

TEST_CASE("pods in order are a deadlock only if the first cannot boot alone", "[recover]")
{
    auto facts = cluster_in_pods();
    facts.orchestrator.set->is_ordered = facts.orchestrator.set->readiness_needs_peers = true;
    set_pod(facts, k_a, PodState::starting);
    set_pod(facts, k_b, PodState::absent);
    set_pod(facts, k_c, PodState::absent);
    facts.node(k_a).serves = false;
    facts.node(k_a).life.state = recover::Life::State::boots;
    CHECK_THAT(advice_of(facts), Contains("OrderedReady") && Contains("k replace --force --cascade=orphan"));
    facts.node(k_a).outlived_by = std::vector<std::string>{k_a};
    CHECK(!recover::stuck_at_obstacle(facts, {}));
    CHECK(recover::wait_for_pod(facts, facts.node(k_b)).value().reason ==
          "Kubernetes creates pod mq-1 when mq-0 is ready");
}

TEST_CASE("pods that have ended since they were seen are waited for", "[recover]")
{
    auto facts = cluster_in_pods();
    for (auto const* const name : {k_a, k_b, k_c}) {
        set_pod(facts, name, PodState::absent);
    }
    CHECK(std::holds_alternative<recover::Wait>(recover::next_step(facts, {.seen = {k_a}}, {})));
}

TEST_CASE("with Mnesia, a pod that is yet to be created is not taken for lost", "[recover]")
{
    auto facts = cluster_in_pods();
    for (auto const* const name : {k_a, k_b, k_c}) {
        set_pod(facts, name, PodState::absent);
        facts.node(name).no_database = name == std::string(k_a) ? "" : "there is no such pod";
    }
    set_pod(facts, k_a, PodState::starting); // since its process was looked for
    facts.node(k_a).outlived_by = facts.node(k_a).members = {k_a, k_b, k_c};
    CHECK(std::holds_alternative<recover::Wait>(recover::next_step(facts, {}, {})));
}

TEST_CASE("a pod whose boot fails for no known reason gets a second try", "[recover]")
{
    auto facts = cluster_in_pods();
    set_pod(facts, k_b, PodState::starting);
    auto& node = facts.node(k_b);
    node.serves = false;
    node.crash_loop = true;
    node.life.trouble.emplace().kind = logs::Kind::boot_failed;
    node.supervision = {.restarts = 1};
    CHECK(std::holds_alternative<recover::Wait>(recover::next_step(facts, {}, {})));
    node.supervision = {.restarts = 1, .backing_off = true};
    CHECK_THAT(advice_of(facts), Contains("Check its log"));
}

TEST_CASE("pods that join at the same time may break each other's boot more than once", "[recover]")
{
    auto facts = cluster_in_pods();
    set_pod(facts, k_b, PodState::starting);
    auto& node = facts.node(k_b);
    node.serves = false;
    node.crash_loop = true;
    node.life.trouble.emplace().kind = logs::Kind::boot_failed;
    node.life.trouble->detail = "Exception during startup: exit:{{function_clause,[{rabbit_ff_controller,"
                                "'-list_feature_flags_enabled_somewhere/2-inlined-0-',['rabbitmq_4.3.0',state_changing";
    node.supervision = {.restarts = 3, .backing_off = true};
    CHECK(std::holds_alternative<recover::Wait>(recover::next_step(facts, {}, {})));
    node.supervision = {.restarts = 4, .backing_off = true};
    CHECK_THAT(advice_of(facts), Contains("Check its log"));
}

TEST_CASE("a pod whose name does not resolve is waited for until DNS caches have expired", "[recover]")
{
    auto facts = cluster_in_pods();
    set_pod(facts, k_b, PodState::starting);
    auto& node = facts.node(k_b);
    node.serves = false;
    node.crash_loop = true;
    node.life.trouble.emplace().kind = logs::Kind::name_unknown;
    node.supervision = {.restarts = 2, .backing_off = true};
    CHECK(std::holds_alternative<recover::Wait>(recover::next_step(facts, {}, {})));
    node.supervision = {.restarts = 3, .backing_off = true};
    CHECK_THAT(advice_of(facts), Contains("publishNotReadyAddresses"));
}

TEST_CASE("a preStop hook is cut short only if no pod is on its way back", "[recover]")
{
    auto facts = cluster_in_pods();
    facts.orchestrator.set->hook_needs_peers = true;
    set_pod(facts, k_a, PodState::terminating);
    facts.orchestrator.members.at(k_a).terminating_for = 1h;
    CHECK(obstacles_in(facts.orchestrator).empty()); // the others have only just become ready
    facts.orchestrator.members.at(k_b).ready_for = facts.orchestrator.members.at(k_c).ready_for = 1h;
    CHECK_THAT(advice_of(facts), Contains("k exec mq-0 -c c -- rabbitmqctl stop"));
    set_pod(facts, k_b, PodState::starting);
    CHECK(obstacles_in(facts.orchestrator).empty());
}

TEST_CASE("the only node with data is the cluster, whichever node is named", "[recover]")
{
    auto facts = two_came_back_empty();
    facts.orchestrator.set->operator_cluster = "shop";
    for (auto const* const node : {"", k_a, k_c}) {
        CHECK_THAT(advice_of(facts, {.node = node}), Contains("pauseReconciliation=true") &&
                                                         Contains(R"("replicas":1,"ordinals":{"start":2})") &&
                                                         Contains("--lost rabbit@a rabbit@b") && !Contains("pvc"));
    }
}

TEST_CASE("clients reach a survivor without a majority only when the empty pods are gone", "[recover]")
{
    auto facts = two_came_back_empty();
    for (auto const* const selected : {"", "mq-2"}) {
        auto exposed = facts;
        exposed.orchestrator.set->services = {{"mq", selected}};
        CHECK_THAT(advice_of(exposed), Contains(R"(pod-name":"no-pod")") && !Contains("--lost") &&
                                           Contains("exec mq-1 -c c -- rabbitmqctl close_all") &&
                                           Contains("exec mq-2 -c c -- rabbitmqctl close_all"));
    }
    auto same_name = facts.census->groups.front();
    same_name.members = {{.node = k_a}, {.node = k_b}};
    facts.node(k_a).queues = facts.node(k_b).queues = std::vector{same_name};
    auto const advice = advice_of(facts);
    std::vector<std::size_t> places;
    for (auto const* const step : {"exec mq-2 -c c -- rabbitmqctl close_all", "rmqha queue dump", "k delete pod",
                                   R"(pod-name":"mq-2")", "--lost"}) {
        REQUIRE_THAT(advice, Contains(step));
        places.push_back(advice.find(step));
    }
    CHECK(std::ranges::is_sorted(places));
}

TEST_CASE("clients are sent to a survivor that has a pod in the set", "[recover]")
{
    auto pods = cluster_in_pods().orchestrator;
    pods.members.erase(k_a);
    pods.set->startup_needs_all = GENERATE(false, true);
    CHECK_THAT(orchestrator::shown(orchestrator::keep_only(pods, {k_a, k_b})),
               Contains("k delete pod mq-2") && Contains(R"(pod-name":"mq-1")"));
}

TEST_CASE("connections are also closed on a node that has no pod in the set", "[recover]")
{
    auto pods = cluster_in_pods().orchestrator;
    pods.members.erase(k_a);
    CHECK_THAT(orchestrator::shown(orchestrator::close_connections(pods, {k_a, k_b})),
               Contains("  rabbitmqctl -n rabbit@a close_all") && Contains("exec mq-1 -c c -- rabbitmqctl close_all"));
}

TEST_CASE("the only node with data is not replaced while it waits for the others", "[recover]")
{
    auto facts = two_came_back_empty();
    auto& survivor = facts.node(k_c);
    survivor.serves = false;
    survivor.members.clear();
    survivor.life.state = recover::Life::State::boots;
    survivor.life.awaits = true;
    CHECK_THAT(advice_of(facts), Contains("--lost rabbit@a rabbit@b") && !Contains("PersistentVolumeClaim"));
}

TEST_CASE("a survivor is let past a startup probe that waits for all nodes", "[recover]")
{
    auto facts = two_came_back_empty();
    facts.orchestrator.set->startup_needs_all = true;
    CHECK(recover::unready_survivors(facts).empty());
    set_pod(facts, k_c, PodState::starting);
    CHECK_THAT(advice_of(facts),
               Contains("exec mq-2 -c c -- rabbitmqctl eval") && Contains("target_cluster_size_hint"));
    CHECK_THAT(recover::unready_survivors(facts), Contains("Pod mq-2 is not ready"));
}

TEST_CASE("a pod without a claim has lost its data, even while Kubernetes has not created it", "[recover]")
{
    auto facts = cluster_in_pods();
    facts.orchestrator.set->is_ordered = true;
    set_pod(facts, k_c, PodState::absent);
    facts.orchestrator.members.at(k_c).claim_age.reset();
    facts.node(k_c).no_database = "there is no such pod";
    set_pod(facts, k_b, PodState::starting);
    auto& joining = facts.node(k_b);
    joining.serves = false;
    joining.members.clear();
    joining.life = {
        .booted = {}, .state = recover::Life::State::boots, .trouble = {}, .refused = {}, .began_empty = true};
    CHECK_THAT(advice_of(facts), Contains("--lost rabbit@b rabbit@c"));
}

TEST_CASE("a removed pod with a new claim gets the time to join by itself", "[recover]")
{
    auto facts = cluster_in_pods();
    for (auto& node : facts.nodes) {
        node.members = node.running = {k_a, k_b};
    }
    set_pod(facts, k_c, PodState::starting);
    auto& pod = facts.node(k_c);
    pod.serves = false;
    pod.members = pod.running = {};
    pod.life = {.booted = {}, .state = recover::Life::State::boots, .trouble = {}, .refused = {}};
    auto const waits = [&] { return std::holds_alternative<recover::Wait>(recover::step_for_node(facts, k_c, {})); };
    CHECK_FALSE(waits());
    pod.data_age = 2min;
    CHECK(waits());
    pod.life.awaits = true; // its volume was made from a snapshot
    CHECK_FALSE(waits());
}

TEST_CASE("members without their replicas are not restored if they are the majority", "[recover]")
{
    auto facts = cluster_in_pods();
    for (auto& member : facts.census->groups.front().members) {
        member.is_lost = member.node != k_a;
        member.state = member.is_lost ? recover::Replica::State::stopped : recover::Replica::State::electing;
    }
    CHECK_THAT(advice_of(facts),
               Contains("k scale statefulset mq --replicas 1") && Contains("--lost rabbit@b rabbit@c"));
}

TEST_CASE("new pods join the survivor once their messages are saved", "[recover]")
{
    auto facts = two_came_back_empty();
    auto& survivor = facts.node(k_c);
    survivor.members = {k_c};
    survivor.gave_up = {k_a, k_b};
    survivor.record_age = 1h;
    auto const next = recover::next_step(facts, {}, {});
    REQUIRE(std::holds_alternative<recover::Step>(next));
    CHECK(std::get<recover::Step>(next).code + " " + std::get<recover::Step>(next).node == "join rabbit@b");
    auto same_name = facts.census->groups.front();
    same_name.members = {{.node = k_a}, {.node = k_b}};
    facts.node(k_a).queues = facts.node(k_b).queues = std::vector{same_name};
    CHECK_THAT(advice_of(facts), Contains("rmqha queue dump") && Contains("close_all_connections"));
}

TEST_CASE("a member that kept its own metadata joins again, unless such members are the majority", "[recover]")
{
    auto facts = cluster_in_pods();
    for (auto& node : facts.nodes) {
        node.cluster_id = "old";
        node.queues = facts.census->groups;
    }
    auto const diverge = [&facts](char const* name) {
        facts.node(name).cluster_id = "new";
        facts.node(name).data_age = 1min;
    };
    diverge(k_a);
    auto const next = recover::next_step(facts, {}, {});
    REQUIRE(std::holds_alternative<recover::Step>(next));
    CHECK(std::get<recover::Step>(next).code + " " + std::get<recover::Step>(next).node == "join rabbit@a");
    auto with_own_queue = facts;
    auto own = facts.census->groups.front();
    own.name = "declared there";
    with_own_queue.node(k_a).queues = std::vector{own};
    CHECK_THAT(advice_of(with_own_queue), Contains("rmqha queue dump") && Contains("declared there"));
    diverge(k_b);
    CHECK_THAT(advice_of(facts), Contains("--lost rabbit@a rabbit@b"));
}

TEST_CASE("queues that could not be listed are not taken for none", "[recover]")
{
    auto facts = two_came_back_empty();
    CHECK_THAT(advice_of(facts), !Contains("could not be listed"));
    facts.node(k_a).queues.reset();
    CHECK_THAT(advice_of(facts), Contains("could not be listed") && Contains("rmqha queue list"));
}

TEST_CASE("lost replicas are judged only if all their nodes are named", "[recover]")
{
    auto facts = cluster_in_pods();
    for (auto& member : facts.census->groups.front().members) {
        member.is_lost = member.node != k_c;
    }
    facts.nodes.pop_back();
    auto const stuck = recover::stuck_at_lost_replicas(facts).value_or(recover::Stuck{});
    CHECK(stuck.node == k_c);
    CHECK_THAT(stuck.remedy.text(), Contains("Name all nodes"));
}

TEST_CASE("a dry run keeps the pods that it has waited for", "[recover]")
{
    auto facts = two_came_back_empty();
    facts.orchestrator.set->services = {{"mq"}};
    set_pod(facts, k_b, PodState::starting);
    facts.node(k_b).serves = false;
    facts.node(k_b).life.state = recover::Life::State::boots;
    facts.node(k_a).members = facts.node(k_a).running = {k_a};
    auto const steps = recover::foreseen_steps(facts, {}, {});
    REQUIRE(std::holds_alternative<recover::Wait>(steps.front()));
    CHECK(!std::holds_alternative<recover::Wait>(steps.back()));
}

TEST_CASE("a cluster is not recovered while a member does not tell its cluster ID", "[recover]")
{
    auto facts = cluster_in_pods();
    facts.settled = true;
    CHECK(std::holds_alternative<recover::Done>(recover::next_step(facts, {}, {})));
    facts.no_cluster_id = k_b;
    CHECK_THAT(advice_of(facts), Contains("cannot read its cluster ID"));
}

TEST_CASE("on hosts, a cluster that has removed its oldest node is not taken for a new one", "[recover]")
{
    auto facts = two_came_back_empty();
    facts.orchestrator = {};
    for (auto& node : facts.nodes) {
        node.places.platform = runner::Platform::host;
        node.queues = facts.census->groups;
        node.cluster_id = "old";
    }
    CHECK_THAT(advice_of(facts), Contains("cannot tell which one to keep") && !Contains("--lost"));
    facts.node(k_a).cluster_id = facts.node(k_b).cluster_id = "new";
    CHECK_THAT(advice_of(facts), Contains("--lost rabbit@a rabbit@b") && Contains("all nodes, including rabbit@c"));
}

TEST_CASE("on hosts, the cluster ID of a waiting node shows whether it was removed", "[recover]")
{
    auto facts = two_came_back_empty();
    facts.orchestrator = {};
    for (auto& node : facts.nodes) {
        node.places.platform = runner::Platform::host;
        node.queues = facts.census->groups;
        node.cluster_id = "old";
    }
    auto& waiting = facts.node(k_c);
    waiting.serves = false;
    waiting.members.clear();
    waiting.queues.reset();
    waiting.life.state = recover::Life::State::boots;
    waiting.life.awaits = true;
    auto const next = recover::next_step(facts, {}, {});
    REQUIRE(std::holds_alternative<recover::Step>(next));
    CHECK(std::get<recover::Step>(next).code == "replace");
    facts.node(k_a).cluster_id = facts.node(k_b).cluster_id = "new";
    CHECK_THAT(advice_of(facts), Contains("rmqha queue dump") && Contains("Do not reset rabbit@c") &&
                                     Contains("--lost rabbit@a rabbit@b"));
}

TEST_CASE("given-up nodes get pods again only with new claims", "[recover]")
{
    auto facts = cluster_in_pods();
    facts.orchestrator.set->replicas = 1;
    facts.orchestrator.set->first_ordinal = 2;
    set_pod(facts, k_a, PodState::absent);
    set_pod(facts, k_b, PodState::absent);
    facts.node(k_c).members = {k_c};
    facts.node(k_c).gave_up = {k_a, k_b};
    auto const advice = advice_of(facts);
    CHECK(advice.find("k delete pvc data-mq-0 data-mq-1\n") < advice.find(R"("replicas":3,"ordinals":{"start":0})"));
    facts.orchestrator.set->startup_needs_all = true;
    set_pod(facts, k_c, PodState::starting);
    CHECK_THAT(advice_of(facts), Contains("target_cluster_size_hint"));
}

TEST_CASE("a step that did not help gives way to a stronger one, and that to its error", "[recover]")
{
    auto facts = test::well_cluster();
    facts.settled = true;
    facts.census->groups = {test::group_on(recover::ReplicaGroup::Kind::quorum, {k_a, k_b, k_c}, "q")};
    facts.census->groups.front().members.back().state = recover::Replica::State::stopped;
    recover::Tried tried;
    for (auto const* const code : {"restore", "renew"}) {
        auto const step = std::get<recover::Step>(recover::next_step(facts, {}, tried));
        CHECK(step.code == code);
        tried.add(step, {}, {.said = "no majority"});
    }
    CHECK(std::get<recover::Stuck>(recover::next_step(facts, {}, tried)).reason.ends_with("did not help: no majority"));
}

TEST_CASE("a queue whose damaged replica costs it the majority goes on from the other, if the user agrees", "[recover]")
{
    auto facts = test::well_cluster();
    facts.settled = true;
    facts.census->groups = {test::group_on(recover::ReplicaGroup::Kind::quorum, {k_a, k_c}, "q")};
    facts.census->groups.front().members.back().state = recover::Replica::State::stopped;
    recover::Tried tried;
    tried.add(std::get<recover::Step>(recover::next_step(facts, {}, tried)), {}, {.said = "shutdown"});

    auto const step = std::get<recover::Step>(recover::next_step(facts, {}, tried));
    CHECK(step.code == "renew");
    CHECK(step.commands.front().node == k_a);
    CHECK_THAT(step.loss, Contains("only the damaged replicas have"));
    CHECK(step.lost_queues.size() == 1);
}

TEST_CASE("a stream grows back onto a fourth node that was given up, and a quorum queue of three does not", "[recover]")
{
    using enum recover::ReplicaGroup::Kind;
    auto facts = test::well_cluster();
    facts.nodes.push_back(facts.nodes.back());
    facts.nodes.back().name = "rabbit@d";
    std::vector<std::string> const members{k_a, k_b, k_c};
    CHECK(!recover::lacks_member(test::group_on(stream, members, "s"), "rabbit@d", facts, {}));
    facts.node(k_a).gave_up = {"rabbit@d"};
    CHECK(recover::lacks_member(test::group_on(stream, members, "s"), "rabbit@d", facts, {}));
    CHECK(!recover::lacks_member(test::group_on(quorum, members, "q"), "rabbit@d", facts, {}));
}

TEST_CASE("an empty node is not started while the cluster lacks another member for a majority", "[recover]")
{
    auto facts = one_wiped_and_one_away();
    recover::Wanted const wanted{.node = GENERATE(std::string(), k_a)};
    CHECK_THAT(advice_of(facts, wanted), Contains("no route to host\nBring back rabbit@c first") &&
                                             Contains("--lost rabbit@a rabbit@c") && !Contains("Stop"));
    boot_empty(facts.node(k_a));
    CHECK_THAT(advice_of(facts, wanted), Contains("Bring back rabbit@c first") && Contains("Stop rabbit@a."));
    facts.node(k_b).running.emplace_back(k_c); // only the login fails there
    CHECK(std::get<recover::Step>(recover::next_step(facts, wanted, {})).code == "replace");
}

TEST_CASE("a stopped member counts for the majority only if this run starts it", "[recover]")
{
    auto facts = one_wiped_and_one_away();
    facts.node(k_c).unreached.clear();
    facts.node(k_c).has_data = true;
    CHECK_THAT(advice_of(facts, {.node = k_a}), Contains("rabbit@c: not running"));
    CHECK(std::get<recover::Step>(recover::next_step(facts, {.node = k_c}, {})).code == "start");
    CHECK(std::get<recover::Step>(recover::next_step(facts, {}, {})).code == "start");
}

TEST_CASE("a node that is booting empty is no survivor", "[recover]")
{
    auto facts = one_wiped_and_one_away();
    boot_empty(facts.node(k_a));
    CHECK_THAT(std::get<recover::Stuck>(recover::rescue_step(facts, {.lost = {k_c}}, {})).reason,
               Contains("starting with an empty database"));
}

TEST_CASE("with a member away, the queues of an emptied node are saved before it is given up", "[recover]")
{
    auto facts = one_wiped_and_one_away();
    auto& emptied = facts.node(k_a) = facts.node(k_b);
    emptied.name = k_a;
    emptied.members = emptied.running = {k_a};
    emptied.cluster_id = "new";
    emptied.data_age = 1min;
    emptied.queues = facts.node(k_b).queues = facts.census->groups;
    emptied.queues->front().name = "late";
    facts.node(k_b).cluster_id = "old";
    facts.node(k_b).data_age = 24h;
    auto const advice =
        advice_of(facts, {.node = GENERATE(std::string(), k_a), .node_options = {{k_a, {"--node", "a"}}}});
    REQUIRE_THAT(advice, Contains("Stop rabbit@a.") && Contains("--lost rabbit@a rabbit@c"));
    CHECK(advice.find("rmqha queue dump --node a --vhost /") < advice.find("Stop rabbit@a."));
    CHECK_THAT(advice, Contains("rabbitmqctl add_user") && Contains("rmqha queue load FILE"));
}

TEST_CASE("a separate node is forgotten before it gets the cluster's cookie, and its queues are named", "[recover]")
{
    auto facts = test::well_cluster();
    test::kill(facts, k_c);
    for (auto& node : facts.nodes) {
        node.cluster_id = "old";
        node.data_age = 24h;
        node.queues = facts.census->groups;
    }
    auto& emptied = facts.node(k_c) = facts.node(k_b);
    emptied.name = k_c;
    emptied.cookie = "new";
    emptied.cluster_id = "new";
    emptied.data_age = 1min;
    emptied.members = emptied.running = {k_c};
    emptied.queues = std::vector{test::group_on(recover::ReplicaGroup::Kind::quorum, {k_c})};
    auto const decisions = recover::foreseen_steps(facts, {.node = k_c, .rebalance = false}, {});
    using Words = std::vector<std::string>;
    Words codes;
    for (auto const& decision : decisions) {
        if (auto const* const step = std::get_if<recover::Step>(&decision)) {
            codes.push_back(step->code);
        }
    }
    REQUIRE(codes == Words{"replace", "join", "grow"});
    CHECK(std::holds_alternative<recover::Done>(decisions.back()));
    auto const& step = std::get<recover::Step>(decisions.front());
    CHECK_THAT(step.loss, Contains("the data of rabbit@c as a separate cluster") && Contains("it has queue \"q\""));
    CHECK(std::get<Words>(step.commands.at(3).what) == Words{"rabbitmqctl", "forget_cluster_node", k_c});
    CHECK(step.commands.at(7).cookie_of == k_a);
}

TEST_CASE("--lost warns of the messages on a node that serves apart from the survivors", "[recover]")
{
    auto facts = test::well_cluster();
    auto const remedy = [&] {
        return std::get<recover::Stuck>(recover::rescue_step(facts, {.lost = {k_a, k_b}}, {})).remedy.text();
    };
    CHECK_THAT(remedy(), !Contains("queue dump"));
    facts.node(k_c).running = {k_c};
    CHECK_THAT(remedy(), Contains("rabbit@a may hold messages that exist nowhere else"));
}

TEST_CASE("a recovery ends only when the pods are ready, and waits for a probe that begins late", "[recover]")
{
    auto facts = cluster_in_pods();
    facts.settled = true;
    CHECK_FALSE(wait_for_readiness(facts));
    auto& readiness = facts.node(k_b).supervision.emplace().readiness.emplace();
    readiness = {.is_ready = false, .is_enforced = true, .is_early = true, .reason = "its probe fails"};
    CHECK(std::holds_alternative<recover::Wait>(next_step(facts, {}, {})));
    readiness.is_early = false;
    CHECK(std::get<recover::Stuck>(next_step(facts, {}, {})).reason == "it runs, but its probe fails");
}

TEST_CASE("a set that Helm applies is changed in Helm's name, and is scaled down without losing claims", "[recover]")
{
    auto facts = cluster_in_pods().orchestrator;
    facts.set->deletes_claims = true;
    CHECK_THAT(keep_only(facts, {k_a}).front(), Contains(R"("whenScaled":"Retain")"));
    CHECK_THAT(scale_up(facts).front(), !Contains("Retain"));
    facts.set->applier = "helm";
    facts.set->helm_release = "shop";
    CHECK(home_of_settings(facts) == "the values of Helm release shop");
    for (auto const& line : {keep_only(facts, {k_a}).front(), scale_up(facts).front(), make_parallel(facts).back()}) {
        CHECK_THAT(line, Contains("apply --server-side --field-manager helm"));
    }
}

TEST_CASE("nothing is done about the other nodes while one could not be asked for lack of memory", "[recover]")
{
    auto facts = test::well_cluster();
    test::kill(facts, k_c);
    facts.node(k_b).lacks_room = true;
    CHECK(std::get<recover::Stuck>(next_step(facts, {}, {})).node == k_b);
}
