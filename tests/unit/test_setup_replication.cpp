#include "setup/diff.hpp"
#include "setup/replication.hpp"
#include "support/catch.hpp"
#include "support/setup_samples.hpp"

using namespace rmqha;

namespace {

/// The type that the queue "q" of a file is given; empty if that is left to the broker.
std::string chosen_type(std::string const& file, std::string const& cluster = "queues = []",
                        char const* version = "4.2.5")
{
    auto wanted = test::desired(file);
    auto const actual = test::desired(cluster);
    auto const is_new = [&](setup::Identity const& id) { return find_object(actual.objects, id) == nullptr; };
    setup::default_to_quorum(wanted, actual, {.version = version, .is_new = is_new});
    return text_of(*find_object(wanted.objects, {setup::Kind::queue, "/", {"q"}}), "type");
}

std::string with_policy(char const* definition)
{
    return fmt::format(R"(vhosts = ["/"]
policies = [{{ name = "p", pattern = "^q", definition = {{ {} }} }}])",
                       definition);
}

} // namespace

TEST_CASE("a new durable queue without a type is a quorum queue", "[setup]")
{
    auto const* const plain = R"(queues = ["q"])";
    CHECK(chosen_type(plain) == "quorum");
    CHECK(chosen_type(plain, R"(vhosts = [{ name = "/", default_queue_type = "classic" }])") == "quorum");
    CHECK(chosen_type(plain, with_policy("max-length = 5")) == "quorum");
    CHECK(chosen_type(plain, with_policy(R"(queue-mode = "lazy")")) == "quorum");
    CHECK(chosen_type(plain, with_policy(R"(ha-mode = "all")")) == "quorum");
    CHECK(chosen_type(R"(queues = [{ name = "q", arguments = { x-single-active-consumer = true } }])", "queues = []",
                      "3.13.7") == "quorum");
}

TEST_CASE("a queue keeps a type that exists, is stated, or is the only possible one", "[setup]")
{
    auto const* const plain = R"(queues = ["q"])";
    CHECK(chosen_type(R"(queues = [{ name = "q", type = "classic" }])") == "classic");
    CHECK(chosen_type(plain, R"(queues = [{ name = "q", type = "classic" }])").empty());
    CHECK(chosen_type(plain, R"(vhosts = [{ name = "/", default_queue_type = "stream" }])").empty());
    CHECK(chosen_type("vhosts = [{ name = '/', default_queue_type = 'classic' }]\nqueues = ['q']").empty());
    CHECK(chosen_type(plain, with_policy(R"(ha-mode = "all")"), "3.13.7").empty());
    CHECK(chosen_type(plain, with_policy(R"(queue-mode = "lazy", max-length = 5)")).empty());
    CHECK(chosen_type(plain, with_policy(R"(overflow = "reject-publish-dlx")")).empty());
    for (auto const* const field : {"durable = false", "auto_delete = true", "arguments = { x-max-priority = 5 }",
                                    "arguments = { x-overflow = 'reject-publish-dlx' }"}) {
        CHECK(chosen_type(fmt::format("queues = [{{ name = 'q', {} }}]", field)).empty());
    }
}

TEST_CASE("a file does not differ from the queue that applying it has made, or has kept", "[setup]")
{
    auto const file = setup::parse_setup("vhosts = ['/']\nqueues = ['q']", {.path = "s.toml"});
    for (std::string const type : {"quorum", "classic", "stream"}) {
        auto const cluster = test::desired("vhosts = ['/']\nqueues = [{ name = 'q', type = '" + type + "' }]");
        CHECK(setup::diff_of(file, cluster, {}).empty() == (type != "stream"));
        CHECK(setup::diff_of(cluster, file, {}).empty() == (type != "stream"));
    }
}

TEST_CASE("a mirrored queue that would have one replica is an objection", "[setup]")
{
    auto const wanted = test::desired(with_policy(R"(ha-mode = "all")") + R"(
queues = [{ name = "q1", type = "classic" }, { name = "q2", type = "quorum" }, { name = "other", type = "classic" },
          { name = "q3", type = "classic", auto_delete = true }])");
    auto const plan = setup::plan_of(wanted, {}, {});
    auto const lost = setup::lost_replication(plan, wanted.policies.policies, "4.2.5");
    REQUIRE(lost.size() == 1);
    CHECK(lost.front().object.name == "q1");
    CHECK(lost.front().key == "replication");
    CHECK(setup::lost_replication(plan, wanted.policies.policies, "3.13.7").empty());
}
