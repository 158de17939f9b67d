#include "agents/agent.hpp"

#include "agents/letters.hpp"
#include "agents/share.hpp"
#include "base/units.hpp"
#include "base/version.hpp"
#include "messaging/consumer.hpp"

#include <fmt/format.h>

#include <optional>

namespace rmqha::agents {

using namespace std::chrono_literals;

namespace {

/// The invitation of the next run that wants an agent of the group.
amqp::Delivery await_invitation(std::string const& group, AgentWorld const& world)
{
    auto const queue = open_group(group, world.reach, world.stop);
    auto lasting = world.reach;
    lasting.settings.connection_attempts = 0;
    auto connector = lasting.connector(world.stop);
    amqp::Delivery invitation;
    messaging::Consumer(connector, {.queue = queue, .count = 1, .connection_attempts = 0}, world.note, world.stop)
        .run({.take = [&](auto const& delivery) { invitation = delivery; }, .flush = [] { return true; }});
    return invitation;
}

} // namespace

void take_part(std::string const& group, AgentWorld const& world)
{
    for (bool done = false; !done;) {
        auto const invitation = await_invitation(group, world);
        auto const address = invitation.properties.reply_to.value_or("");
        auto const run = unpack<Presence>(invitation.body);
        if (run.version != base::version()) {
            world.note(fmt::format("cannot join the run of {}: it uses rmqha {}, this is {}", run.name, run.version,
                                   base::version()));
            Post(world.reach, world.stop).send(acceptance(address, "")); // by which it knows, too
            continue;
        }
        Share share(address, world);
        done = share.work();
        if (done) {
            world.note(fmt::format("finished the run of {}: {} published, {} consumed", run.name,
                                   base::format_count(share.counts().published),
                                   base::format_count(share.counts().consumed)));
        }
    }
}

void come_back(std::string const& group, AgentWorld const& world)
{
    constexpr auto k_pause = 1s;    // after what went wrong, which may go wrong again
    constexpr auto k_refusal = 15s; // a node that is starting may refuse a login for a moment
    auto& clock = world.reach.clock;
    std::optional<base::TimePoint> refused_since;
    for (;;) {
        clock.sleep_until(clock.now() + k_pause, world.stop);
        try {
            open_group(group, world.reach, world.stop);
            return;
        } catch (base::Error const& error) {
            if (error.code() != base::ExitCode::denied) {
                refused_since.reset();
            } else if (!refused_since) {
                refused_since = clock.now();
            } else if (clock.now() - *refused_since >= k_refusal) {
                throw;
            }
            world.note(error.what());
        }
    }
}

} // namespace rmqha::agents
