#include "maintenance/feature_flags.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/recover_samples.hpp"

using namespace rmqha;
using Catch::Contains;

namespace {

maintenance::FlagFacts upgraded_cluster()
{
    maintenance::FlagFacts facts{.nodes = test::well_cluster(), .flags = maintenance::parse_feature_flags(R"([
        {"name":"khepri_db","state":"disabled","stability":"stable"},
        {"name":"old","state":"enabled","stability":"required"},
        {"name":"new","state":"disabled","stability":"stable"},
        {"name":"newer","state":"disabled","stability":"stable"},
        {"name":"risky","state":"disabled","stability":"experimental"}])")};
    for (auto& node : facts.nodes.nodes) {
        node.version = "4.2.5";
    }
    return facts;
}

std::string flags_decision(maintenance::FlagFacts const& facts, std::vector<std::string> const& named = {},
                           recover::Tried const& tried = {})
{
    auto const decision = maintenance::enable_flags_step(facts, named, tried);
    if (auto const* const step = std::get_if<procedure::Step>(&decision)) {
        CHECK_FALSE(step->loss.empty()); // which makes it a question
        return "enable " + step->reason;
    }
    if (auto const* const stuck = std::get_if<procedure::Stuck>(&decision)) {
        return stuck->node + ": " + stuck->reason;
    }
    return std::holds_alternative<procedure::Wait>(decision) ? "wait" : "done";
}

} // namespace

TEST_CASE("Khepri and experimental flags are enabled only by name, and all after a question", "[maintenance]")
{
    auto facts = upgraded_cluster();
    CHECK(flags_decision(facts) == "enable new, newer");
    CHECK(flags_decision(facts, {"khepri_db", "new"}) == "enable new");
    CHECK(flags_decision(facts, {"khepri_db", "old"}) == "enable khepri_db");
    CHECK(flags_decision(facts, {"risky"}) == "enable risky");
    CHECK(flags_decision(facts, {"old"}) == "done");
    CHECK_THAT(test::error_of([&] { flags_decision(facts, {"khepri"}); }).what(), Contains("no feature flag"));
    for (auto& node : facts.nodes.nodes) {
        node.version = "3.13.7";
    }
    CHECK_THAT(flags_decision(facts, {"khepri_db"}), Contains("cannot be upgraded"));
}

TEST_CASE("flags are enabled only while all members run one series", "[maintenance]")
{
    auto facts = upgraded_cluster();
    facts.nodes.node(test::k_c).version = "3.13.7";
    CHECK_THAT(flags_decision(facts), Contains("rabbit@c: it runs RabbitMQ 3.13.7"));
    test::kill(facts.nodes, test::k_c);
    CHECK_THAT(flags_decision(facts), Contains("rabbit@c: it is not running"));
}

TEST_CASE("a flag counts as enabled only when the nodes report it", "[maintenance]")
{
    auto facts = upgraded_cluster();
    recover::Tried tried;
    tried.steps.emplace("new", test::k_a);
    CHECK_THAT(flags_decision(facts, {"new"}, tried), Contains("new is still disabled"));
    facts.nodes.node(test::k_b).feature_flags["old"] = false;
    CHECK(flags_decision(facts, {"old"}) == "wait");
}
