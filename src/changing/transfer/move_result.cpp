#include "output/console.hpp"
#include "session/other_session.hpp"
#include "topology/dead_letters.hpp"
#include "topology/waiting.hpp"
#include "transfer/move_run.hpp"
#include "transfer/verify.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::transfer {

namespace {

/// For a source that its consumers may be leaving.
void warn_of_delayed(session::Session& session, std::string const& queue)
{
    auto const model = vhost_model(session);
    if (model == nullptr) {
        return;
    }
    topology::Counter counter(session);
    auto const waiting = still_to_arrive(counter, *model, {queue});
    if (!waiting.empty()) {
        session.console.warn_incomplete(fmt::format(
            R"({} will still arrive in queue "{}" on expiry, and are not moved)", waiting_text(waiting), queue));
    }
}

} // namespace

void Move::Run::check_result(bool kept_by_other)
{
    if (m_report.to && (m_report.to->vhost != m_source.vhost || !m_report.to->context.empty()) && m_source.behavior &&
        !m_order.copy && !m_order.compared && !m_here.stop.requested()) {
        warn_of_delayed(m_here, m_order.from);
    }
    if (kept_by_other && m_source.ready > 0 && (is_selective() || m_order.retry)) {
        m_report.tally.ending = Ending::other_consumer;
    } else if (is_selective()) {
        count_unread();
    } else {
        count_remaining();
    }
    count_withheld();
    warn_if_crowded();
    if (m_order.verify && m_report.tally.failed == 0 && m_report.tally.ending != Ending::target_drops) {
        verify();
    }
}

/// The tick that showed them may have been from before they became ready.
void Move::Run::count_withheld()
{
    if (m_report.tally.done == m_order.count || accepts("unreadable-messages")) {
        m_report.withheld = 0;
    }
    if (m_report.withheld > 0 && m_report.remaining == 0) {
        m_here.clock.sleep_until(m_here.clock.now() + topology::k_tick_time, m_here.stop);
        if (auto const now = last_count(m_here, m_source).withheld) {
            m_report.withheld = *now;
        }
    }
}

/// The room of a target is measured before each pass, and its own publishers can use it up meanwhile.
void Move::Run::warn_if_crowded()
{
    auto const done = m_report.tally.done;
    if (!m_room.max_length || done == 0 ||
        m_target.value().behavior.value().overflow != topology::Overflow::drop_head ||
        m_target_had + done >= *m_room.max_length) {
        return;
    }
    if (m_target_amqp.queue_state(m_order.to).messages >= *m_room.max_length) {
        m_here.console.warn_incomplete(
            fmt::format("other publishers have filled queue \"{}\" to its max-length, so it may have "
                        "dropped its oldest messages, moved ones included",
                        m_order.to));
    }
}

void Move::Run::count_remaining()
{
    auto& tally = m_report.tally;
    if (!m_target || m_source.is_stream() || tally.done == m_order.count) {
        return;
    }
    amqp::QueueState state;
    try {
        state = m_source_amqp.queue_state(m_order.from);
    } catch (base::Error const& error) {
        if (error.code() != base::ExitCode::no) {
            throw;
        }
    }
    auto const undone = rest_of(messages(), tally.done + (m_order.copy ? 0 : m_report.dropped.messages));
    bool const stopped = tally.ending != Ending::complete || tally.failed > 0;
    if (m_order.copy) {
        m_report.remaining = stopped ? undone : std::min(undone, rest_of(state.messages, tally.done));
    } else { // what has just gone back may not be counted yet
        auto const there = std::max<std::uint64_t>(state.messages, stopped && state.consumers == 0 ? undone : 0);
        m_report.remaining = m_order.count ? std::min(there, undone) : there;
    }
    bool const may_be_single = !m_source.behavior || m_source.behavior->single_active_consumer;
    if (!stopped && m_report.remaining > 0 && tally.done == 0 && state.consumers > 0 && may_be_single) {
        tally.ending = Ending::other_consumer;
    }
    if (!m_order.copy && !stopped && state.messages == 0) {
        m_browsing.clear_mark();
    }
}

/// With a selection: the messages that were there at the start, and still are, and were never looked at.
void Move::Run::count_unread()
{
    auto const& tally = m_report.tally;
    auto const read = tally.done + tally.skipped;
    if (m_source.is_stream() || tally.done == m_order.count || tally.failed > 0 || tally.ending != Ending::complete ||
        read >= m_source.ready) {
        return;
    }
    auto const state = m_source_amqp.queue_state(m_order.from);
    m_report.remaining = std::min(m_source.ready - read, rest_of(state.messages, m_order.copy ? read : tally.skipped));
}

void Move::Run::verify()
{
    if (m_published.empty()) { // reading is not free: it may count as a delivery
        m_report.lost = m_report.remaining == 0 ? std::optional<std::uint64_t>(0) : std::nullopt;
        return;
    }
    session::OtherSession there(m_there, {}, m_here.stop);
    m_report.lost = verify_queue(there,
                                 {.reading = reading_options(m_order.to),
                                  .spares_deliveries = !accepts(Browsing::k_key) || m_order.compared,
                                  .had_messages = m_target_had > 0,
                                  .accepted = m_order.accepted},
                                 std::move(m_published));
}

} // namespace rmqha::transfer
