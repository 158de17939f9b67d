#include "support/catch.hpp"
#include "topology/deletion.hpp"

using namespace rmqha;

TEST_CASE("deleting a queue tells whose messages no longer arrive, and what is not known about that", "[topology]")
{
    using topology::Kind;
    topology::Topology const vhost{
        .version = "4.2.5",
        .vhost = "/",
        .queues = {{.name = "work", .arguments = {{"x-dead-letter-exchange", R"("dlx")"}}},
                   {.name = "dead"},
                   {.name = "shard"},
                   {.name = "odd", .arguments = {{"x-odd", "1"}}},
                   {.name = "mqtt-subscription-aqos1"}},
        .exchanges = {{.name = "dlx", .type = "fanout"}, {.name = "ring", .type = "x-consistent-hash"}},
        .bindings = {{.source = "dlx", .destination = {Kind::queue, "dead"}},
                     {.source = "ring", .destination = {Kind::queue, "shard"}}}};
    auto const needed_keys = [&](std::string const& queue) {
        std::vector<std::string> keys;
        for (auto const& one : topology::objections_among(differences_by_deleting(vhost, {queue}))) {
            keys.push_back(one.key);
        }
        return keys;
    };
    CHECK(needed_keys("dead") == std::vector<std::string>{"dead-letters"}); // its own routes go with it
    CHECK(differences_by_deleting(vhost, {"odd"}).empty());                 // its argument goes with it
    CHECK(needed_keys("shard") == std::vector<std::string>{"x-consistent-hash"});
    CHECK(needed_keys("mqtt-subscription-aqos1") == std::vector<std::string>{"plugin-queue"});
}
