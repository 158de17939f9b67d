#include "setup/binding_types.hpp"
#include "setup/pending.hpp"
#include "setup/steps.hpp"
#include "setup/translate.hpp"
#include "support/catch.hpp"
#include "support/setup_samples.hpp"

using namespace rmqha;
using Lines = std::vector<std::string>;

namespace {

constexpr auto* k_in_use = R"(
vhosts = ["/"]
exchanges = [{ name = "events", type = "topic" }, { name = "brief", auto_delete = true },
             { name = "federation: events -> b A", internal = true, arguments = { x-internal-purpose = "federation" } }]
queues = [{ name = "jobs", type = "classic" }, "amq.gen-1", "mqtt-subscription-aqos1"]
bindings = [{ source = "events", destination = "jobs", routing_key = "j" },
            { source = "brief", destination = "jobs" },
            { source = "events", destination = "brief", destination_type = "exchange", routing_key = "b" },
            { source = "events", destination = "amq.gen-1", routing_key = "g" },
            { source = "events", destination = "exclusive", routing_key = "x" },
            { source = "amq.topic", destination = "mqtt-subscription-aqos1", routing_key = "m" },
            { source = "events", destination = "federation: events -> b A", destination_type = "exchange" }]
)";

setup::SetupComparison compared_with(std::string const& wanted, std::string const& actual,
                                     setup::PlanOptions const& options = {})
{
    auto const cluster = test::cluster_with(actual);
    auto compared = setup::compare_setups(test::desired("vhosts = [\"/\"]\n" + wanted), cluster, options);
    compared.consequences = setup::consequences_of(compared.plan, compared.policies.changes, cluster);
    return compared;
}

/// "loss jobs replace" for each.
Lines keys_in(std::vector<topology::Difference> const& differences)
{
    std::set<std::string> lines;
    for (auto const& one : differences) {
        lines.insert(fmt::format("{} {} {}", to_string(one.impact), one.object.name, one.key));
    }
    return {lines.begin(), lines.end()};
}

setup::Consequences restored_on_4(std::string const& backup, bool quorum)
{
    auto const saved = test::cluster_with("vhosts = [\"/\"]\n" + backup, "3.13.7");
    setup::ClusterState restored{.setup = saved.setup, .version = "4.2.5"};
    setup::translate(restored.setup, {.from = saved.version, .to = restored.version, .quorum = quorum});
    setup::Consequences consequences;
    setup::add_translation(consequences, saved, restored);
    return consequences;
}

} // namespace

TEST_CASE("pruning leaves what belongs to clients and plugins, with its bindings", "[setup]")
{
    auto const compared = compared_with(R"(exchanges = [{ name = "events", type = "topic" }]
queues = []
bindings = [])",
                                        k_in_use, {.prune = true});
    CHECK(test::changes_in(compared.plan) ==
          Lines{R"(remove exchange "brief" in vhost "/")", R"(remove queue "jobs" in vhost "/")"});
}

TEST_CASE("durable subscriptions are worth a backup, unless their bindings have arguments", "[setup]")
{
    auto state = test::cluster_with(R"(
queues = ["amq.gen-1", "stomp-subscription-a", { name = "stomp-subscription-b", auto_delete = true },
          "mqtt-subscription-cqos1"]
bindings = [{ source = "amq.topic", destination = "stomp-subscription-a" },
            { source = "amq.topic", destination = "mqtt-subscription-cqos1", arguments = { x-binding-key = "k" } }])")
                     .setup;
    setup::keep_subscriptions(state);
    CHECK(test::names_in(state.objects) == Lines{"stomp-subscription-a", "amq.topic queue stomp-subscription-a  {}"});
}

TEST_CASE("all that hangs on a replaced exchange or queue comes back", "[setup]")
{
    auto const exchange =
        compared_with(R"(exchanges = [{ name = "events", type = "fanout" }])", k_in_use, {.replace = true});
    CHECK_THAT(test::names_in(exchange.plan.lost),
               Catch::UnorderedEquals(Lines{"events exchange brief b {}", "events queue jobs j {}",
                                            "events exchange federation: events -> b A  {}",
                                            "events queue amq.gen-1 g {}", "events queue exclusive x {}"}));
    auto const queue = compared_with(R"(queues = [{ name = "jobs", type = "quorum" }])", k_in_use, {.replace = true});
    CHECK(test::names_in(queue.plan.lost) ==
          Lines{"brief", "brief queue jobs  {}", "events exchange brief b {}", "events queue jobs j {}"});
    CHECK(keys_in(queue.consequences.differences) == Lines{"change brief auto-delete", "loss brief route",
                                                           "loss events route", "loss jobs delivery-limit",
                                                           "loss jobs replace"});
    CHECK(queue.consequences.objections.empty());
}

TEST_CASE("an auto-delete exchange of the files outlives its last binding", "[setup]")
{
    auto const compared =
        compared_with(R"(exchanges = [{ name = "events", type = "topic" }, { name = "brief", auto_delete = true }]
queues = [])",
                      k_in_use, {.prune = true});
    CHECK(test::names_in(compared.plan.lost) == Lines{"brief", "events exchange brief b {}"});
    CHECK(keys_in(compared.consequences.differences) == Lines{"loss brief route", "loss events route"});
}

TEST_CASE("what a replacement left missing is made by the next run", "[setup]")
{
    auto const pending = test::desired(R"(queues = [{ name = "jobs", type = "quorum" }]
bindings = [{ source = "amq.direct", destination = "jobs" }, { source = "gone", destination = "jobs" }])")
                             .objects;
    auto const actual = test::desired("vhosts = [\"/\"]");
    auto wanted = test::desired("vhosts = [\"/\"]\nqueues = [\"jobs\"]\nbindings = []");
    auto pruning = wanted;
    CHECK(test::names_in(setup::resume(pending, wanted, actual, {})) == Lines{"jobs", "amq.direct queue jobs  {}"});
    CHECK(text_of(wanted.objects.at(1), "type") == "quorum");
    CHECK(test::names_in(setup::resume(pending, pruning, actual, {.prune = true})) == Lines{"jobs"});
    CHECK(setup::resume(pending, wanted, wanted, {}).empty());
}

TEST_CASE("only what is not known about an existing object needs to be accepted", "[setup]")
{
    std::string const application = R"(
exchanges = [{ name = "hash", type = "x-consistent-hash" }]
queues = [{ name = "a", arguments = { x-plugin = 1 } }, "b"]
bindings = [{ source = "hash", destination = "a", routing_key = "1" }]
policies = [{ name = "p", pattern = "", definition = { max-length = 1 } }])";
    CHECK(compared_with(application, "vhosts = [\"/\"]").consequences.differences.empty());
    auto const existing = "vhosts = [\"/\"]" + application;
    CHECK(compared_with("queues = [\"c\"]", existing).consequences.differences.empty());
    CHECK(keys_in(compared_with(R"(bindings = [{ source = "hash", destination = "b", routing_key = "1" }])", existing)
                      .consequences.objections) == Lines{"unknown hash x-consistent-hash"});
    CHECK(keys_in(compared_with("queues = [\"a\"]", existing, {.replace = true}).consequences.objections) ==
          Lines{"unknown a x-plugin", "unknown hash x-consistent-hash"});
}

TEST_CASE("a policy that acts on existing queues waits for the new routes", "[setup]")
{
    std::string const wanted = R"(exchanges = ["dlx"]
queues = ["jobs", "dead"]
bindings = [{ source = "dlx", destination = "dead" }]
policies = [{ name = "p", pattern = "", definition = { message-ttl = 1000, dead-letter-exchange = "dlx" } }])";
    auto const later = compared_with(wanted, "vhosts = [\"/\"]\nqueues = [\"jobs\"]").consequences;
    CHECK(later.late_policies == std::set<std::string>{"/"});
    CHECK(keys_in(later.differences) == Lines{"change jobs dead-letter-exchange", "change jobs message-ttl"});
    CHECK(compared_with(wanted, "vhosts = [\"/\"]").consequences.late_policies.empty());
}

TEST_CASE("a state between two policy changes is compared too", "[setup]")
{
    auto const compared = compared_with(R"(policies = [
    { name = "all", pattern = "", priority = 1, definition = { max-length = 1 } },
    { name = "jobs", pattern = "^jobs", priority = 2, definition = { queue-leader-locator = "balanced" } }])",
                                        "vhosts = [\"/\"]\nqueues = [\"jobs\"]");
    REQUIRE(keys_in(compared.consequences.differences) == Lines{"loss jobs max-length"});
    CHECK_THAT(compared.consequences.differences.front().text,
               Catch::StartsWith("while the policies are being applied"));
}

TEST_CASE("a restore objects to the default delivery limit, and to a policy that takes over from one for mirroring",
          "[setup]")
{
    std::string const mirrored = R"(
queues = [{ name = "jobs", type = "classic", arguments = { x-max-priority = 9 } }, { name = "q", type = "quorum" }]
[[policies]]
name = "ha"
pattern = "^jobs"
priority = 5
definition = { ha-mode = "all" }
)";
    bool const quorum = GENERATE(false, true);
    auto const ordinary = restored_on_4(mirrored, quorum);
    auto expected = keys_in(ordinary.objections);
    CHECK(expected ==
          (quorum ? Lines{"loss jobs delivery-limit", "loss q delivery-limit"} : Lines{"loss q delivery-limit"}));
    expected.insert(std::prev(expected.end()), "loss jobs max-length");
    CHECK(keys_in(restored_on_4(mirrored +
                                    "[[policies]]\nname = \"cap\"\npattern = \"\"\ndefinition = { max-length = 100 }",
                                quorum)
                      .objections) == expected);
}

TEST_CASE("a binding whose types are not known is not restored unasked", "[setup]")
{
    auto const compared = compared_with(R"(queues = [{ name = "q", type = "quorum" }])", R"(vhosts = ["/"]
queues = [{ name = "q", type = "classic" }]
bindings = [{ source = "amq.match", destination = "q", arguments = { a = 1 }, properties_key = "~AAAAAA" }])",
                                        {.replace = true});
    CHECK(setup::argument_types(compared.plan.lost.at(0)) == setup::ArgumentTypes::unknown);
    CHECK(keys_in(compared.consequences.objections) == Lines{"unknown q binding-arguments"});
}
