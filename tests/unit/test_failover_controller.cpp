#include "failover/controller.hpp"
#include "support/catch.hpp"

#include <fmt/format.h>

#include <map>
#include <set>

using namespace rmqha;
using namespace std::chrono_literals;
using failover::Stage;
using failover::Standing;
using health::NodeState;

namespace {

constexpr auto k_up = NodeState::running;
constexpr auto k_down = NodeState::down;

/// Leads, or not, as the test says.
class FakeLedger final : public failover::Ledger {
public:
    bool leading() const override { return leads; }
    failover::Token const& token() const override { return kept; }
    bool record(failover::Token next) override
    {
        if (!writable) {
            leads = false;
            return false;
        }
        kept = std::move(next);
        ++records;
        leads = !late;
        return leads;
    }
    std::string problem() const override { return {}; }

    bool leads = true;
    bool writable = true;
    bool late = false; ///< it is written, but that is known too late
    int records = 0;
    failover::Token kept;
};

struct Scene {
    FakeLedger ledger;
    std::vector<std::string> done;
    std::vector<std::string> weighed;
    std::vector<std::string> told; ///< kinds of events, and to what
    bool balancer = true;          ///< does as it is told
    /// By address: the balancer knows the node's stage since then, and is not told it twice.
    std::map<std::string, std::chrono::system_clock::time_point> known;
    failover::ControllerOptions options{.watch = {.down_after = 1, .up_after = 1}};
    std::optional<failover::Controller> controller;
    std::optional<std::vector<health::Queue>> queues;
    std::set<std::string> hidden_vhosts;
    std::chrono::system_clock::time_point now{1'000s};

    void tick(std::vector<NodeState> const& states)
    {
        if (!controller) {
            controller.emplace(options, ledger, acts());
        }
        health::Snapshot snapshot{.taken = now};
        snapshot.queues = queues;
        snapshot.hidden_vhosts = hidden_vhosts;
        for (std::size_t i = 0; i < states.size(); ++i) {
            health::Node node{.address = fmt::format("n{}", i + 1), .name = fmt::format("rabbit@n{}", i + 1)};
            node.state = states[i];
            node.amqp.outcome = states[i] == k_up ? health::Asked::Outcome::answered : health::Asked::Outcome::refused;
            snapshot.nodes.push_back(node);
        }
        controller->tick(snapshot);
        now += 1s;
    }

    std::vector<std::string> take() { return std::exchange(done, {}); }

    failover::Acts acts()
    {
        return {
            .tell = [this](auto const& event) { told.push_back(event.kind + " " + event.to); },
            .quarantine = [](auto const&) {},
            .traffic =
                [this](auto const& node, failover::Acted const& acted) {
                    if (known[node.address] != acted.since) {
                        done.push_back(fmt::format("{} {}", node.address, to_string(acted.stage)));
                    }
                    if (balancer) {
                        known[node.address] = acted.since;
                    }
                    return balancer;
                },
            .weigh =
                [this](auto const& node) {
                    weighed.push_back(node.address);
                    return balancer;
                },
            .hook = [this](auto const& node,
                           Stage stage) { done.push_back(fmt::format("hook {} {}", node.address, to_string(stage))); },
            .rebalance = [this] { done.emplace_back("rebalance"); }};
    }
};

health::Queue queue(std::vector<std::string> const& members, std::vector<std::string> const& online)
{
    health::Queue queue;
    queue.type = "quorum";
    queue.members = members;
    queue.online = online;
    return queue;
}

health::Queue mirrored_queue(std::vector<std::string> const& mirrors)
{
    health::Queue queue;
    queue.mirrors = mirrors;
    return queue;
}

using Done = std::vector<std::string>;

} // namespace

TEST_CASE("a failed node is acted upon once, and let in again when its replicas have caught up", "[failover]")
{
    Scene scene;
    scene.tick({k_up, k_up, k_up});
    scene.take(); // the lead was taken: traffic is as the token says
    scene.tick({k_up, k_up, k_down});
    CHECK(scene.take() == Done{"n3 down", "hook n3 down"});
    scene.tick({k_up, k_up, k_down});
    CHECK(scene.take().empty());

    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take() == Done{"n3 returning"});
    CHECK(scene.controller->wants_queues());
    scene.queues = {queue({"rabbit@n1", "rabbit@n3"}, {"rabbit@n1"})};
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take().empty());
    scene.queues = {queue({"rabbit@n1", "rabbit@n3"}, {"rabbit@n1", "rabbit@n3"})};
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take() == Done{"n3 up", "hook n3 up", "rebalance"});
    CHECK_FALSE(scene.controller->wants_queues());
    CHECK(scene.ledger.kept.nodes.empty());
}

TEST_CASE("a node that returns by way of maintenance is told of as up once that is over", "[failover]")
{
    Scene scene;
    scene.options.wait_for_replicas = false;
    scene.queues.emplace();
    scene.tick({k_up, k_up, k_down});
    scene.take();
    scene.tick({k_up, k_up, NodeState::draining});
    CHECK(scene.take() == Done{"n3 returning"});
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take() == Done{"n3 up", "hook n3 up", "rebalance"});
}

TEST_CASE("a node is let in all the same once its replicas had their time, or are not waited for", "[failover]")
{
    Scene scene;
    scene.options.catch_up = 5s;
    scene.tick({k_up, k_up, k_down});
    scene.tick({k_up, k_up, k_up}); // queues stay unknown
    scene.take();
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take().empty());
    scene.now += 5s;
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take().front() == "n3 up");

    Scene hasty;
    hasty.options.wait_for_replicas = false;
    hasty.options.rebalance = false;
    hasty.tick({k_up, k_up, k_down});
    hasty.take();
    hasty.tick({k_up, k_up, k_up});
    CHECK(hasty.take() == Done{"n3 up", "hook n3 up"});
}

TEST_CASE("a node is not let in at once when this user cannot see all of its replicas, and that is told once",
          "[failover]")
{
    Scene scene;
    scene.tick({k_up, k_up, k_down});
    scene.tick({k_up, k_up, k_up});
    scene.take();
    scene.told.clear();
    scene.queues.emplace();
    scene.hidden_vhosts = {"orders"};
    scene.tick({k_up, k_up, k_up});
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take().empty());
    CHECK(scene.told == Done{"trouble trouble"});
    scene.hidden_vhosts.clear();
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take().front() == "n3 up");
}

TEST_CASE("a clock that was set back keeps no node out for longer, one that is a little behind lets none in early",
          "[failover]")
{
    Scene scene;
    scene.tick({k_up, k_up, k_down});
    scene.tick({k_up, k_up, k_up}); // queues stay unknown
    scene.take();
    scene.now -= 30s;
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take().empty());
    scene.now -= 1h;
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take().front() == "n3 up");
}

TEST_CASE("nodes that wait for their replicas are let in before the last other is taken out", "[failover]")
{
    auto const last = GENERATE(NodeState::down, NodeState::draining);
    Scene scene;
    scene.tick({k_up, k_up, k_down});
    scene.tick({k_up, k_up, k_up});
    scene.tick({k_up, k_down, k_up});
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take() == Done{"n3 down", "hook n3 down", "n3 returning", "n2 down", "hook n2 down", "n2 returning"});
    scene.tick({last, k_up, k_up});
    CHECK(scene.take() == (last == k_down
                               ? Done{"n2 up", "n3 up", "n1 down", "hook n2 up", "hook n3 up", "hook n1 down"}
                               : Done{"n2 up", "n3 up", "n1 draining", "hook n2 up", "hook n3 up"}));
}

TEST_CASE("one bad look at the last node in service lets in those that wait for their replicas", "[failover]")
{
    Scene scene;
    scene.options.watch.down_after = 2;
    scene.queues = {mirrored_queue({"rabbit@n2", "rabbit@n3"})};
    scene.ledger.kept.set("n2", Stage::returning, scene.now);
    scene.ledger.kept.set("n3", Stage::returning, scene.now);
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take() == Done{"n2 returning", "n3 returning"});
    scene.tick({k_down, k_up, k_up});
    CHECK(scene.take() == Done{"n2 up", "n3 up", "hook n2 up", "hook n3 up"});
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take().empty()); // the queue's messages are on n1 alone
    scene.queues->front().synchronised_mirrors = {"rabbit@n2", "rabbit@n3"};
    scene.queues->front().messages = 0U;
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take() == Done{"rebalance"});
}

TEST_CASE("leaders are spread once all nodes are back", "[failover]")
{
    Scene scene;
    scene.options.wait_for_replicas = false;
    scene.queues.emplace();
    scene.tick({k_up, k_up, k_up, k_down, k_down});
    scene.tick({k_up, k_up, k_up, k_up, k_down});
    scene.take();
    scene.tick({k_up, k_up, k_up, k_up, k_up});
    CHECK(scene.take() == Done{"n5 up", "hook n5 up", "rebalance"});
}

TEST_CASE("leaders are spread once all mirrors are synchronised, and left where they are when that takes too long",
          "[failover]")
{
    bool const in_time = GENERATE(true, false);
    Scene scene;
    scene.options.wait_for_replicas = false;
    scene.options.catch_up = 5s;
    scene.tick({k_up, k_up, k_down});
    scene.take();
    scene.tick({k_up, k_up, k_up}); // nobody has asked for queues
    CHECK(scene.take() == Done{"n3 up", "hook n3 up"});
    CHECK(scene.controller->wants_queues());
    CHECK(scene.controller->has_undone()); // who looks only once looks again
    scene.queues = {mirrored_queue({"rabbit@n3"})};
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take().empty());
    scene.told.clear();
    if (in_time) {
        scene.queues->front().synchronised_mirrors = {"rabbit@n3"};
        scene.queues->front().messages = 0U;
    } else {
        scene.now += 5s;
    }
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take() == (in_time ? Done{"rebalance"} : Done{}));
    CHECK(scene.told == (in_time ? Done{} : Done{"trouble trouble"}));
    CHECK_FALSE(scene.controller->wants_queues());
    scene.queues->front().synchronised_mirrors = {"rabbit@n3"};
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take().empty());
}

TEST_CASE("leaders are not spread if that leaves mirrors unsynchronised", "[failover]")
{
    Scene scene;
    scene.options.wait_for_replicas = false;
    scene.queues = {mirrored_queue({"rabbit@n3"})};
    scene.queues->front().synchronised_mirrors = {"rabbit@n3"};
    scene.queues->front().messages = 5U;
    scene.tick({k_up, k_up, k_down});
    scene.take();
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take() == Done{"n3 up", "hook n3 up"});
    CHECK(scene.told.back() == "trouble trouble");
}

TEST_CASE("who does not lead does nothing", "[failover]")
{
    Scene scene;
    scene.ledger.leads = false;
    scene.tick({k_up, k_up, k_down});
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take().empty());
    CHECK(scene.ledger.records == 0);
}

TEST_CASE("that a controller leads is told unless that is not wanted, that it does no more always", "[failover]")
{
    bool const wanted = GENERATE(true, false);
    Scene scene;
    scene.options.tell_lead = wanted;
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.told == (wanted ? Done{"leading active"} : Done{}));
    scene.told.clear();
    scene.ledger.leads = false;
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.told == Done{"leading passive"});
}

TEST_CASE("what cannot be written down is not done", "[failover]")
{
    Scene scene;
    scene.tick({k_up, k_up, k_up});
    scene.take();
    scene.ledger.writable = false;
    scene.tick({k_up, k_up, k_down});
    CHECK(scene.take().empty());
    CHECK_FALSE(scene.ledger.leads);
}

TEST_CASE("what was written down too late to be done is done with the next lead, unless another saw to it",
          "[failover]")
{
    bool const another = GENERATE(false, true);
    Scene scene;
    scene.tick({k_up, k_up, k_up});
    scene.ledger.late = true;
    scene.tick({k_up, k_up, k_down});
    CHECK(scene.take().empty());
    CHECK(scene.ledger.kept.stage("n3") == Stage::down);
    CHECK(scene.controller->has_undone());

    scene.ledger.late = false;
    scene.ledger.leads = true;
    if (another) {
        scene.ledger.kept.set("n3", Stage::down, scene.now);
    }
    scene.tick({k_up, k_up, k_down});
    CHECK(scene.take().back() == (another ? "n3 down" : "hook n3 down"));
    CHECK_FALSE(scene.controller->has_undone());
    scene.tick({k_up, k_up, k_down});
    CHECK(scene.take().empty());
}

TEST_CASE("who takes over does not repeat hooks, but sets traffic as it should be", "[failover]")
{
    Scene scene;
    scene.ledger.leads = false;
    scene.ledger.kept.set("n3", Stage::down, scene.now);
    scene.tick({k_up, k_up, k_down});
    scene.ledger.leads = true;
    scene.tick({k_up, k_up, k_down});
    CHECK(scene.take() == Done{"n3 down"}); // the others may be out of traffic by somebody's hand
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take() == Done{"n3 returning"});
}

TEST_CASE("who takes over from one that has another address for a node goes on where that was", "[failover]")
{
    Scene scene;
    scene.ledger.kept.nodes["10.0.0.3"] = {Stage::down, scene.now, "rabbit@n3"};
    scene.tick({k_up, k_up, k_down});
    scene.tick({k_up, k_up, k_down});
    CHECK(scene.take() == Done{"n3 down"}); // and no hook
    scene.tick({k_up, k_up, k_up});
    scene.queues.emplace();
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take() == Done{"n3 returning", "n3 up", "hook n3 up", "rebalance"});
    CHECK(scene.ledger.kept.nodes.empty());
}

TEST_CASE("who begins anew does not let a failed node in until it has judged it", "[failover]")
{
    Scene scene;
    scene.options.watch.down_after = 3;
    scene.options.wait_for_replicas = false;
    scene.ledger.kept.set("n3", Stage::down, scene.now);
    for (int i = 0; i < 5; ++i) {
        scene.tick({k_up, k_up, k_down});
    }
    CHECK(scene.take() == Done{"n3 down"}); // no hook, and no way back in between
}

TEST_CASE("who takes the lead while no majority answers leaves traffic alone until one does", "[failover]")
{
    Scene scene;
    scene.ledger.kept.set("n3", Stage::down, scene.now);
    scene.tick({k_up, k_down, k_down});
    CHECK(scene.take().empty());
    CHECK(scene.weighed.empty());
    scene.tick({k_up, k_up, k_down});
    CHECK(scene.take().front() == "n3 down");
}

TEST_CASE("what a balancer did not take is told again, also by the next leader", "[failover]")
{
    Scene scene;
    scene.options.wait_for_replicas = false;
    scene.options.rebalance = false;
    scene.tick({k_up, k_up, k_down});
    scene.take();
    scene.balancer = false;
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take() == Done{"n3 up", "hook n3 up"});
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take() == Done{"n3 up"});

    Scene next;
    next.ledger.kept = scene.ledger.kept;
    next.tick({k_up, k_up, k_up});
    CHECK(next.take() == Done{"n3 up"});
    CHECK(next.ledger.kept.nodes.empty());
    next.tick({k_up, k_up, k_up});
    CHECK(next.take().empty());
}

TEST_CASE("a balancer that has forgotten what it was told is told again which nodes are out", "[failover]")
{
    Scene scene;
    scene.tick({k_up, k_up, k_down});
    scene.take();
    scene.known.clear();
    scene.tick({k_up, k_up, k_down});
    CHECK(scene.take() == Done{"n3 down"});

    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take() == Done{"n3 returning"});
    scene.known.clear();
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.take() == Done{"n3 returning"});
}

TEST_CASE("weights are told by who leads, when they change, and until they are taken", "[failover]")
{
    Scene scene;
    scene.ledger.leads = false;
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.weighed.empty());
    scene.ledger.leads = true;
    scene.balancer = false;
    scene.tick({k_up, k_up, k_up});
    scene.balancer = true;
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.weighed == Done{"n1", "n2", "n3", "n1", "n2", "n3"});
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.weighed.size() == 6);
    scene.ledger.leads = false; // meanwhile another tells them
    scene.tick({k_up, k_up, k_up});
    scene.ledger.leads = true;
    scene.tick({k_up, k_up, k_up});
    CHECK(scene.weighed.size() == 9);
}

TEST_CASE("what one that is alone is about to do is kept before it is done", "[failover]")
{
    int kept = 0;
    failover::SoleLedger ledger({}, [&] { kept += ledger.token().stage("n3") == Stage::down ? 1 : 0; });
    auto next = ledger.token();
    next.set("n3", Stage::down, {});
    CHECK(ledger.record(next));
    CHECK(kept == 1);
}

TEST_CASE("nothing is done while no majority answers", "[failover]")
{
    Scene scene;
    scene.tick({k_up, k_up, k_up});
    scene.take();
    for (int i = 0; i < 5; ++i) {
        scene.tick({k_up, k_down, k_down});
    }
    CHECK(scene.take().empty());
    CHECK(scene.controller->holding());
}

TEST_CASE("replicas are current when members are online and mirrors synchronised", "[failover]")
{
    health::Snapshot snapshot;
    CHECK_FALSE(failover::replicas_current("b", snapshot));
    snapshot.queues = {queue({"a", "b"}, {"a", "b"}), queue({"a"}, {"a"})};
    CHECK(failover::replicas_current("b", snapshot) == true);
    snapshot.queues->push_back(queue({"a", "b"}, {"a"}));
    CHECK(failover::replicas_current("b", snapshot) == false);
    snapshot.queues = {mirrored_queue({"b"})};
    CHECK(failover::replicas_current("b", snapshot) == false);
    snapshot.queues->front().synchronised_mirrors = {"b"};
    CHECK(failover::replicas_current("b", snapshot) == true);
}
