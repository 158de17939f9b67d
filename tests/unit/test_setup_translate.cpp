#include "base/file.hpp"
#include "setup/backups.hpp"
#include "setup/export.hpp"
#include "setup/translate.hpp"
#include "support/catch.hpp"
#include "support/temporary_folder.hpp"

using namespace rmqha;
using setup::Kind;

namespace {

constexpr auto* k_old = R"({"rabbitmq_version":"3.10.8","vhosts":[{"name":"/"}],
"policies":[
 {"vhost":"/","name":"ha","pattern":"^ha","priority":0,"definition":{"ha-mode":"all","max-length":5}},
 {"vhost":"/","name":"only-ha","pattern":"^only","priority":1,"definition":{"ha-mode":"all"}},
 {"vhost":"/","name":"place","pattern":"^p","priority":0,"definition":{"queue-master-locator":"min-masters"}}],
"queues":[
 {"name":"ha1","vhost":"/","durable":true,"auto_delete":false,"arguments":{"x-max-priority":5,"x-max-length":3}},
 {"name":"ha2","vhost":"/","durable":false,"auto_delete":false,"arguments":{}},
 {"name":"plain","vhost":"/","durable":true,"auto_delete":false,"arguments":{"x-queue-master-locator":"client-local","x-queue-version":1}}]})";

setup::Fields const& queue(setup::Desired const& state, std::string const& name)
{
    auto const found = std::ranges::find(
        state.objects, setup::Identity{.kind = Kind::queue, .vhost = "/", .names = {name}}, &setup::Object::id);
    REQUIRE(found != state.objects.end());
    return found->fields;
}

} // namespace

TEST_CASE("a newer version gets no keys that it refuses", "[setup]")
{
    auto const old = setup::expanded(setup::parse_setup(k_old, {.path = "b.json"}), {});
    auto state = old;
    auto const notes = setup::translate(state, {.from = "3.10.8", .to = "4.3.6"});
    REQUIRE(state.policies.policies.size() == 2);
    CHECK(state.policies.policies[0].definition == policy::PolicyDefinition{{"max-length", "5"}});
    CHECK(state.policies.policies[1].definition == policy::PolicyDefinition{{"queue-leader-locator", "\"balanced\""}});
    CHECK(queue(state, "plain").at("arguments") == R"({"x-queue-leader-locator":"client-local"})");
    CHECK(queue(state, "ha1").at("type") == "\"classic\"");
    CHECK(text_of(state.objects.front(), "default_queue_type") == "classic");
    CHECK(notes.size() == 6);
    state = old;
    CHECK(setup::translate(state, {.from = "3.10.8", .to = "3.10.8"}).empty());
}

TEST_CASE("mirrored queues can become quorum queues", "[setup]")
{
    auto state = setup::expanded(setup::parse_setup(k_old, {.path = "b.json"}), {});
    auto const notes = setup::translate(state, {.from = "3.10.8", .to = "4.0.5", .quorum = true});
    CHECK(queue(state, "ha1").at("type") == "\"quorum\"");
    CHECK(queue(state, "ha1").at("arguments") == R"({"x-max-length":3})");
    CHECK(queue(state, "ha2").at("type") == "\"classic\"");
    CHECK(queue(state, "plain").at("type") == "\"classic\"");
    CHECK(notes.front() ==
          "queue \"ha1\" in vhost \"/\": was mirrored, and becomes a quorum queue without x-max-priority");
    CHECK_THAT(notes[1], Catch::EndsWith("one replica: it is not durable"));
}

TEST_CASE("versions are compared by their series", "[setup]")
{
    CHECK(setup::is_older("3.10.8", "4.0.5"));
    CHECK_FALSE(setup::is_older("4.3.1", "4.3.6"));
    CHECK_FALSE(setup::is_older("4.3.6", "3.8.9"));
    CHECK_FALSE(setup::is_older("3.8.9", "odd"));
}

TEST_CASE("only a cluster's own backups beyond the newest are deleted", "[setup]")
{
    using std::chrono::system_clock;
    auto const name = setup::backup_name("rabbit@a b", system_clock::time_point(std::chrono::hours(24)));
    CHECK(name == "rabbit@a-b-19700102T000000.000Z.json");
    test::TemporaryFolder const folder;
    auto const save = [&folder](std::string const& file, std::string const& cluster_id) {
        base::write_file(folder.path() / file, setup::to_backup({}, "4.2.5", cluster_id));
        return folder.path() / file;
    };
    auto const oldest = save("rabbit@a-b-20250101T000000.000Z.json", "ours");
    save("rabbit@a-b-20260101T000000.000Z.json", "ours");
    save("rabbit@a-b-20240101T000000.000Z.json", "theirs");
    save("rabbit@a-b-c-20200101T000000.000Z.json", "ours");
    save("notes.json", "ours");
    base::write_file(folder.path() / "rabbit@a-b-20230101T000000.000Z.json", R"({"rabbitmq_version": "4.2.5"})");
    auto const newest = save(name, "ours"); // by a clock that is wrong
    auto const rotation = setup::rotation_of(newest, "ours", 2);
    CHECK(rotation.surplus == std::vector{oldest});
    CHECK(rotation.of_unknown_origin == 1);
    CHECK(setup::rotation_of(newest, "ours", 3).surplus.empty());
    CHECK(setup::rotation_of(newest, "", 1).surplus.empty());
}

TEST_CASE("a backup has everything", "[setup]")
{
    auto const* const text = R"(vhosts = ["/"]
parameters = [{ component = "shovel", name = "s", value = { src-uri = "amqp://u:s3cret@a" } }])";
    auto const state = setup::expanded(setup::parse_setup(text, {.path = "x.toml"}), {});
    auto const backup = setup::parse_setup(setup::to_backup(state, "4.3.6", "id"), {.path = "x.json"});
    CHECK(backup.version == "4.3.6");
    CHECK(backup.kinds.size() == 9);
    auto const back = setup::expanded(backup, {});
    CHECK(back.objects.back().fields == state.objects.back().fields);
}
