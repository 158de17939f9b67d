#include "transfer/move_run.hpp"

#include "base/poll.hpp"
#include "output/console.hpp"
#include "session/connection.hpp"
#include "session/lock.hpp"
#include "session/other_session.hpp"
#include "transfer/expiry_guard.hpp"
#include "transfer/unacknowledged.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::transfer {

namespace {

using Count = std::optional<std::uint64_t>;

Count least_of(Count a, Count b)
{
    return a && b ? std::min(a, b) : a ? a : b;
}

/// Throws Error(no) if the queue is gone. Any other failure is dropped, so that it does not hide the original error.
void throw_if_deleted(session::Amqp& amqp, std::string const& queue)
{
    try {
        amqp.queue_state(queue);
    } catch (base::Error const& error) {
        if (error.code() == base::ExitCode::no) {
            throw;
        }
    }
}

} // namespace

void Move::Run::run(MoveProgress const& progress)
{
    topology::refuse(obstacles());
    std::optional<session::Lock> lock;
    if (m_order.stands_alone) {
        session::LockOptions locking{.name = lock_name(source_name(), m_order.to),
                                     .command = fmt::format("queue {}", m_order.verb()),
                                     .subject = topology::title_of(m_source.object())};
        // A copy that waited for another would copy all messages again.
        locking.patience = m_order.copy ? base::milliseconds(0) : locking.patience;
        lock.emplace(m_there, locking);
    }
    bool const kept_by_other =
        m_source.behavior && m_source.behavior->single_active_consumer && m_source.consumers > 0 && !is_endless();
    try {
        if (!kept_by_other && (!empty() || is_endless())) {
            pump_all(progress);
        }
    } catch (base::Error const& error) {
        clean_up();
        // The broker's refusals arrive here with these codes, also that of a queue or relay that no longer exists.
        if (error.code() == base::ExitCode::data || error.code() == base::ExitCode::partial) {
            throw_if_deleted(m_source_amqp, m_order.from);
            if (m_target) {
                throw_if_deleted(m_target_amqp, m_order.to);
            }
        }
        throw;
    } catch (...) {
        clean_up();
        throw;
    }
    clean_up();
    check_result(kept_by_other);
}

/// Nothing: until the source is idle. A quorum queue that has no leader says that it is empty.
Count Move::Run::wanted() const
{
    if (m_order.follow || m_source.is_stream() || (m_order.until_idle && (m_target || m_order.count))) {
        return m_order.count;
    }
    if (m_source.ready > 0 || !m_target) {
        return messages(); // dead letters that are dead-lettered again do not go round for ever
    }
    return m_order.copy ? m_order.count : m_order.count.value_or(m_order.window);
}

/// In several passes if the target's consumers make room for more, or duplicates have used up the count.
void Move::Run::pump_all(MoveProgress const& progress)
{
    constexpr int k_most_catch_ups = 3;
    auto& tally = m_report.tally;
    bool const holds_all = m_order.copy || is_selective();
    m_safety_copy.emplace(
        m_here, m_source,
        SafetyCopy::Options{.in_flight = holds_all ? Count() : Count(m_order.window), .accepted = m_order.accepted});
    decltype(ForwardOptions::origin_exists) exists;
    if (m_order.retry) {
        exists = std::bind_front(&Run::origin_exists, this);
    }
    ExpiryGuard expiry(m_there);
    if (m_target) {
        expiry.keep(m_order.to, m_target->behavior);
    }
    Forwarder forwarder(m_there, m_router,
                        {.source = m_order.from,
                         .queue = m_order.to,
                         .keys = m_order.keys,
                         .origin_header = m_order.origin_header,
                         .model = [this] { return model(); },
                         .queues = m_target ? std::optional(comparison()) : std::nullopt,
                         .is_planned = m_order.compared,
                         .accepted = m_order.accepted,
                         .gauges = origin_gauges(),
                         .origin_exists = exists,
                         .expiry = &expiry,
                         .edit_properties = m_order.edit_properties,
                         .intact_from = m_order.keeps_intact ? &m_source : nullptr});
    auto const sum_up = [&] {
        m_report.alterations = forwarder.alterations();
        m_report.hazard_key = forwarder.hazard_key();
        m_report.hazard_text = forwarder.hazard_text();
    };
    bool outage = false;
    int catch_ups = 0;
    for (auto left = wanted(); left != std::uint64_t{0};) {
        auto quota = room();
        if (quota.messages == std::uint64_t{0}) {
            tally.ending = Ending::target_full;
            break;
        }
        bool const short_of_room = quota.messages && (!left || *quota.messages < *left);
        bool const one_pass = is_selective(); // another would read all that was not selected again
        if (quota.messages && !m_order.copy &&
            !one_pass) { // others may publish there too: measure again before it is used up
            quota.messages = std::min(*quota.messages, std::max<std::uint64_t>(*quota.messages / 2, m_order.window));
        }
        quota.messages = one_pass ? quota.messages : least_of(quota.messages, left);
        auto const before = tally.done;
        try {
            outage = pump_once(pump_options(forwarder, quota), progress) || outage;
        } catch (...) {
            sum_up();
            throw;
        }
        auto const done = tally.done - before;
        left = left ? Count(rest_of(*left, done)) : left;
        if (one_pass || tally.failed > 0 || tally.ending != Ending::complete || !quota.messages ||
            done < *quota.messages) {
            break;
        }
        if (m_order.copy) { // another pass would begin with the first message again
            tally.ending = short_of_room ? Ending::target_full : Ending::complete;
            break;
        }
        if (left == std::uint64_t{0} && (outage || m_source.ready == 0) && m_target && !m_order.count &&
            catch_ups++ < k_most_catch_ups) {
            left = m_source_amqp.queue_state(m_order.from).messages;
        }
    }
    sum_up();
    if (tally.nacked > 0 && !m_target) {
        try {
            m_report.full_origins = forwarder.refusing_origins();
        } catch (base::Error const& error) { // the failures are reported all the same
            m_here.console.detail(error.what());
        }
    }
    if (outage) { // a queue that fails can forget acknowledgements, however long ago they were sent
        tally.repeated = std::max(tally.repeated, std::min(rest_of(tally.done, m_source.ready), tally.redelivered));
    }
    if (tally.failed > 0 && tally.nacked == tally.failed && m_target && m_target->behavior &&
        m_target->behavior->has_length_limit() && m_target->behavior->overflow != topology::Overflow::drop_head) {
        tally.ending = Ending::target_full;
        tally.failed = tally.nacked = 0;
        tally.first_failure.clear();
    }
}

OriginRoom::Gauges Move::Run::origin_gauges()
{
    auto const messages = [this](std::string const& queue) -> std::uint64_t {
        return m_target_amqp.queue_state(queue).messages;
    };
    return {.messages = messages,
            .bytes =
                [this, messages](std::string const& queue) {
                    return ready_bytes(m_there,
                                       {.queue = {.name = queue}, .vhost = m_source.vhost, .ready = messages(queue)});
                },
            .consumers = [this](std::string const& queue) { return m_target_amqp.queue_state(queue).consumers; }};
}

bool Move::Run::origin_exists(std::string const& queue)
{
    auto const [place, is_new] = m_origins.try_emplace(queue);
    if (is_new) {
        auto const refusal = m_target_amqp.attempt([&](amqp::Channel& channel, base::TimePoint deadline) {
            channel.declare_queue({.name = queue, .passive = true}, deadline);
        });
        place->second = !refusal || refusal->cause() != amqp::Cause::no_queue;
    }
    return place->second;
}

/// Between queues that take turns, the first pass moves the backlog into an empty one. The later passes are short,
/// and must not wait for statistics.
std::optional<std::uint64_t> Move::Run::target_bytes()
{
    auto const& target = m_target.value();
    return m_order.same_queue ? last_ready_bytes(m_there, target) : ready_bytes(m_there, target);
}

Move::Run::Quota Move::Run::room()
{
    Quota quota;
    if (!m_target || (!m_room.max_length && !m_room.max_bytes)) {
        return quota;
    }
    m_target->ready = m_target_amqp.queue_state(m_order.to).messages;
    if (m_room.max_length) {
        quota.messages = rest_of(*m_room.max_length, m_target->ready);
    }
    if (m_room.max_bytes && m_report.tally.done > 0) {
        m_target_bytes = target_bytes().value_or(*m_room.max_bytes);
    }
    if (m_room.max_bytes && m_target_bytes) {
        quota.bytes = rest_of(*m_room.max_bytes, *m_target_bytes);
    }
    if (quota.bytes == std::uint64_t{0}) {
        quota.messages = 0;
    }
    return quota;
}

messaging::ConsumeOptions Move::Run::reading_options(std::string const& queue)
{
    messaging::ConsumeOptions options;
    options.queue = queue;
    options.idle_timeout = m_order.idle_timeout;
    options.connection_attempts = m_here.settings().connection_attempts;
    options.retry_delay = m_here.settings().retry_delay;
    options.deadline = m_deadline;
    if (m_source.behavior && m_source.queue.type == "classic") {
        watch_acknowledgements(m_here, options);
    }
    return options;
}

PumpOptions Move::Run::pump_options(Forwarder& forwarder, Quota const& quota)
{
    auto const& settings = m_here.settings();
    // Which message no longer fits shows only when it is delivered: let that one be all that has to go back.
    std::uint16_t const window = quota.bytes && m_browsing.has_low_limit() ? 1 : m_order.window;
    auto const forward = [this, &forwarder](amqp::Delivery& delivery, messaging::Message& into) {
        if (m_order.observe) {
            m_order.observe(delivery);
        }
        return forwarder.forward(delivery, into);
    };
    PumpOptions options{.source = reading_options(m_order.from),
                        .target = {.window = window,
                                   .one_target = m_target.has_value(),
                                   .rate = m_order.rate,
                                   .blocked_timeout = settings.blocked_timeout,
                                   .nack_timeout = m_room.nack_timeout,
                                   .connection_attempts = settings.connection_attempts,
                                   .retry_delay = settings.retry_delay,
                                   .deadline = m_deadline,
                                   .run = {}},
                        .passage = {.forward = forward,
                                    .copy = m_order.copy && !m_source.is_stream(),
                                    .remember = m_order.verify,
                                    .window = window,
                                    .most_failed = m_target ? 1 : std::max<std::size_t>(window / 2, 1),
                                    .count = quota.messages,
                                    .room_bytes = quota.bytes,
                                    .room_counts_properties = m_target && m_target->queue.type == "quorum"}};
    m_browsing.configure(options.source);
    m_safety_copy.value().guard(options.source);
    options.source.count = quota.messages;
    options.source.prefetch = options.passage.copy ? 0 : window; // what is kept takes places for good
    options.source.rereads_kept = options.passage.copy;
    if (m_order.follow) {
        options.source.idle_timeout.reset();
    }
    if (m_source.is_stream()) {
        options.source.offset = messaging::StreamPlace::first;
    }
    if (m_order.copy && !accepts(Browsing::k_key)) {
        options.passage.worn_at = m_browsing.worn_at();
    }
    options.passage.dropped_at = m_browsing.dropped_at();
    if (is_selective()) {
        add_filter(options);
    }
    if (m_target && m_router.may_relay(m_order.to)) {
        options.target.prepare = m_router.take_declaration(m_order.to);
    }
    if (m_target && !m_target->behavior && !m_order.compared && !accepts(k_unknown_target)) {
        m_target_consumed = m_target_consumed || m_target->consumers > 0;
        options.passage.target_holds = [this, before = m_target->ready + m_report.tally.done](std::uint64_t confirmed) {
            return target_holds(before + confirmed);
        };
    }
    return options;
}

/// The consumer then counts what is read, and the passage what is selected.
void Move::Run::add_filter(PumpOptions& options)
{
    auto const selects = [this, now = m_here.clock.wall()](amqp::Delivery const& delivery) {
        auto const match = m_order.selection.match(MessageView(delivery, now, m_order.origin_header));
        m_report.without_age += match == Match::unknown_age ? 1U : 0U;
        m_evidence.undecided += match == Match::undecided ? 1U : 0U;
        return match == Match::yes;
    };
    bool const stream = m_source.is_stream();
    options.passage.filter = {.selects = selects,
                              .count = m_order.count,
                              .room = std::exchange(options.passage.count, std::nullopt),
                              .acknowledges_others = stream};
    bool const until_idle = stream || (m_order.until_idle && m_target);
    options.source.count = until_idle ? std::nullopt : Count(m_source.ready > 0 ? m_source.ready : m_order.window);
    options.source.prefetch = stream ? m_order.window : 0;
    options.source.rereads_kept = true;
    options.source.spreads_kept = !m_order.copy && m_source.queue.type == "classic";
}

bool Move::Run::pump_once(PumpOptions const& options, MoveProgress const& progress)
{
    m_source_amqp.disconnect();
    m_target_amqp.disconnect();
    base::Stop stop; // the pump uses it up
    session::OtherSession there(m_there, {}, stop);
    auto connector = make_connector(there, fmt::format("queue {}", m_order.verb()));
    auto& console = m_here.console;
    auto const total = m_source.is_stream() || is_selective() ? std::nullopt : options.source.count;
    Pump pump({m_source_amqp.connector(), m_here.stop, m_here.clock}, {connector, stop, m_here.clock}, options,
              {.progress =
                   [&](messaging::Ledger const& ledger, std::size_t in_flight, std::string const& node) {
                       if (progress) {
                           progress(ledger, in_flight, node, total);
                       }
                   },
               .note = [&](std::string const& text) { console.note(text); }});
    try {
        pump.run();
    } catch (...) {
        add_up(pump);
        throw;
    }
    add_up(pump);
    return pump.had_outage();
}

void Move::Run::add_up(Pump const& pump)
{
    m_here.console.clear_progress();
    auto const before = std::exchange(m_report.tally, pump.tally());
    auto& tally = m_report.tally;
    bool const gave_back = m_order.copy || is_selective() || tally.failed > 0 || tally.ending != Ending::complete;
    if (gave_back) {
        m_browsing.record(tally.most_returns);
    }
    tally.done += before.done;
    tally.repeated += before.repeated;
    tally.redelivered += before.redelivered;
    m_report.reconnects += pump.reconnects();
    m_report.missing = pump.missing();
    m_report.elapsed += pump.elapsed();
    m_published.insert(m_published.end(), pump.published().begin(), pump.published().end());
}

/// A quorum queue that is busy may say that it is empty, and a stream counts late.
bool Move::Run::target_holds(std::uint64_t expected)
{
    constexpr auto k_timeout = std::chrono::seconds(3);
    constexpr auto k_pause = std::chrono::milliseconds(100);
    return m_target_consumed || base::poll_until({m_here.clock, m_never, m_here.clock.now() + k_timeout, k_pause}, [&] {
               auto const state = m_target_amqp.queue_state(m_order.to);
               m_target_consumed = state.consumers > 0;
               return m_target_consumed || state.messages >= expected;
           });
}

void Move::Run::clean_up()
{
    if (m_safety_copy) {
        m_report.dropped = m_safety_copy->finish();
    }
    settle();
    try {
        if (m_target && !m_router.keeps_relays()) {
            m_router.may_relay(m_order.to);
        }
        m_router.remove_relays();
        m_target_amqp.disconnect();
    } catch (base::Error const& error) {
        m_here.console.warn(
            fmt::format("a temporary exchange rmqha.move.* may remain until the next run: {}", error.what()));
    }
}

} // namespace rmqha::transfer
