#include "transfer/move.hpp"

#include "session/connection.hpp"
#include "session/management.hpp"
#include "session/other_session.hpp"
#include "transfer/check.hpp"

#include "base/stop.hpp"
#include "base/units.hpp"
#include "output/console.hpp"
#include "policy/in_force.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

namespace rmqha::transfer {

namespace {

struct QueueFacts {
    amqp::QueueState state;
    std::string version; ///< of the broker
};

/// Throws Error(no) when there is no such queue.
QueueFacts facts_of(cluster::Connector& connector, std::string const& queue, std::string const& vhost,
                    base::TimePoint deadline)
{
    auto attempt = connector.connect(deadline);
    QueueFacts facts;
    try {
        facts.state = attempt.channel->declare_queue({.name = queue, .passive = true}, deadline);
    } catch (amqp::Failure const& failure) {
        if (std::string_view(failure.what()).find("no queue '") == std::string_view::npos) {
            throw;
        }
        throw base::Error(base::ExitCode::no, fmt::format(R"(queue "{}" in vhost "{}": no such queue)", queue, vhost),
                          "See `rmqha queue list`, or create it with `rmqha queue declare`.");
    }
    facts.version = attempt.server ? attempt.server->version : "";
    attempt.channel->close(deadline);
    return facts;
}

/// Until when a queue has to answer.
base::TimePoint time_to_ask(session::Session& context)
{
    constexpr base::milliseconds k_patience{20'000};
    return std::min(context.deadline(base::milliseconds::max()), context.clock.now() + k_patience);
}

PumpOptions pump_options(session::Session& here, session::Session& there, MoveOrder const& order)
{
    auto const& settings = here.settings();
    constexpr base::milliseconds k_patience_with_full_queue{60'000};
    auto const deadline = settings.deadline ? here.deadline(*settings.deadline) : base::k_never;
    PumpOptions options;
    options.source.queue = order.from;
    options.source.count = order.count;
    if (!order.follow) {
        options.source.idle_timeout = order.idle_timeout;
    }
    options.source.prefetch = order.window;
    options.source.connection_attempts = settings.connection_attempts;
    options.source.retry_delay = settings.retry_delay;
    options.source.deadline = deadline;
    options.target = {.window = order.window,
                      .rate = order.rate,
                      .blocked_timeout = settings.blocked_timeout,
                      .nack_timeout = k_patience_with_full_queue,
                      .connection_attempts = settings.connection_attempts,
                      .retry_delay = settings.retry_delay,
                      .deadline = deadline};
    bool const to_origin = order.to.empty();
    options.passage.user = there.credentials().user;
    options.passage.window = order.window;
    options.passage.remember = order.verify;
    options.passage.most_failed = to_origin ? std::max<std::size_t>(order.window / 2, 1) : 1;
    if (!to_origin) {
        options.passage.to = Address{.exchange = "", .routing_key = order.to};
    }
    return options;
}

} // namespace

Move::Move(session::Session& here, session::Session& there, MoveOrder order)
    : m_here(here),
      m_there(there),
      m_order(std::move(order)),
      m_source(make_connector(here, fmt::format("queue {}", m_order.verb()))),
      m_target(make_connector(there, fmt::format("queue {}", m_order.verb())))
{
    auto const ask_by = time_to_ask(here);
    auto const& vhost = here.settings().vhost;
    auto const facts = facts_of(m_source, m_order.from, vhost, ask_by);
    m_report = {.copy = m_order.copy, .from = {m_order.from, vhost, {}}, .to = {}, .tally = {}};
    if (!m_order.to.empty()) {
        facts_of(m_target, m_order.to, there.settings().vhost, ask_by);
        auto const& context = there.settings().context;
        m_report.to = {m_order.to, there.settings().vhost, context == here.settings().context ? "" : context};
    }
    m_messages = facts.state.messages;
    m_kind = kind_of(here, m_order.from, facts.version);
    check_source(facts.state.consumers);
}

/// Without the management API a queue counts as one with the broker's default limit, of which only quorum queues make
/// something.
Move::QueueKind Move::kind_of(session::Session& context, std::string const& queue, std::string const& version)
{
    constexpr base::milliseconds k_patience{3'000};
    constexpr std::int64_t k_default_limit = 20; // from RabbitMQ 4.0 on
    auto const rules = policy::rules_of(version);
    QueueKind kind;
    if (rules.unlimited_deliveries) {
        kind.delivery_limit = k_default_limit;
    }
    try {
        session::Management api(context, context.clock.now() + k_patience);
        auto const found = api.get(management::path_of("/api/queues", context.settings().vhost, queue),
                                   management::read_policy_queue, "queue");
        if (found) {
            kind.classic = found->type == "classic";
            kind.stream = found->type == "stream";
            if (auto const limit = policy::value_at(*found, found->effective.known(), "delivery-limit", rules)) {
                kind.delivery_limit = base::parse_integer(*limit, 0, std::numeric_limits<std::int64_t>::max());
            }
        }
    } catch (base::Error const& error) {
        context.console.detail(error.what());
    }
    return kind;
}

void Move::check_source(std::uint32_t consumers) const
{
    if (m_kind.stream && !m_order.copy) {
        throw base::Error(base::ExitCode::usage,
                          fmt::format("queue \"{}\" is a stream, which keeps its messages", m_order.from),
                          "Copy them with `rmqha queue copy`.");
    }
    if (consumers > 0 && !m_kind.stream) {
        m_here.console.warn(fmt::format("queue \"{}\" has {} other {}, which may also receive its messages",
                                        m_order.from, consumers, consumers == 1 ? "consumer" : "consumers"));
    }
}

void Move::run(MoveProgress const& progress)
{
    auto options = pump_options(m_here, m_there, m_order);
    if (m_order.to.empty() && !m_order.count && !m_order.follow) {
        options.source.count = m_messages; // those that are dead-lettered again do not go round for ever
    }
    if (m_kind.stream) {
        options.source.offset = messaging::StreamPlace::first;
    } else if (m_order.copy) {
        options.source.prefetch = 0; // what is kept takes places for good
        options.passage.copy = true;
        options.passage.delivery_limit = m_kind.delivery_limit;
    }
    std::optional<std::uint64_t> total;
    if (!m_order.follow && !m_kind.stream) {
        total = std::min(m_messages, m_order.count.value_or(m_messages));
    }
    auto& console = m_here.console;
    Pump pump({m_source, m_here.stop}, {m_target, m_there.stop}, options,
              {.progress =
                   [&](messaging::Ledger const& ledger, std::size_t in_flight, std::string const& node) {
                       if (progress) {
                           progress(ledger, in_flight, node, total);
                       }
                   },
               .note = [&](std::string const& text) { console.note(text); }});
    auto const sum_up = [&] {
        console.clear_progress();
        m_report.tally = pump.tally();
        m_report.worn_out = pump.worn_out();
        m_report.reconnects = pump.reconnects();
        m_report.missing = pump.missing();
        m_report.elapsed = pump.elapsed();
    };
    try {
        pump.run();
    } catch (...) {
        sum_up();
        throw;
    }
    sum_up();
    if (m_order.verify && m_report.tally.failed == 0) {
        verify(options.source, pump.published());
    }
    if (options.source.idle_timeout && !options.source.count && !m_order.copy) {
        m_report.remaining = remaining();
    }
}

/// The target's stop is used up, so its queue is read with the source's.
void Move::verify(messaging::ConsumeOptions const& source, std::vector<std::uint64_t> const& published)
{
    session::OtherSession there(m_there, {}, m_here.stop);
    auto connector = make_connector(there, "queue verify");
    auto const& vhost = there.settings().vhost;
    if (published.empty()) { // reading is not free: it counts as a delivery
        m_report.lost = std::uint64_t{0};
        return;
    }
    auto const facts = facts_of(connector, m_order.to, vhost, time_to_ask(m_here));
    if (facts.state.consumers > 0) {
        m_here.console.warn(fmt::format("queue \"{}\" has consumers: its messages cannot be verified", m_order.to));
        return;
    }
    constexpr std::int64_t k_lowest_safe_limit = 10; // a migration may read the same queue that often
    auto const kind = kind_of(there, m_order.to, facts.version);
    if (kind.stream) {
        m_here.console.warn(fmt::format("queue \"{}\" is a stream: its messages cannot be verified", m_order.to));
        return;
    }
    if (!kind.classic && kind.delivery_limit && *kind.delivery_limit < k_lowest_safe_limit) {
        m_here.console.warn(
            fmt::format("queue \"{}\" has a delivery limit of {}: not verified, because reading could drop messages",
                        m_order.to, *kind.delivery_limit));
        return;
    }
    auto options = source;
    options.queue = m_order.to;
    options.count.reset();
    options.offset.reset();
    if (facts.state.messages > 0) {
        options.count = facts.state.messages; // with publishers, the queue is never idle
    }
    options.idle_timeout = m_order.idle_timeout;
    m_report.lost = missing_in({connector, m_here.stop}, options, published);
}

std::uint64_t Move::remaining()
{
    try {
        return facts_of(m_source, m_order.from, m_here.settings().vhost, time_to_ask(m_here)).state.messages;
    } catch (base::Error const& error) {
        if (error.code() != base::ExitCode::no) {
            throw;
        }
        return 0; // it was deleted with its last consumer
    }
}

} // namespace rmqha::transfer
