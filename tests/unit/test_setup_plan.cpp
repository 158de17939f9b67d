#include "management/password.hpp"
#include "setup/export.hpp"
#include "setup/password.hpp"
#include "setup/plugins.hpp"
#include "setup/refusal.hpp"
#include "setup/steps.hpp"
#include "support/catch.hpp"
#include "support/setup_samples.hpp"

#include <fmt/format.h>

using namespace rmqha;
using setup::Action;
using setup::Kind;
using test::changes_in;
using test::desired;

namespace {

setup::Plan plan(std::string const& wanted, std::string const& actual, setup::PlanOptions const& options = {})
{
    return setup::plan_of(desired(wanted), desired(actual), options);
}

std::vector<std::string> requests_of(std::vector<setup::Step> const& steps)
{
    std::vector<std::string> lines;
    lines.reserve(steps.size());
    for (auto const& step : steps) {
        lines.push_back(step.write.method + " " + step.write.path);
    }
    return lines;
}

constexpr auto* k_shop = R"(
vhosts = [{ name = "/", description = "d" }]
users = [{ name = "u", tags = ["monitoring"] }, "me"]
permissions = [{ user = "u", read = ".*" }]
exchanges = ["e"]
queues = [{ name = "q", type = "classic" }]
bindings = [{ source = "e", destination = "q", routing_key = "k" }]
)";

} // namespace

TEST_CASE("a cluster that is as wanted stays untouched", "[setup]")
{
    auto const same = plan(k_shop, k_shop);
    CHECK(same.changes.empty());
    CHECK(same.obstacles.empty());
    CHECK(same.unchanged == 7);
    CHECK(plan("vhosts = [\"/\"]\nqueues = [\"q\"]", k_shop).changes.empty()); // what is not said stays
}

TEST_CASE("a user whose password hash is not known is changed only with a password", "[setup]")
{
    auto const* const actual = R"(users = [{ name = "u", tags = ["monitoring"] }])";
    CHECK(plan(R"(users = [{ name = "u", tags = [] }])", actual).obstacles.size() == 1);
    CHECK(plan(R"(users = [{ name = "u", tags = [], password_hash = "" }])", actual).changes.size() == 1);
}

TEST_CASE("differences are named field by field", "[setup]")
{
    auto const changed = plan(R"(users = [{ name = "u", tags = ["policymaker"], limits = { max-channels = 5 } }])",
                              R"(users = [{ name = "u", tags = ["monitoring"], password_hash = "" }])");
    REQUIRE(changed.changes.size() == 1);
    auto const& fields = changed.changes.front().fields;
    REQUIRE(fields.size() == 2);
    CHECK(fields[0].name == "limits.max-channels");
    CHECK(fields[0].before.empty());
    CHECK(fields[0].after == "5");
    CHECK(fields[1].before == R"(["monitoring"])");
}

TEST_CASE("what cannot be changed is an obstacle, or replaced with its bindings", "[setup]")
{
    auto const* const wanted = "vhosts = [\"/\"]\nqueues = [{ name = \"q\", type = \"quorum\" }]";
    auto const stuck = plan(wanted, k_shop);
    CHECK(stuck.changes.empty());
    REQUIRE(stuck.obstacles.size() == 1);
    CHECK(stuck.obstacles.front().object == "queue \"q\" in vhost \"/\"");
    CHECK(stuck.obstacles.front().reason == "cannot be changed: type \"classic\" -> \"quorum\"");
    CHECK_THAT(stuck.obstacles.front().way.text(), Catch::Contains("--replace"));
    CHECK_THAT(stuck.obstacles.front().way.text(), Catch::Contains("queue migrate"));
    auto const limited =
        plan("vhosts = [\"/\"]\nqueues = [{ name = \"q\", arguments = { x-max-length = 77 } }]", k_shop);
    CHECK_THAT(limited.obstacles.at(0).way.text(), Catch::Contains("queue move") && !Catch::Contains("migrate"));
    auto const replaced = plan(wanted, k_shop, {.replace = true});
    CHECK(changes_in(replaced) == std::vector<std::string>{"replace queue \"q\" in vhost \"/\""});
    REQUIRE(replaced.lost.size() == 1);
    CHECK(replaced.lost.front().id.kind == Kind::binding);
    CHECK(plan(std::string(wanted) + "\nexchanges = []", k_shop, {.prune = true, .replace = true}).lost.empty());
}

TEST_CASE("a second pass does what is left of the first, and nothing else", "[setup]")
{
    auto const wanted = desired("vhosts = [\"/\"]\nqueues = [{ name = \"q\", type = \"quorum\" }]");
    setup::PlanOptions const options{.prune = true, .replace = true};
    auto const first = setup::plan_of(wanted, desired(k_shop), options);
    auto const now = desired("vhosts = [\"/\"]\nexchanges = [\"e\"]\nqueues = [\"new\"]");
    auto const rest = setup::rest_of(first, setup::plan_of(wanted, now, options), now);
    CHECK(changes_in(rest) == std::vector<std::string>{"make queue \"q\" in vhost \"/\""});
    CHECK(rest.lost.size() == 1); // the binding went with the old queue
}

TEST_CASE("what somebody else has declared meanwhile is a failure, and is not replaced", "[setup]")
{
    auto const wanted = desired("vhosts = [\"/\"]\nqueues = [{ name = \"q\", type = \"quorum\" }]");
    setup::PlanOptions const options{.replace = GENERATE(false, true)};
    auto const first = setup::plan_of(wanted, desired("vhosts = [\"/\"]"), options);
    auto const now = desired(k_shop);
    auto const rest = setup::rest_of(first, setup::plan_of(wanted, now, options), now);
    CHECK(rest.changes.empty());
    REQUIRE(rest.obstacles.size() == 1);
    CHECK_THAT(rest.obstacles.front().reason, Catch::StartsWith("differs from the files"));
}

TEST_CASE("shovels start after their queues are declared, and stop before these are deleted", "[setup]")
{
    auto const with =
        desired(std::string(k_shop) + R"(parameters = [{ component = "shovel", name = "s", value = {} }])");
    auto const without = desired("vhosts = [\"/\"]\nqueues = []\nparameters = []");
    auto steps = setup::steps_of(setup::plan_of(with, without, {}), with, without, {.user = "me"});
    REQUIRE(steps.third.size() == 1);
    CHECK(steps.third.front().objects.front().id.kind == Kind::parameter);
    steps = setup::steps_of(setup::plan_of(without, with, {.prune = true}), without, with, {.user = "me"});
    CHECK(requests_of(steps.third) ==
          std::vector<std::string>{"DELETE /api/parameters/shovel/%2F/s", "DELETE /api/queues/%2F/q"});
}

TEST_CASE("a classic queue is declared as one wherever there can be another default", "[setup]")
{
    auto const queue = desired(R"(queues = [{ name = "q", type = "classic" }])").objects;
    CHECK_THAT(setup::import_step(queue, "4.2.5").write.body, Catch::Contains(R"("x-queue-type":"classic")"));
    CHECK_THAT(setup::import_step(queue, "3.8.9").write.body, !Catch::Contains("x-queue-type"));
}

TEST_CASE("deletion protection is set, lifted and respected", "[setup]")
{
    auto const* const on = R"(vhosts = [{ name = "/", protected_from_deletion = true }])";
    auto const* const off = R"(vhosts = [{ name = "/", protected_from_deletion = false }])";
    auto const requests = [](char const* wanted, char const* actual) {
        return requests_of(setup::steps_of(plan(wanted, actual), desired(wanted), desired(actual), {}).first);
    };
    CHECK(requests(on, k_shop) == std::vector<std::string>{"POST /api/vhosts/%2F/deletion/protection"});
    CHECK(requests(off, on) == std::vector<std::string>{"DELETE /api/vhosts/%2F/deletion/protection"});
    CHECK(plan(off, k_shop).changes.empty());
    CHECK(plan(on, k_shop, {.version = "3.13.7"}).obstacles.size() == 1);
    CHECK(plan("vhosts = []", on, {.prune_cluster = true}).obstacles.at(0).reason == "is protected from deletion");
}

TEST_CASE("what an object needs must be there, or come with it", "[setup]")
{
    auto const broken =
        plan("permissions = [{ user = \"mee\" }]\nbindings = [{ source = \"e\", destination = \"r\" }]\n"
             "queues = [{ name = \"x\", vhost = \"v\" }]",
             k_shop);
    CHECK(broken.changes.empty());
    REQUIRE(broken.obstacles.size() == 3);
    CHECK(broken.obstacles[0].reason == "no such user \"mee\" (did you mean \"me\"?)");
    CHECK(broken.obstacles[1].reason == "no such vhost \"v\"");
    CHECK(broken.obstacles[2].reason == "no such queue \"r\"");
    auto const hash = plan(R"(users = [{ name = "n", password_hash = "x" }])", k_shop);
    CHECK(hash.obstacles.front().reason == "its password_hash is not Base64");
}

TEST_CASE("an old broker gets what it has", "[setup]")
{
    auto const* const wanted =
        R"(vhosts = [{ name = "/", description = "new" }, { name = "a", default_queue_type = "quorum" }])";
    auto const old = plan(wanted, k_shop, {.version = "3.8.9"});
    CHECK(changes_in(old) == std::vector<std::string>{"make vhost \"a\""});
    REQUIRE(old.obstacles.size() == 2);
    CHECK(old.obstacles[0].way == "This requires RabbitMQ 3.10.");
    CHECK(old.obstacles[1].reason == "default_queue_type requires RabbitMQ 3.11");
    CHECK(plan(wanted, k_shop, {.version = "3.11.0"}).obstacles.empty());
}

TEST_CASE("pruning keeps to the vhosts and lists of the files", "[setup]")
{
    auto const* const wanted = "vhosts = [\"/\"]\nqueues = []";
    CHECK(plan(wanted, k_shop).not_in_files.size() == 1);
    CHECK(changes_in(plan(wanted, k_shop, {.prune = true})) ==
          std::vector<std::string>{"remove queue \"q\" in vhost \"/\""});
    CHECK(plan("vhosts = [\"other\"]\nqueues = []", k_shop, {.prune = true}).changes.size() == 1);
    // An entry for many vhosts says nothing about what else they have.
    auto const everywhere = setup::parse_setup(
        "vhosts = [\"other\"]\nqueues = []\npermissions = [{ user = \"me\", vhost = \"*\" }]", {.path = "s.toml"});
    CHECK(changes_in(setup::plan_of(setup::expanded(everywhere, {"/"}), desired(k_shop), {.prune = true})) ==
          std::vector<std::string>{"make vhost \"other\"", "make permissions of user \"me\" in vhost \"/\"",
                                   "make permissions of user \"me\" in vhost \"other\""});
    CHECK(changes_in(plan("queues = [\"new\"]\nexchanges = []", k_shop, {.prune = true})) ==
          std::vector<std::string>{"make queue \"new\" in vhost \"/\"", "remove queue \"q\" in vhost \"/\""});
    // The binding goes with its queue, permissions with their user; who is logged in stays.
    CHECK(changes_in(plan("vhosts = [\"/\"]\nusers = []\npermissions = []\nqueues = []\nbindings = []", k_shop,
                          {.prune_cluster = true, .user = "me"})) ==
          std::vector<std::string>{"remove user \"u\"", "remove queue \"q\" in vhost \"/\""});
    CHECK(plan("vhosts = [\"/\"]\npermissions = []", k_shop, {.prune = true, .user = "u"}).changes.empty());
    CHECK(changes_in(plan("vhosts = [\"new\"]\nqueues = []", k_shop, {.prune_cluster = true})) ==
          std::vector<std::string>{"make vhost \"new\"", "remove vhost \"/\""});
}

TEST_CASE("the clients that a deletion hits are counted, or not known", "[setup]")
{
    auto deletion = plan("vhosts = []\nusers = []\nqueues = []", k_shop, {.prune_cluster = true});
    setup::add_usage(deletion, {.by_user = setup::Usage::Counts{{"u", 2}}});
    for (auto const& change : deletion.changes) {
        if (change.before.id.kind == Kind::vhost) {
            CHECK_FALSE(change.connections);
        } else {
            CHECK(change.connections == (change.before.id.names.front() == "u" ? 2U : 0U));
        }
    }
}

TEST_CASE("a password that is there already changes nothing", "[setup]")
{
    auto const with = [](std::string const& password) {
        return desired(R"(users = [{ name = "u", plain_text_password = ")" + password + "\" }]");
    };
    auto const salt = [] { return std::string("salt"); };
    auto first = with("one");
    setup::settle_passwords(first.objects, {}, salt);
    auto const hash = first.objects.front().fields.at("password_hash");
    CHECK(hash == "\"" + setup::password_hash("salt", "one") + "\"");
    CHECK(management::has_password({.name = "u",
                                    .tags = {},
                                    .password_hash = setup::password_hash("salt", "one"),
                                    .hashing = "rabbit_password_hashing_sha256"},
                                   "one") == true);
    CHECK_FALSE(first.objects.front().fields.contains("plain_text_password"));
    auto again = with("one");
    setup::settle_passwords(again.objects, first.objects, [] { return std::string("othr"); });
    CHECK(again.objects.front().fields.at("password_hash") == hash);
    auto other = with("two");
    setup::settle_passwords(other.objects, first.objects, salt);
    CHECK(other.objects.front().fields.at("password_hash") != hash);
    CHECK(again.objects.front().new_password.empty());
    CHECK(other.objects.front().new_password == "two");
}

TEST_CASE("a password that a plugin hashes counts as set once its hash has changed", "[setup]")
{
    auto const with_hash = [](char const* hash) {
        auto state = test::cluster_with(R"(users = ["u"])");
        state.setup.objects.front().fields = {{"password_hash", hash}, {"hashing_algorithm", R"("argon2")"}};
        return state;
    };
    auto const before = with_hash(R"("b2xkIGhhc2g=")");
    auto const first =
        setup::compare_setups(desired(R"(users = [{ name = "u", plain_text_password = "p" }])"), before, {});
    CHECK(setup::steps_of(first.plan, first.desired, before.setup, {}).first.at(0).write.body ==
          R"({"password":"p","tags":""})");
    auto const left = [&](setup::ClusterState const& now) {
        return setup::rest_of(first.plan, setup::compare_setups(first.desired, now, {}).plan, now.setup).changes.size();
    };
    CHECK(left(before) == 1);
    CHECK(left(with_hash(R"("bmV3IGhhc2g=")")) == 0);
}

TEST_CASE("steps go from vhosts to bindings, and deletions the other way round", "[setup]")
{
    auto const wanted = desired(k_shop);
    auto const nothing = desired("vhosts = []");
    auto steps = setup::steps_of(setup::plan_of(wanted, nothing, {}), wanted, nothing, {.user = "me"});
    CHECK(requests_of(steps.first) ==
          std::vector<std::string>{"PUT /api/vhosts/%2F", "POST /api/definitions", "POST /api/definitions"});
    CHECK(requests_of(steps.second) ==
          std::vector<std::string>{"POST /api/definitions", "POST /api/definitions", "POST /api/definitions"});
    CHECK(requests_of(steps.last) == std::vector<std::string>{"DELETE /api/permissions/%2F/me"});
    auto const rest = desired("vhosts = [\"/\"]\nusers = [\"me\"]\nexchanges = []\nqueues = []\nbindings = []");
    steps = setup::steps_of(setup::plan_of(rest, wanted, {.prune_cluster = true}), rest, wanted, {.user = "me"});
    CHECK(steps.first.empty());
    CHECK(requests_of(steps.second) == std::vector<std::string>{"POST /api/definitions"});
    CHECK(requests_of(steps.third) ==
          std::vector<std::string>{"DELETE /api/queues/%2F/q", "DELETE /api/exchanges/%2F/e", "DELETE /api/users/u"});
    CHECK(requests_of(steps.last) == std::vector<std::string>{"DELETE /api/permissions/%2F/me"});
}

TEST_CASE("limits grow before anything is made, and shrink at the end", "[setup]")
{
    auto const before = desired(R"(vhosts = [{ name = "/", limits = { max-queues = 5, max-connections = 5 } }])");
    auto const after = desired(R"(vhosts = [{ name = "/", limits = { max-queues = 3 } }])");
    auto const steps = setup::steps_of(setup::plan_of(after, before, {}), after, before, {.user = "me"});
    CHECK(requests_of(steps.first) == std::vector<std::string>{"DELETE /api/vhost-limits/%2F/max-connections"});
    CHECK(requests_of(steps.third) == std::vector<std::string>{"PUT /api/vhost-limits/%2F/max-queues"});
    CHECK(steps.third.front().write.body == R"({"value":3})");
}

TEST_CASE("a binding without arguments is deleted by its key as the broker writes it", "[setup]")
{
    auto const there = desired("vhosts = [\"/\"]\nexchanges = [\"e\"]\nqueues = [\"q\"]\n"
                               "bindings = [{ source = \"e\", destination = \"q\", routing_key = \"a b~*\" }]");
    auto const rest = desired("vhosts = [\"/\"]\nbindings = []");
    auto const steps = setup::steps_of(setup::plan_of(rest, there, {.prune = true}), rest, there, {.user = "me"});
    CHECK(requests_of(steps.third).at(0) == "DELETE /api/bindings/%2F/e/e/q/q/a%2Bb%257E%252A");
}

TEST_CASE("an export reads back as the same, without passwords", "[setup]")
{
    auto const text = std::string(k_shop) + R"(
[[parameters]]
component = "shovel"
name = "to eu"
value = { src-uri = "amqp://", dest-uri = ["amqps://u:s3cret@a:5671/%2f", "amqp://b"], note = "$${x}" }
[[policies]]
name = "p"
pattern = "^q"
definition = { max-length = 5 }
)";
    auto const state = desired(text);
    for (auto const& [exported, path] :
         {std::pair{setup::to_toml(state), "x.toml"}, std::pair{setup::to_definitions(state, "4.2.5"), "x.json"}}) {
        INFO(exported.text);
        CHECK(exported.variables == std::vector<std::string>{"to-eu-password"});
        CHECK(!exported.text.contains("s3cret"));
        auto const back = setup::expanded(
            setup::parse_setup(exported.text, {.path = path, .variables = {{"to-eu-password", {"s3cret"}}}}), {});
        auto const both = setup::plan_of(back, state, {.prune_cluster = true});
        CHECK(both.changes.empty());
        CHECK(back.objects.size() == state.objects.size());
        CHECK(back.policies.policies.size() == 1);
    }
}

TEST_CASE("refusals are readable, whatever version they are from", "[setup]")
{
    auto const words = [](std::string const& reason) {
        return setup::refusal_in_words({.status = 400, .body = R"({"error":"bad_request","reason":)" + reason + "}"});
    };
    CHECK(words(R"(["amqp_error","precondition_failed",[105,110],"none"])") == "precondition_failed: in");
    CHECK(words(R"("{no_such_user,<<\"nope\">>}")") == "{no_such_user,\"nope\"}");
    CHECK(setup::refusal_in_words({.status = 415, .body = {}}) == "HTTP status 415");
}

TEST_CASE("an export keeps null, fractions, and names that look like variables or patterns", "[setup]")
{
    std::string const parameter =
        GENERATE("", R"({"component":"shovel","vhost":"a*","name":"s","value":"amqp://u:p@h"})");
    auto const state = setup::expanded(setup::parse_setup(R"({"rabbitmq_version":"4.2.5","vhosts":[{"name":"a*"}],
"queues":[{"name":"${q}","vhost":"a*","arguments":{"n":2.0,"x-max-length":1e3}}],
"policies":[{"name":"${p}","vhost":"a*","pattern":"","definition":{"max-length":1}}],
"global_parameters":[{"name":"g","value":{"a":null}}],"parameters":[)" +
                                                              parameter + "]}",
                                                          {.path = "d.json"}),
                                       {});
    CHECK(field_of(state.objects.back(), "arguments") == R"({"n":2.0,"x-max-length":1000})");
    auto const definitions = setup::to_definitions(state, "4.2.5");
    CHECK((!definitions.text.contains("$${")) == parameter.empty()); // RabbitMQ can import it
    for (auto const& [exported, path] :
         {std::pair{setup::to_toml(state), "x.toml"}, std::pair{definitions, "x.json"}}) {
        INFO(exported.text);
        auto const back = setup::expanded(
            setup::parse_setup(exported.text, {.path = path, .variables = {{"s-password", {"p"}}}}), {});
        CHECK(std::ranges::equal(back.objects, state.objects, [](auto const& left, auto const& right) {
            return left.id == right.id && left.fields == right.fields;
        }));
        CHECK(policy::changes_between(state.policies.policies, back.policies.policies).empty());
    }
}

TEST_CASE("what takes a plugin that is not enabled is no change, but an obstacle that names the plugin", "[setup]")
{
    std::string const wanted = R"(
        vhosts = ["/"]
        exchanges = [{ name = "later", type = "x-delayed-message" }, { name = "plain", type = "fanout" }]
        queues = ["q"]
        bindings = [{ source = "later", destination = "q" }, { source = "plain", destination = "q" }]
        parameters = [{ component = "shovel", name = "s", value = { src-uri = "amqp://a" } }])";
    policy::Policy const federated{.name = "f", .definition = {{"federation-upstream-set", R"("all")"}}};
    std::vector<policy::Change> const policies{{.kind = policy::ChangeKind::make, .after = federated}};
    setup::Abilities abilities{.plugins = {"rabbitmq_management"}, .exchange_types = {"direct", "fanout"}};

    auto refused = plan(wanted, R"(vhosts = ["/"])");
    auto changes = policies;
    setup::refuse_without_plugins(refused, changes, abilities);
    CHECK(changes_in(refused) ==
          std::vector<std::string>{R"(make exchange "plain" in vhost "/")", R"(make queue "q" in vhost "/")",
                                   R"(make binding of queue "q" to exchange "plain" with key "" in vhost "/")"});
    CHECK(changes.empty());
    std::vector<std::string> ways;
    std::ranges::transform(refused.obstacles, std::back_inserter(ways), [](auto const& one) { return one.way.text(); });
    std::string const enable = "Enable it on every node: rabbitmq-plugins enable ";
    CHECK(ways == std::vector<std::string>{enable + "rabbitmq_shovel", enable + "rabbitmq_delayed_message_exchange",
                                           "Run the same command again later.", enable + "rabbitmq_federation"});

    abilities = GENERATE(setup::Abilities{}, // not told
                         setup::Abilities{.plugins = {"rabbitmq_shovel_management", "rabbitmq_federation"},
                                          .exchange_types = {"fanout", "x-delayed-message"}});
    auto taken = plan(wanted, R"(vhosts = ["/"])");
    changes = policies;
    setup::refuse_without_plugins(taken, changes, abilities);
    CHECK(taken.obstacles.empty());
    CHECK(changes.size() == 1);
}

TEST_CASE("a topic permission is deleted without those for other exchanges", "[setup]")
{
    auto const there = desired(std::string(k_shop) + R"(
topic_permissions = [{ user = "u", exchange = "a/b" }, { user = "u", exchange = "e" }])");
    setup::PlanOptions const options{.removed = setup::Identity{Kind::topic_permission, "/", {"u", "a/b"}}};
    auto const steps = setup::steps_of(setup::plan_of({}, there, options), {}, there, options);
    CHECK(requests_of(steps.second) == std::vector<std::string>{"DELETE /api/topic-permissions/%2F/u/a%2Fb"});
}
