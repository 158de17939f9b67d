#include "policy/losses.hpp"
#include "support/catch.hpp"
#include "topology/policy_change.hpp"

using namespace rmqha;

namespace {

/// What queue "q" of this type loses with 50 messages of 5,000 bytes when its policy changes like this.
std::vector<policy::Loss> lost(std::string const& type, policy::PolicyDefinition before, policy::PolicyDefinition after,
                               policy::Content content = {.messages = 50, .bytes = 5000})
{
    policy::Policy was{.vhost = "/", .name = "p"};
    auto is = was;
    was.definition = std::move(before);
    is.definition = std::move(after);
    topology::Topology const vhost{
        .version = "4.0.5", .vhost = "/", .queues = {{.name = "q", .type = type}}, .policies = {was}};
    auto const effects =
        topology::effects_of(vhost, {{.kind = policy::ChangeKind::change, .before = was, .after = is}});
    return policy::losses_of(effects.limits, {{{"/", "q"}, content}});
}

policy::Policy policy_for_all(std::string name, double priority, policy::PolicyDefinition definition)
{
    policy::Policy made{.vhost = "/", .name = std::move(name)};
    made.priority = priority;
    made.definition = std::move(definition);
    return made;
}

policy::Change making(policy::Policy made)
{
    return {.kind = policy::ChangeKind::make, .before = {}, .after = std::move(made)};
}

topology::Topology one_queue_with(std::vector<policy::Policy> policies)
{
    return {.version = "4.2.5", .vhost = "/", .queues = {{.name = "q"}}, .policies = std::move(policies)};
}

} // namespace

TEST_CASE("a lower limit of length drops what exceeds it, unless the queue refuses new messages instead")
{
    auto const losses = lost("classic", {{"max-length", "100"}}, {{"max-length", "10"}});
    REQUIRE(losses.size() == 1);
    CHECK(losses[0].messages == 40U);
    CHECK(losses[0].at_once);
    CHECK(policy::losses_text(losses) == "drop 40 messages of queue \"q\" (max-length 10)");

    auto const* const reject = "\"reject-publish\"";
    auto const* const dlx = "\"reject-publish-dlx\"";
    CHECK(lost("classic", {}, {{"max-length", "60"}}).empty());
    CHECK(lost("classic", {{"max-length", "10"}}, {{"max-length", "20"}}).empty());
    CHECK(lost("classic", {}, {{"max-length", "10"}, {"overflow", reject}}).empty());
    CHECK(lost("classic", {}, {{"max-length", "10"}, {"overflow", dlx}}).empty());
    CHECK(lost("quorum", {}, {{"max-length", "10"}, {"overflow", dlx}}).size() == 1);
    CHECK(lost("quorum", {{"max-length", "10"}, {"overflow", reject}}, {{"max-length", "10"}}).size() == 1);
    CHECK(lost("classic", {}, {{"max-length-bytes", "400"}}).size() == 1);
    CHECK(lost("classic", {}, {{"max-length-bytes", "5000"}}).empty());
}

TEST_CASE("what a queue holds that nobody told is not nothing")
{
    auto const losses = lost("classic", {}, {{"max-length", "10"}}, {});
    REQUIRE(losses.size() == 1);
    CHECK_FALSE(losses[0].messages);
    CHECK(policy::losses_text(losses) == "drop an unknown number of messages of queue \"q\" (max-length 10)");
    CHECK(lost("classic", {}, {{"max-length", "10"}}, {.messages = 0, .bytes = {}}).empty());
}

TEST_CASE("a TTL for new messages needs no answer now, nor does the expiry of a queue that is in use")
{
    auto const losses =
        lost("classic", {}, {{"message-ttl", "60000"}, {"expires", "60000"}}, {.messages = 50, .consumers = 1});
    REQUIRE(losses.size() == 2);
    CHECK_FALSE(losses[0].at_once);
    CHECK(policy::losses_text(losses).empty());
    CHECK(policy::losses_text(lost("classic", {}, {{"expires", "60000"}})) ==
          "drop 50 messages of queue \"q\" (expires 60000)");
}

TEST_CASE("a shorter retention drops messages of a stream, unless it has only one segment")
{
    CHECK(policy::losses_text(lost("stream", {{"max-age", R"("1D")"}}, {{"max-age", R"("23h")"}})) ==
          R"(drop up to 50 messages of stream "q" (max-age "23h"))");
    CHECK(lost("stream", {{"max-age", R"("1D")"}}, {{"max-age", R"("25h")"}}).empty());
    CHECK(lost("stream", {}, {{"max-length-bytes", "9000"}}).size() == 1);
    CHECK(lost("stream", {}, {{"max-length-bytes", "9000"}}, {.messages = 50, .segments = 1}).empty());
}

TEST_CASE("a limit that only applies while policies are being applied drops messages all the same", "[topology]")
{
    auto const low = making(policy_for_all("low", 0, {{"max-length", "10"}}));
    auto const high = making(policy_for_all("high", 1, {{"queue-leader-locator", "\"balanced\""}}));
    auto const effects = topology::effects_of(one_queue_with({}), {low, high});
    REQUIRE(effects.differences.size() == 1);
    CHECK(effects.differences[0].impact == topology::Impact::loss);
    CHECK_THAT(effects.differences[0].text, Catch::StartsWith("while the policies are being applied, max-length"));
    REQUIRE(effects.limits.size() == 1);
    CHECK(effects.limits[0].limit == "10");

    auto const safely = topology::effects_of(one_queue_with({}), {high, low});
    CHECK(safely.differences.empty());
    CHECK(safely.limits.empty());
}

TEST_CASE("a policy that outranks another takes its dead-letter exchange away", "[topology]")
{
    auto const vhost = one_queue_with({policy_for_all("dead", 0, {{"dead-letter-exchange", "\"dlx\""}})});
    auto const found = topology::effects_of(vhost, {making(policy_for_all("new", 1, {{"max-age", "\"1D\""}}))});
    CHECK(found.differences.empty()); // it does not apply to a classic queue
    auto const lazy = making(policy_for_all("new", 1, {{"queue-leader-locator", "\"balanced\""}}));
    auto const objections = topology::objections_among(topology::effects_of(vhost, {lazy}).differences);
    REQUIRE(objections.size() == 1);
    CHECK(objections[0].key == "dead-letter-exchange");
}

TEST_CASE("a limit needs no consent if the changed policy itself sets it", "[topology]")
{
    auto const keys_of = [](std::vector<management::Policy> const& there, policy::Change const& change) {
        auto const is_stated = topology::stated_by({change});
        std::vector<std::string> keys;
        for (auto const& one :
             topology::objections_among(topology::effects_of(one_queue_with(there), {change}).differences, is_stated)) {
            keys.push_back(one.key);
        }
        return keys;
    };
    auto const low = policy_for_all("low", 0, {{"max-length", "10"}});
    auto const high = policy_for_all("high", 1, {{"max-length", "20"}, {"overflow", "\"reject-publish\""}});
    CHECK(keys_of({}, making(low)).empty());
    CHECK(keys_of({high}, making(policy_for_all("top", 2, {{"max-length", "30"}}))) ==
          std::vector<std::string>{"overflow"});
    CHECK(keys_of({low, high}, {.kind = policy::ChangeKind::remove, .before = high, .after = {}}) ==
          std::vector<std::string>{"max-length", "overflow"});
}

TEST_CASE("a tie is unknown, unless it only lasts until the old policy is deleted", "[topology]")
{
    auto const old = policy_for_all("old", 0, {{"max-length", "10"}});
    auto const renamed = making(policy_for_all("new", 0, {{"max-length", "20"}}));
    auto const tied = topology::effects_of(one_queue_with({old}), {renamed}).differences;
    CHECK(topology::objections_among(tied).size() == 1);
    CHECK(topology::unaccepted(topology::objections_among(tied), topology::Impact::unknown, {"policy-tie"}).empty());

    policy::Change const removal{.kind = policy::ChangeKind::remove, .before = old, .after = {}};
    auto const effects = topology::effects_of(one_queue_with({old}), {renamed, removal});
    CHECK(topology::objections_among(effects.differences).empty());
    CHECK(effects.limits.empty());
}
