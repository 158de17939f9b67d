#include "policy/pattern.hpp"
#include "setup/pending.hpp"
#include "setup/rights.hpp"
#include "setup/steps.hpp"
#include "support/catch.hpp"
#include "support/setup_samples.hpp"

using namespace rmqha;

namespace {

/// A user who may write to the names that match, with topic permissions for one exchange.
setup::Desired writer_of(std::string const& pattern, std::string const& exchange, std::string const& type = "topic")
{
    return test::desired(fmt::format(R"(vhosts = ["/"]
users = ["u"]
exchanges = [{{ name = "a", type = "{}" }}, {{ name = "b", type = "topic" }}]
permissions = [{{ user = "u", write = "{}" }}]
topic_permissions = [{{ user = "u", exchange = "{}", write = "^own" }}])",
                                     type, pattern, exchange));
}

/// Which of the names a to c it may write to.
std::string writable_with(setup::Object const& permission)
{
    std::string names = "abc";
    policy::Pattern const pattern(text_of(permission, "write"));
    std::erase_if(names, [&](char name) { return !pattern.matches(std::string(1, name)); });
    return names;
}

} // namespace

TEST_CASE("while topic permissions change, a user may only do what it may before and after", "[setup]")
{
    auto const before = writer_of("a|c", "a");
    auto const after = writer_of("^(b|c)$", "b");
    auto const steps = setup::steps_of(setup::plan_of(after, before, {.prune = true}), after, before, {});
    REQUIRE(steps.first.size() == 1);
    CHECK(steps.first.front().kind == setup::StepKind::interim);
    CHECK(writable_with(steps.first.front().objects.front()) == "c");
    REQUIRE(steps.second.size() == 3);
    CHECK(steps.second.back().kind == setup::StepKind::grant);
    CHECK(writable_with(steps.second.back().objects.front()) == "bc");
    CHECK(setup::permission_transitions(setup::plan_of(after, before, {}), before, "u").empty());
}

TEST_CASE("an exchange that is replaced is closed until its topic permissions are back", "[setup]")
{
    auto const before = writer_of(".*", "a", "fanout");
    auto const plan = setup::plan_of(writer_of(".*", "a"), before, {.replace = true});
    auto const [id, transition] = *setup::permission_transitions(plan, before, "").begin();
    CHECK(writable_with(transition.interim.value()) == "bc");
    CHECK(writable_with(transition.last.value()) == "abc");

    auto interrupted = before;
    *find_object(interrupted.objects, id) = *transition.interim;
    setup::Desired desired;
    CHECK(setup::resume({*transition.last}, desired, before, {}).empty());
    REQUIRE(setup::resume({*transition.last}, desired, interrupted, {}).size() == 1);
    CHECK(writable_with(desired.objects.at(0)) == "abc");
}

TEST_CASE("a protected user and its permissions are not pruned, unless the files list it", "[setup]")
{
    auto const actual = test::desired(R"(vhosts = ["/"]
users = [{ name = "provider", tags = ["monitoring", "protected"] }, "old"]
permissions = [{ user = "provider", read = ".*" }]
topic_permissions = [{ user = "provider", exchange = "amq.topic" }])");
    auto const pruned = [&](std::string const& users) {
        auto const wanted = test::desired("vhosts = ['/']\npermissions = []\ntopic_permissions = []\nusers = " + users);
        return test::changes_in(setup::plan_of(wanted, actual, {.prune = true, .prune_cluster = true}));
    };
    CHECK(pruned("[]") == std::vector<std::string>{R"(remove user "old")"});
    CHECK(pruned("['provider', 'old']").size() == 2);
}
