#include "support/catch.hpp"
#include "topology/dead_letters.hpp"
#include "topology/deletion.hpp"

using namespace rmqha;

namespace {

using Names = std::set<std::string>;

topology::Queue dead_lettering(std::string const& name, std::string const& exchange, std::string const& key = "")
{
    topology::Queue queue{.name = name, .arguments = {{"x-dead-letter-exchange", topology::json_of(exchange)}}};
    if (!key.empty()) {
        queue.arguments["x-dead-letter-routing-key"] = topology::json_of(key);
    }
    return queue;
}

topology::Queue delaying(std::string const& name, std::string const& exchange, std::string const& key = "")
{
    auto queue = dead_lettering(name, exchange, key);
    queue.arguments["x-message-ttl"] = "1000";
    return queue;
}

/// "hour" -> "minute" -> "jobs" -> "dead"; "kept" is bound by the key "jobs", and "any" to a fanout exchange.
topology::Topology chain_of_delays()
{
    using topology::Kind;
    return {.version = "4.2.5",
            .vhost = "/",
            .queues = {delaying("hour", "", "minute"),
                       delaying("minute", "retry", "jobs.new"),
                       dead_lettering("jobs", "", "dead"),
                       {.name = "dead"},
                       delaying("kept", ""),
                       delaying("any", ""),
                       delaying("lost", "retry", "other"),
                       delaying("round", "", "round")},
            .exchanges = {{.name = "retry", .type = "topic"}},
            .bindings = {{.source = "retry", .destination = {Kind::queue, "jobs"}, .routing_key = "jobs.#"},
                         {.source = "amq.direct", .destination = {Kind::queue, "kept"}, .routing_key = "jobs"},
                         {.source = "amq.fanout", .destination = {Kind::queue, "any"}}}};
}

} // namespace

TEST_CASE("what will still arrive in a queue is followed back through delay queues, and no others", "[topology]")
{
    topology::Model const model(chain_of_delays());
    topology::DeadLetterSources const sources(model);
    CHECK(sources.of("jobs") == Names{"kept", "minute"});
    CHECK(sources.by_name("jobs") == Names{"kept"});
    CHECK(sources.by_name("") == Names{"any"});
    CHECK(sources.before({"jobs"}) == Names{"any", "hour", "kept", "minute"});
    CHECK(sources.before({"jobs", "minute"}) == Names{"any", "hour", "kept"});
    CHECK(sources.before({"dead"}) == Names{"any", "jobs"});
    CHECK(sources.before({"round"}) == Names{"any"});
    auto const hour = model.behavior(*model.queue("hour"));
    CHECK(first_reached(model, hour, "hour", {"jobs"}) == "jobs");
    CHECK_FALSE(first_reached(model, hour, "hour", {"dead"}));
}

TEST_CASE("dead letters are at a dead end only if no key of theirs leads on", "[topology]")
{
    topology::Model const model(chain_of_delays());
    auto const end_of = [&](std::string const& name) {
        return dead_end_of(model, *model.queue(name)).value_or(policy::DeadEnd{}).target;
    };
    for (auto const* const name : {"hour", "minute", "jobs", "dead", "kept", "any"}) {
        CHECK(end_of(name).empty());
    }
    CHECK(end_of("lost") == R"(exchange "retry", which routes their key "other" to no queue)");
    CHECK(end_of("round") == "the queue that they have just expired in");
}

TEST_CASE("each key that can arrive is followed", "[topology]")
{
    auto const end_with = [](std::vector<std::string> const& bound, std::string const& routed) {
        topology::Topology vhost{
            .version = "4.2.5", .vhost = "/", .queues = {dead_lettering("q", "amq.direct"), {.name = "dead"}}};
        vhost.bindings.push_back(
            {.source = "amq.direct", .destination = {topology::Kind::queue, "dead"}, .routing_key = routed});
        for (auto const& key : bound) {
            vhost.bindings.push_back(
                {.source = "amq.topic", .destination = {topology::Kind::queue, "q"}, .routing_key = key});
        }
        topology::Model const model(vhost);
        return dead_end_of(model, *model.queue("q")).value_or(policy::DeadEnd{}).target;
    };
    CHECK_THAT(end_with({"order.*"}, "q.dead"), Catch::Contains(R"("order.*")"));
    CHECK_THAT(end_with({"order.new", "order.paid"}, "order.paid"), Catch::Contains(R"("order.new")"));
    CHECK(end_with({"order.*"}, "order.paid").empty());
    CHECK(end_with({"order.paid"}, "order.paid").empty());
}

TEST_CASE("messages that only expire in a cycle are dropped, however long it is", "[topology]")
{
    topology::Topology vhost{.version = "4.2.5",
                             .vhost = "/",
                             .queues = {delaying("a", "", "b"), delaying("b", "", "c"), delaying("c", "", "a")}};
    topology::Model const cycle(vhost);
    CHECK(dead_end_of(cycle, *cycle.queue("a")).value_or(policy::DeadEnd{}).cycle == Names{"a", "b", "c"});
    vhost.queues.back() = dead_lettering("c", "", "a");
    topology::Model const retries(vhost);
    CHECK_FALSE(dead_end_of(retries, *retries.queue("a")));
}

TEST_CASE("deleting a queue cuts off the dead letters that name it by the key that they came with", "[topology]")
{
    Names cut_off;
    for (auto const& one : differences_by_deleting(chain_of_delays(), {"jobs"})) {
        if (one.key == "dead-letters" && one.impact == topology::Impact::loss) {
            cut_off.insert(one.object.name);
        }
    }
    CHECK(cut_off == Names{"kept", "minute"});
}
