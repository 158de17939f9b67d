#include "amqp/property_list.hpp"
#include "support/catch.hpp"
#include "transfer/room.hpp"
#include "transfer/target_rules.hpp"

using namespace rmqha;

namespace {

/// A move between two queues of a vhost in which "wait" expires into "later", and that into "work".
struct QueuePair {
    topology::Model model{{.version = "3.13.7",
                           .vhost = "/",
                           .queues = {{.name = "work"},
                                      {.name = "later",
                                       .arguments = {{"x-message-ttl", "5"},
                                                     {"x-dead-letter-exchange", R"("amq.direct")"},
                                                     {"x-dead-letter-routing-key", R"("work")"}}}},
                           .bindings = {{"amq.direct", {topology::Kind::queue, "work"}, "work"},
                                        {"amq.direct", {topology::Kind::queue, "later"}, "later"}}}};
    transfer::QueueFacts source{.queue = {.name = "from"}, .version = "3.13.7", .behavior = topology::QueueBehavior{}};
    transfer::QueueFacts target{.queue = {.name = "wait"}, .version = "3.13.7"};

    explicit QueuePair(std::optional<topology::QueueBehavior> behavior) { target.behavior = std::move(behavior); }

    transfer::Comparison queues() const { return {source, target, &model, true}; }
    std::string obstacles(std::optional<std::uint64_t> messages = 10) const
    {
        std::string keys;
        for (auto const& one : transfer::obstacles_among(transfer::target_differences(queues(), messages), {})) {
            keys += one.key;
        }
        return keys;
    }
    std::string hazard(std::string const& key, amqp::Properties const& properties = {}) const
    {
        return transfer::expiry_hazard(queues(), key, amqp::encoded(properties)).value_or(transfer::Hazard{}).key;
    }
};

amqp::Properties died_in_work(std::string reason)
{
    amqp::Table const death{{"queue", {std::string("work")}},
                            {"reason", {std::move(reason)}},
                            {"exchange", {std::string()}},
                            {"routing-keys", {amqp::Array{{std::string("work")}}}}};
    return {.headers = {{"x-death", {amqp::Array{{death}}}}}};
}

using Behavior = topology::QueueBehavior;

} // namespace

TEST_CASE("ordinary moves meet no obstacle")
{
    CHECK(QueuePair(Behavior{.max_length = 10, .delivery_limit = 20}).obstacles().empty());
    CHECK(QueuePair(Behavior{.max_length = 1, .overflow = topology::Overflow::reject_publish}).obstacles().empty());
    CHECK(QueuePair(Behavior{.message_ttl = 5, .dead_letter_exchange = "amq.direct"}).obstacles().empty());
    CHECK(QueuePair(std::nullopt).obstacles().empty());
    QueuePair alike(Behavior{.message_ttl = 5, .expires = 9, .unknown = {{"x-odd", "odd"}}});
    alike.source.behavior = alike.target.behavior;
    CHECK(alike.obstacles().empty());
}

TEST_CASE("a target that would lose messages, or is not understood, is an obstacle")
{
    CHECK(QueuePair(Behavior{.max_length = 9}).obstacles() == "max-length");
    CHECK(QueuePair(Behavior{.max_length = 99}).obstacles(std::nullopt) == "max-length");
    CHECK(QueuePair(Behavior{.message_ttl = 5}).obstacles() == "message-ttl");
    CHECK(QueuePair(Behavior{.message_ttl = 5, .dead_letter_exchange = "gone"}).obstacles() == "message-ttl");
    CHECK(QueuePair(Behavior{.expires = 5}).obstacles() == "expires");
    CHECK(QueuePair(Behavior{.unknown = {{"x-odd", "odd"}}}).obstacles() == "x-odd");
}

TEST_CASE("a message stays if the target would let it expire into nothing")
{
    QueuePair retry(Behavior{.message_ttl = 5, .dead_letter_exchange = "amq.direct"});
    CHECK(retry.hazard("work").empty());
    CHECK(retry.hazard("unbound") == "message-ttl");
    CHECK(retry.hazard("later", died_in_work("expired")) == "dead-letter-cycle");
    CHECK(retry.hazard("later", died_in_work("rejected")).empty());
    retry.target.version = "4.2.5";
    CHECK(retry.hazard("later", died_in_work("expired")).empty());
    CHECK(transfer::key_hazard(retry.queues().model, retry.queues().target.queue.name, *retry.queues().target.behavior,
                               "work"));

    QueuePair parking(Behavior{});
    CHECK(parking.hazard("work", {.expiration = "5"}).empty());
    parking.source.behavior->dead_letter_exchange = "amq.direct";
    CHECK(parking.hazard("work").empty());
    CHECK(parking.hazard("work", {.expiration = "5"}) == "message-ttl");
}

TEST_CASE("a refused message is not sent again where that could add dead letters")
{
    transfer::MoveOrder const order{.full_timeout = std::chrono::minutes(1)};
    QueuePair pair(Behavior{.max_length = 5, .overflow = topology::Overflow::reject_publish_dlx});
    pair.target.consumers = 1;
    auto const plan = [&] { return transfer::plan_room({.order = order, .target = &pair.target}); };
    CHECK(plan().nack_timeout.count() == 0);
    CHECK(plan().max_length == 5U);
    pair.target.behavior->overflow = topology::Overflow::reject_publish;
    CHECK(plan().nack_timeout == order.full_timeout);
    pair.target.behavior.reset();
    CHECK(plan().nack_timeout.count() == 0);
}
