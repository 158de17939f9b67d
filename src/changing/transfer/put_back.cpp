#include "transfer/put_back.hpp"

#include "base/units.hpp"
#include "messaging/publisher.hpp"
#include "output/console.hpp"
#include "session/amqp.hpp"
#include "session/other_session.hpp"
#include "transfer/forwarder.hpp"
#include "transfer/section_source.hpp"

#include <fmt/format.h>

namespace rmqha::transfer {

bool put_back(session::Session& session, QueueFacts const& facts, std::filesystem::path const& file,
              std::uint64_t messages)
{
    constexpr auto k_timeout = std::chrono::seconds(20);
    auto const& queue = facts.queue.name;
    try {
        base::Stop never;
        session::OtherSession there(session, {}, never);
        session::Amqp amqp(there, {.command = "safety copy", .quiet = true, .unstoppable = true});
        Router router(there, amqp, "", [] { return nullptr; });
        Forwarder forwarder(there, router, {.source = queue, .queue = queue, .intact_from = &facts});
        dumpfile::Reader reader(file, never);
        SectionSource source(reader,
                             {.messages = messages, .forward = std::bind_front(&Forwarder::forward, &forwarder)});
        messaging::PublishOptions options{.identify = false,
                                          .blocked_timeout = k_timeout,
                                          .nack_timeout = base::milliseconds(0),
                                          .deadline = session.clock.now() + k_timeout + base::milliseconds(messages)};
        if (router.may_relay(queue)) {
            options.prepare = router.take_declaration(queue);
        }
        messaging::Publisher publisher(amqp.connector(), options, {}, never, session.clock);
        publisher.run(source);
        if (auto const repeated = publisher.ledger().maybe_duplicate; repeated > 0) {
            session.console.warn(
                fmt::format("queue \"{}\" may have up to {} twice", queue, base::counted(repeated, "message")));
        }
        return publisher.ledger().confirmed == messages;
    } catch (base::Error const& error) {
        session.console.detail(error.what());
        return false;
    }
}

} // namespace rmqha::transfer
