#include "base/error.hpp"
#include "policy/desired.hpp"
#include "policy/export.hpp"
#include "support/catch.hpp"

#include <nlohmann/json.hpp>

using namespace rmqha;
using policy::ChangeKind;
using policy::Policy;
using policy::PolicyKind;

namespace {

constexpr auto* k_toml = R"(
vhosts = ["empty"]
[[policies]]
name = "limit"
vhost = "/"
pattern = "^orders\\."
apply_to = "queues"
priority = 10
[policies.definition]
max-length = 100
overflow = "reject-publish"
[[policies]]
name = "cap"
vhosts = "^tenant-"
operator = true
pattern = ""
[policies.definition]
max-length-bytes = 1000
)";

policy::DesiredState toml(std::string const& text)
{
    return policy::parse_desired(text, {.path = "p.toml"});
}
policy::DesiredState json(std::string const& text)
{
    return policy::parse_desired(text, {.path = "p.json", .default_vhost = "mine"});
}

std::string refusal(std::string const& text, std::string const& path = "p.json")
{
    try {
        policy::parse_desired(text, {.path = path});
    } catch (base::Error const& error) {
        CHECK(error.code() == base::ExitCode::data);
        return error.what();
    }
    return "taken";
}

std::string json_policy(std::string const& members)
{
    return R"({"policies":[{"name":"a","pattern":"","definition":{"expires":5})" + members + "}]}";
}

} // namespace

TEST_CASE("a file is read, and its vhost patterns become the vhosts there are")
{
    auto const desired = policy::expanded(toml(k_toml), {"/", "empty", "tenant-a", "tenant-b", "x"});
    CHECK(desired.vhosts == std::vector<std::string>{"/", "empty", "tenant-a", "tenant-b"});
    REQUIRE(desired.policies.size() == 3);
    auto const& limit = desired.policies[0];
    CHECK(limit.pattern == "^orders\\.");
    CHECK(limit.apply_to == "queues");
    CHECK(limit.priority == 10);
    CHECK(limit.definition == policy::PolicyDefinition{{"max-length", "100"}, {"overflow", "\"reject-publish\""}});
    CHECK(desired.policies[2].vhost == "tenant-b");
    CHECK(desired.policies[2].kind == PolicyKind::operator_policy);
}

TEST_CASE("definitions as RabbitMQ exports them are read, and what else is in them is left alone")
{
    auto const state = json(R"({"rabbit_version":"4.0.5","users":[{}],"vhosts":[{"name":"/","metadata":{}}],
        "parameters":[{"component":"shovel","name":"s","vhost":"/","value":{}},
                      {"component":"operator_policy","name":"cap","vhost":"/",
                       "value":{"pattern":"","priority":0,"apply-to":"queues","definition":{"max-length":5}}}],
        "policies":[{"vhost":"/","name":"p","pattern":"^p","apply-to":"streams","priority":1,
                     "definition":{"max-age":"7D"}}]})");
    auto const desired = policy::expanded(state, {"/"});
    REQUIRE(desired.policies.size() == 2);
    CHECK(desired.policies[0].apply_to == "streams");
    CHECK(desired.policies[1].kind == PolicyKind::operator_policy);
    CHECK(desired.policies[1].definition.at("max-length") == "5");
}

TEST_CASE("a policy without a vhost is for the one asked for")
{
    auto const state = json(json_policy(""));
    CHECK(state.policies.front().policy.vhost == "mine");
}

TEST_CASE("what is wrong in a file is told with its place")
{
    CHECK_THAT(refusal("[[", "p.toml"), Catch::StartsWith("p.toml:1: invalid TOML: "));
    CHECK_THAT(refusal("{"), Catch::StartsWith("p.json: invalid JSON: parse error at line 1"));
    CHECK(refusal("[1]") == "p.json: not a JSON object");
    CHECK(refusal("") != "taken");
    CHECK(refusal(R"({"polices":[]})") == "p.json: unknown member \"polices\"");
    CHECK(refusal(R"({"policies":{}})") == "p.json: policies: not a list");
    CHECK(refusal(R"({"policies":[5]})") == "p.json: policy 1: not an object");
    CHECK(refusal(R"({"policies":[{"pattern":"x"}]})") == "p.json: policy 1: name: missing");
    CHECK(refusal(R"({"policies":[{"name":"a","pattern":"x"}]})") == "p.json: policy 1: definition: missing");
    CHECK(refusal(json_policy(R"(,"priority":"high")")) == "p.json: policy 1: priority: not a number");
    CHECK(refusal(json_policy(R"(,"operator":1)")) == "p.json: policy 1: operator: not true or false");
    CHECK(refusal(json_policy(R"(,"prio":1)")) == "p.json: policy 1: unknown member \"prio\"");
    CHECK(refusal(json_policy(R"(,"vhost":"/","vhosts":"x")")) ==
          "p.json: policy 1: give either vhost or vhosts, not both");
    CHECK_THAT(refusal(json_policy(R"(,"vhosts":"(")")), Catch::StartsWith("p.json: policy 1: vhosts: pattern \"(\""));
    CHECK_THAT(refusal(json_policy(R"(,"apply_to":"queue")")), Catch::Contains("\"queue\" must be one of all, queues"));
    CHECK(refusal(R"({"policies":[{"name":"a","pattern":"","definition":{"max-lenght":5}}]})") ==
          "p.json: policy 1: \"max-lenght\": no such key. Did you mean \"max-length\"?");
    CHECK_THAT(refusal(R"({"policies":[{"name":"a","pattern":"(","definition":{"expires":5}}]})"),
               Catch::StartsWith("p.json: policy 1: pattern \"(\""));
}

TEST_CASE("a pattern that only the broker can read is left to it when asked for")
{
    auto const* const text = R"({"policies":[{"name":"a","pattern":"^\\y","definition":{"expires":5}}]})";
    CHECK_THAT(refusal(text), Catch::Contains("pattern \"^\\y\""));
    auto const state = policy::parse_desired(text, {.path = "p.json", .allow_unknown = true});
    CHECK(state.policies.front().policy.pattern == "^\\y");
}

TEST_CASE("what the broker no longer knows is left out of the way back, of policies that change")
{
    auto const made = [](std::string const& name, policy::PolicyDefinition definition) {
        Policy one{.vhost = "/", .name = name};
        one.definition = std::move(definition);
        return one;
    };
    auto const mirrored = made("mirrored", {{"ha-mode", "\"all\""}});
    auto const both = made("both", {{"ha-mode", "\"all\""}, {"max-length", "5"}});
    auto const untouched = made("untouched", {{"ha-mode", "\"all\""}});
    std::vector<Policy> const actual{mirrored, both, untouched};
    std::vector<policy::Change> const changes{{.kind = ChangeKind::remove, .before = mirrored, .after = {}},
                                              {.kind = ChangeKind::remove, .before = both, .after = {}}};
    auto const kept = policy::restorable(actual, changes, policy::rules_of("4.0.5"));
    REQUIRE(kept.size() == 2);
    CHECK(kept[0].name == "both");
    CHECK(kept[0].definition == policy::PolicyDefinition{{"max-length", "5"}});
    CHECK(policy::same_content(kept[1], untouched));
    CHECK(policy::restorable(actual, changes, policy::rules_of("3.10.8")).size() == 3);
}

TEST_CASE("what TOML has and policies have not is refused with its line, not taken for nothing")
{
    auto const with = [](std::string const& priority) {
        return "[[policies]]\nname = \"a\"\npriority = " + priority +
               "\npattern = \"\"\ndefinition = { expires = 5 }\n";
    };
    CHECK(refusal(with("3"), "p.toml") == "taken");
    for (std::string const date : {"1979-05-27", "07:32:00", "1979-05-27T07:32:00Z"}) {
        CHECK(refusal(with(date), "p.toml") == "p.toml:3: dates and times are not supported; put text in quotes");
    }
    for (std::string const number : {"nan", "-inf"}) {
        CHECK(refusal(with(number), "p.toml") == "p.toml:3: infinite numbers and nan are not supported");
    }
    CHECK_THAT(refusal(json_policy(R"(,"priority":1e999)")),
               Catch::StartsWith("p.json: invalid JSON: number overflow"));
}

TEST_CASE("a file nested too deep is refused")
{
    std::string const lists(60'000, '[');
    CHECK(refusal(json_policy(R"(,"priority":)" + lists + std::string(lists.size(), ']'))) ==
          "p.json: nested deeper than 1000 levels");
}

TEST_CASE("it takes the list of all vhosts for patterns, and for names that are not known")
{
    CHECK(policy::is_within(json(json_policy("")), {"/", "mine"}));
    CHECK_FALSE(policy::is_within(json(json_policy("")), {"/"}));
    CHECK_FALSE(policy::is_within(json(json_policy(R"(,"vhosts":"^mine$")")), {"/", "mine"}));
    CHECK_FALSE(policy::is_within(toml("vhosts = [\"empty\"]"), {"/", "mine"}));
}

TEST_CASE("a vhost there is not, and one policy twice, are refused")
{
    auto state = json(json_policy(""));
    CHECK_THROWS_WITH(policy::expanded(state, {"/"}), "p.json: policy 1: vhost \"mine\" does not exist");
    state.policies.push_back(state.policies.front());
    CHECK_THROWS_WITH(policy::expanded(state, {"mine"}),
                      "p.json: policy 1: duplicate \"a\" in vhost \"mine\", also in p.json: policy 1");
}

TEST_CASE("a vhost that does not exist is named, and the rest of the file counts")
{
    auto const desired = policy::expanded(toml(k_toml), {"/", "tenant-a"});
    CHECK(desired.policies.size() == 2);
    CHECK(desired.vhosts == std::vector<std::string>{"/", "tenant-a"});
    CHECK(desired.missing_vhosts == std::vector<std::string>{"empty"});
}

TEST_CASE("definitions of a single vhost are for that vhost")
{
    auto const* const text = R"({"rabbit_version":"4.3.6","original_vhost_name":"shop",
        "policies":[{"name":"p","pattern":"","apply-to":"all","priority":0,"definition":{"expires":5}}],
        "parameters":[{"component":"operator_policy","name":"cap",
                       "value":{"pattern":"","priority":0,"apply-to":"all","definition":{"max-length":5}}}]})";
    auto const state = policy::parse_desired(text, {.path = "p.json"});
    REQUIRE(state.policies.size() == 2);
    CHECK(state.policies[0].policy.vhost == "shop");
    CHECK(state.policies[1].policy.vhost == "shop");
    CHECK(state.vhosts == std::vector<std::string>{"shop"});
    CHECK(
        policy::parse_desired(text, {.path = "p.json", .default_vhost = "shop", .vhost_given = true}).policies.size() ==
        2);
    CHECK_THROWS_WITH(policy::parse_desired(text, {.path = "p.json", .default_vhost = "/", .vhost_given = true}),
                      "p.json: the definitions are for vhost \"shop\", not \"/\"");
}

TEST_CASE("definitions of a single vhost that do not name it are refused until somebody does")
{
    auto const* const text = R"({"rabbit_version":"3.10.8",
        "policies":[{"name":"p","pattern":"","apply-to":"all","priority":0,"definition":{"expires":5}}]})";
    CHECK(refusal(text) == "p.json: policy 1: no vhost given");
    auto const state = policy::parse_desired(text, {.path = "p.json", .default_vhost = "shop", .vhost_given = true});
    CHECK(state.policies.front().policy.vhost == "shop");
}

TEST_CASE("definitions written by hand need no version")
{
    CHECK(json(R"({"vhosts":[{"name":"/"}],"queues":[{"name":"q","vhost":"/"}]})").vhosts.size() == 1);
    CHECK(refusal(R"({"queue":[]})") == "p.json: unknown member \"queue\"");
}

TEST_CASE("a file that is no text in UTF-8, or none in JSON, is refused in words")
{
    CHECK(refusal("\n ") == "p.json: the file is empty");
    CHECK(refusal("{\n\"policies\":[],\"gr\xf6\xdf"
                  "e\":1}") == "p.json:2: not UTF-8");
    CHECK(refusal(std::string("\xff\xfe[\0]\0", 6)) == "taken");
    CHECK(refusal("[]") == "taken"); // /api/policies of a cluster without policies
    CHECK(refusal("policies:\n- name: a\n") == "p.json: not JSON");
    CHECK(refusal("\xef\xbb\xbf{\"policies\":[]}") == "taken");
    CHECK(refusal("vhosts = [\"/\"]\n", "POLICIES.TOML") == "taken");
    CHECK(refusal(R"({"policies":[{"name":"a","pattern":"^a","pattern":"^b","definition":{"expires":5}}]})") ==
          "p.json: duplicate key \"pattern\" in an object");
}

TEST_CASE("a policy that names its vhost beats one that comes by a pattern")
{
    auto state = json(json_policy(R"(,"vhosts":"")"));
    auto named = state.policies.front();
    named.vhosts.reset();
    named.policy.vhost = "b";
    named.policy.priority = 7;
    state.policies.push_back(named);
    auto const desired = policy::expanded(state, {"a", "b"});
    REQUIRE(desired.policies.size() == 2);
    CHECK(desired.policies[0].priority == 0);
    CHECK(desired.policies[1].priority == 7);
}

TEST_CASE("only prune deletes, and only where the file speaks for the vhost")
{
    auto const desired = policy::expanded(json(json_policy("")), {"mine", "other"});
    auto extra = desired.policies.front();
    extra.name = "extra";
    auto elsewhere = extra;
    elsewhere.vhost = "other";
    std::vector<Policy> const actual{desired.policies.front(), extra, elsewhere};
    CHECK(policy::changes_to(desired, actual, false).empty());
    CHECK(policy::not_in_file(desired, actual).size() == 1);
    auto const changes = policy::changes_to(desired, actual, true);
    REQUIRE(changes.size() == 1);
    CHECK(changes[0].kind == ChangeKind::remove);
    CHECK(changes[0].before.name == "extra");
    CHECK(changes[0].before.vhost == "mine");
}

TEST_CASE("what is exported is read back as the same, in both forms, whatever the names")
{
    Policy odd{.vhost = "a\"b", .name = "na\nme \x7f é"};
    odd.pattern = "^a\\.b\"$";
    odd.apply_to = "queues";
    odd.priority = -1.5;
    odd.definition = {{"ha-mode", "\"nodes\""}, {"ha-params", R"(["a@h","b@h"])"}};
    auto operators = odd;
    operators.kind = PolicyKind::operator_policy;
    operators.definition = {{"max-length", "5"}};
    policy::Exported const exported{.policies = {operators, odd}, .vhosts = {"z", "a\"b"}};
    auto const from_toml = policy::parse_desired(policy::to_toml(exported), {.path = "x.toml"});
    auto const from_json = policy::parse_desired(policy::to_definitions(exported).dump(), {.path = "x.json"});
    for (auto const* const state : {&from_toml, &from_json}) {
        auto const desired = policy::expanded(*state, {"a\"b", "z"});
        CHECK(policy::changes_to(desired, exported.policies, true).empty());
        CHECK(desired.vhosts == std::vector<std::string>{"a\"b", "z"});
    }
    for (auto const* const path : {"x.toml", "x.json", "x"}) {
        auto const state = policy::parse_desired(policy::to_file(path, exported), {.path = path});
        CHECK(policy::changes_to(policy::expanded(state, {"a\"b", "z"}), exported.policies, true).empty());
    }
    policy::Exported const turned{.policies = {odd, operators}, .vhosts = {"a\"b", "z"}};
    CHECK(policy::to_toml(turned) == policy::to_toml(exported));

    odd.definition = operators.definition = {{"key-of-a-plugin", "1"}};
    policy::Exported const unknown{.policies = {operators, odd}, .vhosts = {"a\"b"}};
    for (auto const* const path : {"x.toml", "x.json"}) {
        auto const state = policy::parse_desired(policy::to_file(path, unknown), {.path = path});
        CHECK(policy::changes_to(policy::expanded(state, {"a\"b"}), unknown.policies, true).empty());
    }
}
