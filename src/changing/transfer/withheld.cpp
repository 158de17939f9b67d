#include "transfer/withheld.hpp"

#include "base/poll.hpp"
#include "base/units.hpp"
#include "output/console.hpp"
#include "release/features.hpp"

#include <fmt/format.h>

namespace rmqha::transfer {

std::string withheld_text(std::uint64_t messages)
{
    return base::counted(messages, "message") + " waiting for a delayed retry, a delivery time or a dead-letter queue";
}

bool may_withhold(QueueFacts const& facts)
{
    return facts.queue.type == "quorum" && (release::has(facts.version, release::Feature::delayed_retries) ||
                                            (facts.behavior && facts.behavior->at_least_once));
}

QueueFacts inspect_for_all(session::Session& session, session::Amqp& amqp, std::string const& name,
                           base::TimePoint since, std::optional<std::uint64_t> enough)
{
    auto facts = inspect_for_reading(session, amqp, name);
    if (facts.behavior && may_withhold(facts) && (!enough || facts.ready < *enough)) {
        amqp.disconnect();
        withheld_after(session, facts, since);
        auto const state = amqp.queue_state(name);
        facts.ready = state.messages;
        facts.consumers = state.consumers;
    }
    return facts;
}

base::Told<std::uint64_t> withheld_after(session::Session& session, QueueFacts const& facts, base::TimePoint since)
{
    constexpr auto k_interval = std::chrono::milliseconds(250);
    auto const end = since + topology::k_tick_time;
    std::optional<topology::QueueCount> first;
    topology::QueueCount now;
    base::poll_until({session.clock, session.stop, end + k_interval, k_interval}, [&] {
        bool const has_ticked = session.clock.now() >= end;
        now = last_count(session, facts);
        first = first.value_or(now);
        return has_ticked || (now.withheld && first->withheld && // other figures are those of a new tick
                              (now.ready.number != first->ready.number || now.total.number != first->total.number));
    });
    return now.withheld;
}

void warn_of_unknown_withheld(session::Session& session, QueueFacts const& facts)
{
    session.console.warn_incomplete(fmt::format(
        R"(queue "{}": it is not known whether messages wait for a delayed retry or a delivery time, because {}; )"
        "if they can be left out, add --accept unreadable-messages",
        facts.queue.name, facts.why_unknown.empty() ? "the management API did not count them" : facts.why_unknown));
}

} // namespace rmqha::transfer
