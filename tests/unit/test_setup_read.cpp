#include "base/error.hpp"
#include "setup/form.hpp"
#include "setup/schema.hpp"
#include "setup/setup.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"

#include <nlohmann/json.hpp>

using namespace rmqha;
using setup::Kind;

namespace {

setup::Setup toml(std::string const& text, setup::Variables const& variables = {})
{
    return setup::parse_setup(text, {.path = "/etc/s.toml", .variables = variables});
}
setup::Setup json(std::string const& text)
{
    return setup::parse_setup(text, {.path = "s.json"});
}

std::string refusal(std::string const& text)
{
    auto const error = test::error_of([&] { setup::expanded(toml(text), {}); });
    CHECK(error.code() == base::ExitCode::data);
    return std::string(error.what()) + " | " + error.hint().text();
}

/// The one object of this kind.
setup::Object only(setup::Desired const& desired, Kind kind)
{
    std::vector<setup::Object> found;
    for (auto const& object : desired.objects) {
        if (object.id.kind == kind) {
            found.push_back(object);
        }
    }
    REQUIRE(found.size() == 1);
    return found.front();
}

} // namespace

TEST_CASE("the schema has all lists with their members", "[setup]")
{
    auto const schema = setup::schema();
    for (auto const& form : setup::forms()) {
        auto const& members = schema["properties"][std::string(form.list)]["items"]["anyOf"][0]["properties"];
        CHECK(members.size() == form.members.size() + (form.vhost.empty() ? 0 : 1));
    }
    CHECK(schema["properties"]["queues"]["items"]["anyOf"][0]["required"].dump() == R"(["name"])");
    CHECK(schema["properties"]["policies"]["items"]["properties"]["definition"]["properties"].contains("max-length"));
}

TEST_CASE("entries say only what is unusual", "[setup]")
{
    auto const desired = setup::expanded(toml(R"(
vhost = "shop"
vhosts = ["shop"]
queues = ["jobs"]
bindings = [{ source = "events", destination = "jobs" }]
[[exchanges]]
name = "events"
)"),
                                         {});
    auto const queue = only(desired, Kind::queue);
    CHECK(queue.id.vhost == "shop");
    CHECK(queue.fields == setup::Fields{{"arguments", "{}"}, {"auto_delete", "false"}, {"durable", "true"}});
    CHECK(only(desired, Kind::exchange).fields.at("type") == "\"direct\"");
    CHECK(only(desired, Kind::binding).id.names == std::vector<std::string>{"events", "queue", "jobs", "", "{}"});
    CHECK(only(desired, Kind::vhost).fields.empty());
    CHECK(desired.vhosts == std::set<std::string>{"shop"});
}

TEST_CASE("mistakes are named with their line and what was meant", "[setup]")
{
    CHECK_THAT(refusal("\n[[queues]]\nname = \"a\"\n[[queues]]\nnmae = \"b\"\n"),
               Catch::StartsWith("/etc/s.toml:4: queue 2: name: missing"));
    CHECK_THAT(refusal("[[queues]]\nname = \"a\"\ndurabel = true\n"),
               Catch::StartsWith("/etc/s.toml:1: queue 1: unknown member \"durabel\"") &&
                   Catch::EndsWith("Did you mean \"durable\"?"));
    CHECK_THAT(refusal("queus = []"), Catch::Contains("Did you mean \"queues\"?"));
    CHECK_THAT(refusal("[[policies]]\nname = \"a\"\npattern = \"\"\ndefinition = { max-lenth = 1 }"),
               Catch::StartsWith("/etc/s.toml:1: policy 1: ") && Catch::Contains("max-length"));
    CHECK_THAT(refusal("[[users]]\nname = \"a\"\npassword = \"b\""), Catch::Contains("plain_text_password"));
    CHECK_THAT(refusal("[[queues]]\nname = \"a\"\nvhost = \"a*\""), Catch::Contains("no pattern is possible"));
}

TEST_CASE("of contradicting entries both places are named, but never a password", "[setup]")
{
    auto const message =
        refusal("queues = [\"a\",\n{ name = \"a\", durable = true },\n{ name = \"a\", durable = false }]");
    CHECK_THAT(message, Catch::StartsWith("/etc/s.toml:3: queue 3: durable false contradicts /etc/s.toml:1: queue 1, "
                                          "which has true"));
    CHECK_THAT(refusal("users = [{ name = \"u\", plain_text_password = \"one1\" },\n"
                       "{ name = \"u\", plain_text_password = \"two2\" }]"),
               !Catch::Contains("one1") && !Catch::Contains("two2"));
}

TEST_CASE("a star in the name of a vhost stands for any text, and gives way to the name itself", "[setup]")
{
    auto const state = toml(R"(
permissions = [{ user = "u", vhost = "shop-*", read = ".*" }, { user = "u", vhost = "shop-eu", read = "^a" }]
vhosts = [{ name = "shop-*", description = "a shop", limits = { max-queues = 5 } },
          { name = "shop-eu", limits = { max-queues = 9 } }, "shop-new", { name = "a\\*b", tags = ["x"] }]
policies = [{ name = "p", vhost = "shop-*", pattern = "", definition = { max-length = 1 } }]
)");
    auto const desired = setup::expanded(state, {"/", "shop-us", "shop-eu"});
    std::map<std::string, std::string> read;
    std::map<std::string, setup::Fields> vhosts;
    for (auto const& object : desired.objects) {
        if (object.id.kind == Kind::permission) {
            read[object.id.vhost] = object.fields.at("read");
        } else {
            vhosts[object.id.vhost] = object.fields;
        }
    }
    CHECK(read ==
          std::map<std::string, std::string>{{"shop-eu", "\"^a\""}, {"shop-new", "\".*\""}, {"shop-us", "\".*\""}});
    CHECK(vhosts.at("shop-eu") == setup::Fields{{"description", "\"a shop\""}, {"limits", R"({"max-queues":9})"}});
    CHECK(vhosts.at("shop-us").at("limits") == R"({"max-queues":5})");
    CHECK(vhosts.contains("a*b"));
    CHECK_FALSE(vhosts.contains("/"));
    CHECK(desired.policies.policies.size() == 3);
}

TEST_CASE("variables fill values in", "[setup]")
{
    auto const* const text = R"(
[[queues]]
name = "jobs-${site}-$${x}"
arguments = { x-max-length = "${size:number}" }
)";
    auto const queue = only(setup::expanded(toml(text, {{"site", {"eu"}}, {"size", {"7"}}}), {}), Kind::queue);
    CHECK(queue.id.names.front() == "jobs-eu-${x}");
    CHECK(queue.fields.at("arguments") == R"({"x-max-length":7})");
    auto const error = test::error_of([&] { toml(text, {{"sit", {"eu"}}, {"size", {"7"}}}); });
    CHECK(std::string(error.what()) == "/etc/s.toml:2: queue 1: variable \"site\" is not set");
    CHECK_THAT(error.hint().text(), Catch::EndsWith("Did you mean \"sit\"?"));
    CHECK_THAT(test::error_of([&] {
                   toml(text, {{"site", {"eu"}}, {"size", {"x"}}});
               }).what(),
               Catch::EndsWith("variable \"size\" is not a number"));
}

TEST_CASE("definitions of RabbitMQ are read as they are", "[setup]")
{
    auto const old = setup::expanded(json(R"({"rabbit_version":"3.5.7",
"users":[{"name":"u","password_hash":"","tags":"a, b"}], "vhosts":[{"name":"a*","tracing":false}],
"parameters":[{"component":"vhost-limits","name":"limits","vhost":"a*","value":{"max-queues":3,"max-connections":-1}},
  {"component":"operator_policy","name":"o","vhost":"a*","value":{"pattern":"","definition":{"expires":5}}}],
"global_parameters":[{"name":"cluster_name","value":"x"}],
"exchanges":[{"name":"amq.rabbitmq.log","vhost":"a*","type":"topic"}],
"queues":[{"name":"${q}","vhost":"a*","durable":true,"auto_delete":false,"arguments":{}}]})"),
                                     {});
    CHECK(only(old, Kind::user).fields.at("tags") == R"(["a","b"])");
    CHECK(only(old, Kind::user).fields.at("hashing_algorithm") == "\"rabbit_password_hashing_md5\"");
    CHECK(only(old, Kind::vhost).id.vhost == "a*");
    CHECK(only(old, Kind::vhost).fields.at("limits") == R"({"max-queues":3})");
    CHECK(only(old, Kind::queue).fields.at("type") == "\"classic\"");
    CHECK(only(old, Kind::queue).id.names.front() == "${q}");
    CHECK(old.policies.policies.size() == 1);
    CHECK(old.objects.size() == 3); // the cluster keeps its name, and the broker makes its own exchanges

    auto const single =
        std::string(R"({"rabbitmq_version":"4.3.6","original_vhost_name":"shop","limits":{"max-queues":3},
"metadata":{"description":"d","tags":[],"default_queue_type":"quorum"},
"queues":[{"name":"q","durable":true,"auto_delete":false,"arguments":{"x-queue-type":"stream"}}]})");
    auto const one = setup::expanded(json(single), {});
    CHECK(only(one, Kind::vhost).fields.at("default_queue_type") == "\"quorum\"");
    CHECK(only(one, Kind::vhost).fields.at("limits") == R"({"max-queues":3})");
    CHECK(only(one, Kind::queue).id.vhost == "shop");
    CHECK(only(one, Kind::queue).fields.at("type") == "\"stream\"");
    CHECK_FALSE(one.kinds.contains(Kind::vhost)); // so pruning leaves the others alone
    auto const copy = setup::parse_setup(single, {.path = "s.json", .default_vhost = "copy", .vhost_given = true});
    CHECK(copy.vhosts == std::set<std::string>{"copy"});
}

TEST_CASE("a queue without a type in definitions gets the default that they give its vhost", "[setup]")
{
    std::string const text = R"({"rabbit_version":"3.13.7","queues":[{"name":"q","vhost":"v"}],
"vhosts":[{"name":"v","metadata":{"default_queue_type":"quorum"}}]})";
    auto const file = json(text);
    CHECK_THAT(file.notes.at(0), Catch::Contains("no type is given for 1 queue"));
    auto state = setup::expanded(file, {});
    CHECK_FALSE(only(state, Kind::queue).fields.contains("type")); // an existing one keeps its own
    setup::resolve_queue_types(state);
    CHECK(text_of(only(state, Kind::queue), "type") == "quorum");
    auto const running = setup::expanded(setup::parse_setup(text, {.path = "d", .of_cluster = true}), {});
    CHECK(text_of(only(running, Kind::queue), "type") == "classic");
}

TEST_CASE("reading can be stopped at every entry", "[setup]")
{
    int calls = 0;
    setup::parse_setup(R"(queues = ["a", "b", "c"])", {.path = "s.toml", .checkpoint = [&calls] { ++calls; }});
    CHECK(calls >= 3);
}

TEST_CASE("a TOML key has at most 32 parts", "[setup]")
{
    auto const repeated = [](std::string const& part, int count) {
        std::string text;
        for (int i = 0; i < count; ++i) {
            text += part;
        }
        return text;
    };
    auto const dots = repeated(".a", 50'000);
    CHECK_THAT(refusal("\n[a" + dots + "]"), Catch::StartsWith("/etc/s.toml:2: a key has more than 32 parts"));
    CHECK_THAT(refusal("x = \"\"\"a\"\"\"\"\n'a'" + repeated(" . \"=\"", 50'000) + " = 1"),
               Catch::Contains("32 parts"));
    CHECK_THAT(refusal("a = " + repeated("{ a" + repeated(".a", 31) + " = ", 250) + "1" + repeated("}", 250)),
               Catch::Contains("nested deeper"));
    CHECK(
        toml("# " + dots + "\nqueues = ['" + dots + "', \"\\\"" + dots + "\", '''\n" + dots + "''']").objects.size() ==
        3);
}

TEST_CASE("the default queue type is read in every spelling", "[setup]")
{
    for (auto const& [written, read] :
         {std::pair{"rabbit_quorum_queue", "\"quorum\""}, {"stream", "\"stream\""}, {"undefined", ""}, {"", ""}}) {
        auto const text =
            std::string(R"({"rabbit_version":"3.12.0","vhosts":[{"name":"/","metadata":{"default_queue_type":")") +
            written + R"("}}]})";
        auto const fields = only(setup::expanded(json(text), {}), Kind::vhost).fields;
        CHECK((fields.contains("default_queue_type") ? fields.at("default_queue_type") : "") == read);
    }
}

TEST_CASE("what definitions have besides is noted, not refused", "[setup]")
{
    auto const state = json("{\"users\":[{\"name\":\"u\",\"password\":\"p\",\"tags\":\"\"}],\n\"queues\":[\n"
                            "{\"name\":\"q\",\"colour\":1}]}");
    REQUIRE(state.notes.size() == 1);
    CHECK(state.notes.front() == "s.json:3: queue 1: ignoring unknown member \"colour\"");
    CHECK(state.objects.front().object.fields.at("plain_text_password") == "\"p\"");
}

TEST_CASE("a hash that a broker has exported is taken as it is, and one in a user's file is checked")
{
    auto const exported = setup::expanded(json(R"({"rabbit_version":"4.4.2",
"users":[{"name":"u","password_hash":"eA==","hashing_algorithm":"of_a_plugin"}]})"),
                                          {});
    CHECK(only(exported, Kind::user).fields.at("hashing_algorithm") == R"("of_a_plugin")");
    CHECK(refusal("[[users]]\nname = 'u'\npassword_hash = 'eA=='\nhashing_algorithm = 'sha256'\n")
              .contains("must be one of"));
}
