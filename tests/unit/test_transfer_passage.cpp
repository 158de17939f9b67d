#include "amqp/property_list.hpp"
#include "support/catch.hpp"
#include "transfer/passage.hpp"

using namespace rmqha;
using messaging::Fate;
using messaging::Next;
using messaging::Outcome;

namespace {

/// A passage to the queue "new", worked from both sides on one thread.
struct Carrying {
    explicit Carrying(transfer::PassageOptions options = {}) : passage(with_target(std::move(options))) {}

    static transfer::PassageOptions with_target(transfer::PassageOptions options)
    {
        options.forward = [](amqp::Delivery& delivery, messaging::Message& into) {
            into.routing_key = "new";
            into.encoded_properties = delivery.encoded_properties;
            return std::string();
        };
        return options;
    }

    void deliver(std::uint64_t tag, std::string body, bool redelivered = false, amqp::Table headers = {})
    {
        amqp::Delivery delivery;
        delivery.delivery_tag = tag;
        delivery.redelivered = redelivered;
        delivery.encoded_properties = amqp::encoded({.headers = std::move(headers)});
        delivery.body = std::move(body);
        passage.take(std::move(delivery));
    }
    /// All that the publisher is given now.
    std::vector<std::string> publish()
    {
        std::vector<std::string> bodies;
        messaging::Message message;
        while (passage.source().next(message) == Next::message) {
            CHECK(message.routing_key == "new");
            bodies.push_back(message.body);
        }
        return bodies;
    }
    void confirm(std::uint64_t first, std::uint64_t last)
    {
        for (auto sequence = first; sequence <= last; ++sequence) {
            passage.settle(sequence, Fate::confirmed, "");
        }
    }
    /// "ack 3x2 keep 4": tag and number of messages of each verdict.
    std::string verdicts()
    {
        std::vector<messaging::Verdict> found;
        more = passage.advance({}, found);
        std::string text;
        for (auto const& one : found) {
            text += fmt::format("{}{} {}x{}", text.empty() ? "" : " ", one.outcome == Outcome::keep ? "keep" : "ack",
                                one.tag, one.messages);
        }
        return text;
    }

    transfer::Passage passage;
    bool more = true;
};

using Bodies = std::vector<std::string>;

} // namespace

TEST_CASE("messages are acknowledged in their order, once the target has confirmed them")
{
    Carrying run;
    for (std::uint64_t tag = 1; tag <= 4; ++tag) {
        run.deliver(tag, std::to_string(tag));
    }
    CHECK(run.publish() == Bodies{"1", "2", "3", "4"});
    CHECK(run.verdicts().empty());
    run.confirm(2, 3);
    CHECK(run.verdicts().empty());
    run.confirm(1, 1);
    CHECK(run.verdicts() == "ack 3x3");
    CHECK(run.passage.busy());
    run.confirm(4, 4);
    CHECK(run.verdicts() == "ack 4x1");
    CHECK_FALSE(run.passage.busy());
    CHECK(run.passage.held() == 0);
    CHECK(run.passage.tally().done == 4);
}

TEST_CASE("a message that the target does not take is not acknowledged, nor are any taken after it")
{
    Carrying run;
    run.deliver(1, "1");
    run.deliver(2, "2");
    run.deliver(3, "3");
    run.publish();
    run.passage.settle(1, Fate::confirmed, "");
    run.passage.settle(2, Fate::returned, "no such queue");
    run.deliver(4, "4");
    CHECK(run.publish().empty());
    run.confirm(3, 3);
    CHECK(run.verdicts() == "ack 1x1 keep 2x1 ack 3x1"); // not "all up to 3"
    CHECK_FALSE(run.more);
    CHECK(run.passage.tally().failed == 1);
    CHECK(run.passage.tally().first_failure == "no such queue");
}

TEST_CASE("after the loss of the source nothing is acknowledged by an old tag, and what may come twice is counted")
{
    Carrying run({.window = 3});
    for (std::uint64_t tag = 1; tag <= 3; ++tag) {
        run.deliver(tag, std::to_string(tag));
    }
    run.publish();
    run.confirm(1, 1);
    CHECK(run.verdicts() == "ack 1x1");
    run.deliver(4, "4"); // was never published
    run.passage.forget();
    CHECK(run.publish().empty());
    run.deliver(1, "2", true);
    CHECK(run.publish() == Bodies{"2"});
    run.confirm(2, 3);
    CHECK(run.verdicts().empty());
    run.confirm(4, 4);
    CHECK(run.verdicts() == "ack 1x1");
    CHECK(run.passage.tally().repeated == 3);
    CHECK(run.passage.tally().done == 2);
}

TEST_CASE("a copy acknowledges nothing, and copies nothing again that comes again")
{
    Carrying run({.copy = true});
    run.deliver(1, "same");
    run.deliver(2, "same");
    run.deliver(3, "last");
    run.publish();
    run.confirm(1, 3);
    CHECK(run.verdicts() == "keep 1x1 keep 2x1 keep 3x1");
    run.passage.forget();
    run.deliver(1, "same", true, {{"x-delivery-count", {std::int64_t{1}}}});
    run.deliver(2, "same", true);
    run.deliver(3, "same", true); // there were only two
    run.deliver(4, "last", true);
    CHECK(run.publish() == Bodies{"same"});
    CHECK(run.passage.tally().repeated == 0);
}

TEST_CASE("a copy ends before a quorum queue would drop messages for it")
{
    Carrying run({.copy = true, .worn_at = 2});
    run.deliver(1, "new", true, {{"x-delivery-count", {std::int64_t{1}}}});
    CHECK(run.publish() == Bodies{"new"});
    run.deliver(2, "old", true, {{"x-delivery-count", {std::int64_t{2}}}});
    run.deliver(3, "new");
    CHECK(run.publish().empty());
    CHECK(run.passage.tally().ending == transfer::Ending::worn_out);
}

TEST_CASE("what the publisher did not come to goes back to the source when it ends")
{
    Carrying run;
    run.deliver(1, "1");
    run.publish();
    run.deliver(2, "2");
    run.passage.settle(1, Fate::unknown, "no answer from the broker");
    run.passage.end_publishing();
    CHECK(run.verdicts() == "keep 1x1");
    CHECK_FALSE(run.more);
    CHECK_FALSE(run.passage.busy());
    CHECK(run.passage.tally().repeated == 1);
}

TEST_CASE("acknowledgements do not make the source deliver more than is wanted")
{
    Carrying run({.window = 2, .count = 3, .quiet_time = std::chrono::hours(1)});
    run.deliver(1, "1");
    run.deliver(2, "2");
    run.publish();
    run.confirm(1, 2);
    CHECK(run.verdicts() == "ack 1x1");
    run.deliver(3, "3");
    CHECK(run.verdicts() == "ack 2x1");
}

TEST_CASE("acknowledgements do not wait for messages that the source no longer has")
{
    Carrying run({.window = 5, .count = 3, .quiet_time = {}});
    run.deliver(1, "1");
    run.publish();
    run.confirm(1, 1);
    CHECK(run.verdicts() == "ack 1x1");
}

TEST_CASE("a window that the target confirms but does not hold stays in the source")
{
    Carrying run({.window = 2,
                  .target_holds = [](std::uint64_t confirmed) { return confirmed <= 3; },
                  .quiet_time = std::chrono::hours(1)});
    run.deliver(1, "1");
    run.publish();
    run.confirm(1, 1);
    CHECK(run.verdicts().empty());
    run.deliver(2, "2");
    run.publish();
    run.confirm(2, 2);
    CHECK(run.verdicts() == "ack 2x2");
    run.deliver(3, "3");
    run.deliver(4, "4");
    run.publish();
    run.confirm(3, 4);
    CHECK(run.verdicts() == "keep 3x1 keep 4x1");
    CHECK(run.passage.tally().ending == transfer::Ending::target_drops);
}
