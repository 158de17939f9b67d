#include "transfer/scan.hpp"

#include "base/stop.hpp"
#include "base/units.hpp"
#include "output/console.hpp"
#include "session/connection.hpp"
#include "transfer/room.hpp"
#include "transfer/stream_count.hpp"
#include "transfer/target_rules.hpp"
#include "transfer/unacknowledged.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::transfer {

namespace {

constexpr base::milliseconds k_quiet_time{1'000}; ///< for a message that is not expected

} // namespace

Scan::Scan(session::Session& session, ScanOptions options)
    : m_session(session),
      m_options(std::move(options)),
      m_deadline(session::deadline_after_login(session, base::milliseconds::max())),
      m_amqp(session, {.command = m_options.command}),
      m_facts(m_options.preview          ? inspect_queue(session, m_amqp, m_options.queue)
              : m_options.complete_as_of ? inspect_for_all(session, m_amqp, m_options.queue, *m_options.complete_as_of,
                                                           m_options.removes ? std::nullopt : m_options.count)
                                         : inspect_for_reading(session, m_amqp, m_options.queue)),
      m_browsing(m_facts, mark_path(session.settings(), m_options.queue))
{
    m_amqp.disconnect();
    if (!m_options.gives_back() || m_facts.ready == 0) {
        return;
    }
    m_differences = m_browsing.objections();
    if (auto const cost = m_browsing.cost()) {
        m_differences.insert(m_differences.begin(), *cost);
    }
}

std::vector<topology::Difference> Scan::obstacles() const
{
    return obstacles_among(m_differences, m_options.accepted);
}

void Scan::require_readable() const
{
    topology::refuse(obstacles());
    if (m_facts.behavior && m_facts.behavior->single_active_consumer && m_facts.consumers > 0 && m_facts.ready > 0 &&
        !m_facts.is_stream()) {
        throw base::Error(base::ExitCode::no,
                          fmt::format("queue \"{}\" delivers only to its single active consumer", m_options.queue),
                          "Stop its consumers, then run the same command again.");
    }
}

void Scan::run(Visitor const& visitor, std::optional<StreamProgress> earlier)
{
    require_readable();
    for (auto const& one : m_differences) {
        m_session.console.warn(fmt::format("{}: {}", topology::title_of(one.object), one.text));
    }
    auto const started = m_session.clock.now();
    if (m_facts.is_stream()) {
        read_stream(visitor, earlier.value_or(StreamProgress{}));
    } else {
        if (m_facts.delays_retries && !m_options.complete_as_of) { // the next tick will also have those that were read
            withheld_after(m_session, m_facts, started);
        }
        auto const count = last_count(m_session, m_facts);
        warn_if_in_use(count);
        warn_of_spare(m_session, m_facts);
        read_queue(visitor);
        count_withheld(count, started);
    }
    m_report.elapsed = m_session.clock.now() - started;
    settle();
}

void Scan::settle()
{
    auto const& tally = m_report.tally;
    auto evidence = m_evidence;
    evidence.count = m_options.count;
    evidence.selects = !m_options.selection.empty();
    evidence.removes = m_options.removes && !m_facts.is_stream();
    evidence.handled += tally.selected;
    evidence.repeated = tally.repeated;
    evidence.skipped = tally.read - tally.selected;
    evidence.undecided = tally.undecided;
    evidence.dropped = m_report.dropped.messages;
    evidence.unreadable = m_report.unreadable;
    evidence.leaves_unreadable = m_options.accepted.contains(k_unreadable_key);
    m_report.account = account_of(evidence);
    if (!m_options.wants_held()) {
        m_report.account.left += std::exchange(m_report.account.held, 0).value_or(0);
    }
}

std::string undelivered_text(std::uint64_t messages, bool may_be_offsets)
{
    return fmt::format("{} that AMQP 0-9-1 does not deliver (compressed batches{})", base::counted(messages, "message"),
                       may_be_offsets ? ", or offsets stored by consumers" : "");
}

std::string Scan::unreadable_text() const
{
    return m_facts.is_stream() ? undelivered_text(m_report.unreadable, !m_report.has_stored_offsets)
                               : withheld_text(m_report.unreadable);
}

void Scan::count_withheld(topology::QueueCount const& before, base::TimePoint started)
{
    auto withheld = before.withheld;
    if (withheld > 0U && !m_facts.delays_retries && !m_options.complete_as_of) { // they may have become ready since
        auto const now = withheld_after(m_session, m_facts, started);
        withheld = now ? now : withheld;
    }
    m_report.unreadable = withheld.lower_bound();
    if (!withheld && may_withhold(m_facts) && m_report.tally.selected != m_options.count &&
        !m_options.accepted.contains(k_unreadable_key)) {
        warn_of_unknown_withheld(m_session, m_facts);
    }
}

void Scan::warn_if_in_use(topology::QueueCount const& count)
{
    m_evidence.held = held_by_others(m_session, m_facts, count, m_options.wants_held() && !m_options.count);
    auto const held = m_facts.consumers > 0 ? 0 : m_evidence.held.value_or(0);
    m_report.in_use = m_facts.consumers > 0 || held > 0;
    if (m_report.in_use) {
        m_session.console.warn(fmt::format(
            "queue \"{}\" is in use, so it changes while it is read: {}", m_options.queue,
            held > 0 ? fmt::format("rmqha cannot see its {}", base::counted(held, "unacknowledged message"))
                     : fmt::format("it has {}, and rmqha sees only the messages that no consumer holds or takes",
                                   base::counted(m_facts.consumers, "consumer"))));
    }
}

messaging::ConsumeOptions Scan::consume_options() const
{
    messaging::ConsumeOptions options;
    options.queue = m_options.queue;
    options.idle_timeout = k_stall_time;
    options.prefetch = ScanHandler::k_prefetch;
    options.connection_attempts = m_session.settings().connection_attempts;
    options.retry_delay = m_session.settings().retry_delay;
    options.deadline = m_deadline;
    options.encoded_properties = true;
    options.rereads_kept = true;
    m_browsing.configure(options);
    if (m_facts.behavior && m_facts.queue.type == "classic") {
        watch_acknowledgements(m_session, options);
    }
    return options;
}

void Scan::consume(messaging::ConsumeOptions const& options, ScanHandlerOptions handling, Visitor const& visitor)
{
    handling.origin_header = m_options.origin_header;
    auto& console = m_session.console;
    handling.selection = m_options.selection;
    handling.expected = options.count;
    handling.progress = [&](ScanTally const& tally) {
        console.progress(fmt::format("{}: read {}{}", m_options.queue, base::format_count(tally.read),
                                     options.count ? " of " + base::format_count(*options.count) : ""));
    };
    ScanHandler handler(std::move(handling), visitor, m_session.clock);
    auto const sum_up = [&] {
        console.clear_progress();
        m_report.tally = handler.tally();
        record_returns();
    };
    m_amqp.disconnect();
    messaging::Consumer consumer(
        m_amqp.connector(), options, [&](std::string const& text) { console.note(text); }, m_session.stop,
        m_session.clock);
    try {
        consumer.run(handler);
    } catch (...) {
        sum_up();
        throw;
    }
    sum_up();
    if (auto const unsettled = consumer.summary().unsettled; unsettled > 0) {
        console.warn(fmt::format(R"(queue "{}": up to {} may be back in it: their acknowledgements were late)",
                                 m_options.queue, base::counted(unsettled, "message")));
    }
}

/// Also after a failure: the messages have gone back all the same.
void Scan::record_returns()
{
    auto const& tally = m_report.tally;
    if (!m_options.gives_back() || tally.read == 0) {
        return;
    }
    bool const saw_all = tally.read >= m_facts.ready;
    if ((saw_all || !m_browsing.is_marked()) && m_browsing.record(tally.most_returns)) {
        m_session.console.warn(fmt::format("queue \"{}\": messages may be close to its delivery limit; raise "
                                           "delivery-limit before it is read again",
                                           m_options.queue));
    }
}

void Scan::read_queue(Visitor const& visitor)
{
    auto ready = m_facts.ready;
    if (ready == 0 && m_facts.queue.type != "classic" && m_facts.consumers == 0) {
        // A quorum queue also says that it is empty while its leader is busy or missing. A delivery tells the truth.
        read_ready(visitor, 0);
        if (m_report.tally.read == 0) {
            return;
        }
        ready = ready_now();
        if (ready > 0 && !m_options.removes && visitor.restart) {
            visitor.restart();
        }
    }
    if (ready > 0) {
        read_ready(visitor, ready);
    }
}

/// With `ready` 0 it waits a moment for one message.
void Scan::read_ready(Visitor const& visitor, std::uint64_t ready)
{
    m_evidence.after.reset();
    auto options = consume_options();
    bool const all_count = m_options.selection.empty() && m_options.count;
    auto const wanted = all_count ? std::min(ready, *m_options.count) : ready;
    options.count = std::max<std::uint64_t>(wanted, 1);
    if (ready == 0 || m_facts.consumers > 0) {
        options.idle_timeout = k_quiet_time;
    }
    auto facts = m_facts;
    facts.ready = ready;
    SafetyCopy copy(m_session, facts,
                    {.in_flight = m_options.gives_back() ? wanted : std::min<std::uint64_t>(wanted, options.prefetch),
                     .accepted = m_options.accepted});
    copy.guard(options);
    if (m_options.gives_back()) {
        options.prefetch = 0; // what is kept takes places for good
        options.spreads_kept = m_options.removes && m_facts.queue.type == "classic";
    }
    using Mode = ScanHandlerOptions::Mode;
    consume(options,
            {.mode = m_options.removes ? Mode::remove : Mode::keep,
             .count = m_options.count,
             .counts_returns = m_options.gives_back() && m_browsing.counts_returns()},
            visitor);
    if (auto const& dropped = copy.finish(); dropped.messages > 0 || !dropped.file.empty()) {
        m_report.dropped = {m_report.dropped.messages + dropped.messages, dropped.file};
    }
    if (m_options.gives_back()) {
        await_return();
    }
    m_evidence.before = ready;
    if (!m_evidence.after && (m_report.tally.read < ready || m_report.tally.repeated > 0)) {
        m_evidence.after = ready_now();
    }
}

/// The broker needs a while to take many messages back, and whoever counts them next would find too few.
void Scan::await_return()
{
    constexpr auto k_pause = std::chrono::milliseconds(50);
    auto const expected =
        rest_of(m_report.tally.read, m_report.dropped.messages + (m_options.removes ? m_report.tally.selected : 0));
    auto& clock = m_session.clock;
    auto const timeout = k_stall_time + base::milliseconds(expected / 10);
    for (auto const end = clock.now() + timeout; expected > 0 && m_facts.consumers == 0 && !m_facts.delays_retries;
         clock.sleep_until(clock.now() + k_pause, m_session.stop)) {
        amqp::QueueState state;
        try {
            state = m_amqp.queue_state(m_options.queue);
        } catch (base::Error const& error) { // a queue that takes a million back answers late; what was read stands
            if (error.code() != base::ExitCode::no && clock.now() < std::min(end, m_deadline)) {
                continue;
            }
            m_session.console.warn(fmt::format("queue \"{}\": it is not known whether its messages are back yet: {}",
                                               m_options.queue, error.what()));
            break;
        }
        m_evidence.after = state.messages;
        m_report.in_use = m_report.in_use || (m_facts.ready > 0 && state.messages > m_facts.ready);
        if (state.messages >= expected) {
            break;
        }
        if (clock.now() >= end) {
            m_report.in_use = true;
            m_session.console.warn(fmt::format("queue \"{}\" now has {}, though {} were read: the others have expired, "
                                               "were taken by a consumer, or are not back yet",
                                               m_options.queue, base::counted(state.messages, "ready message"),
                                               base::format_count(expected)));
            break;
        }
    }
    m_amqp.disconnect();
}

std::uint64_t Scan::ready_now()
{
    auto const ready = m_amqp.queue_state(m_options.queue).messages;
    m_amqp.disconnect();
    return ready;
}

std::optional<std::uint64_t> Scan::first_offset(messaging::StreamOffset from, base::milliseconds timeout)
{
    auto options = consume_options();
    options.offset = from;
    options.count = 1;
    options.idle_timeout = timeout;
    std::optional<std::uint64_t> offset;
    messaging::Consumer(
        m_amqp.connector(), options, [](std::string const& /*text*/) {}, m_session.stop, m_session.clock)
        .run({.take = [&](amqp::Delivery const& delivery) { offset = offset_of(delivery.properties.headers); },
              .flush = [] { return true; }});
    return offset;
}

bool Scan::has_from(std::uint64_t offset)
{
    return first_offset(offset, k_quiet_time).has_value();
}

/// AMQP 0-9-1 does not tell where a stream ends. Its last chunk shows how far it goes at least, and with publishers
/// the next message shows where to stop.
void Scan::read_stream(Visitor const& visitor, StreamProgress const& earlier)
{
    using messaging::StreamPlace;
    auto const last_chunk = first_offset(StreamPlace::last, k_stall_time);
    m_evidence.handled = earlier.selected;
    auto const count = m_options.count ? std::optional(rest_of(*m_options.count, earlier.selected)) : std::nullopt;
    if (count == std::uint64_t{0}) {
        return;
    }
    if (!last_chunk && !first_offset(StreamPlace::first, k_quiet_time)) { // silence is not "empty"
        m_report.unreadable = ready_now();
        return;
    }
    auto const end = first_offset(StreamPlace::next, k_quiet_time);
    m_report.in_use = end.has_value();
    auto options = consume_options();
    options.offset = StreamPlace::first;
    options.idle_timeout = end ? k_stall_time : k_quiet_time;
    std::uint64_t read_earlier = 0;
    if (earlier.next_offset > 0) {
        options.offset = earlier.next_offset;
        auto const first = first_offset(StreamPlace::first, k_stall_time);
        read_earlier = rest_of(earlier.next_offset, first.value_or(0));
        if (first > earlier.next_offset) {
            m_session.console.warn(fmt::format("stream \"{}\" has discarded the offsets {} to {} since the first run",
                                               m_options.queue, earlier.next_offset, *first - 1));
        }
    }
    consume(options, {.mode = ScanHandlerOptions::Mode::stream, .count = count, .end_offset = end}, visitor);
    auto const& tally = m_report.tally;
    bool const reached_end =
        end ? tally.reached_end_offset : tally.next_offset.value_or(earlier.next_offset) > last_chunk;
    if (!reached_end) { // at least one is missing
        m_evidence.before = earlier.selected + tally.read +
                            std::max<std::uint64_t>(rest_of(m_facts.ready, read_earlier + tally.read), 1);
    }
    if (reached_end && tally.selected != count) { // retention may have shortened it meanwhile
        auto const read = read_earlier + tally.read;
        auto const next_offset = tally.next_offset.value_or(earlier.next_offset);
        auto const length = std::min(m_facts.ready, ready_now());
        if (length > read || next_offset > read) {
            auto const segments = segments_of(m_session, m_facts, read); // the newest may not be counted yet
            m_report.bookkeeping = segments > 1 ? segments : 0;
        }
        m_report.unreadable = rest_of(length, read + m_report.bookkeeping);
        // Without a last chunk that could be read, there may be messages after the last one that was.
        auto const messages =
            m_report.unreadable > 0 && last_chunk && read_earlier == 0
                ? count_stream(m_session,
                               {.stream = m_options.queue, .end = end.value_or(next_offset), .completes_chunk = !end})
                : std::nullopt;
        if (messages >= read) {
            m_report.unreadable = messages.value() - read;
            m_report.bookkeeping = rest_of(length, messages.value());
            m_report.has_stored_offsets = m_report.bookkeeping > 0;
        }
    }
}

} // namespace rmqha::transfer
