#include "output/console.hpp"
#include "session/other_session.hpp"
#include "topology/dead_letters.hpp"
#include "topology/waiting.hpp"
#include "transfer/move_run.hpp"
#include "transfer/scan.hpp"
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
    if (kept_by_other && m_source.ready > 0) {
        m_report.tally.ending = Ending::other_consumer;
    }
    m_source.is_stream() ? count_stream() : count_source();
    count_withheld();
    settle();
    warn_if_crowded();
    if (m_order.verify && m_report.tally.failed == 0 && m_report.tally.ending != Ending::target_drops) {
        verify();
        m_report.account.lost += m_report.lost.value_or(0);
    }
}

/// From what is known so far. Until the source has been asked, it is taken to have all that was not removed.
void Move::Run::settle()
{
    auto const& tally = m_report.tally;
    auto evidence = m_evidence;
    evidence.handled = tally.done;
    evidence.repeated = tally.repeated;
    evidence.skipped = tally.skipped;
    evidence.dropped = m_report.dropped.messages;
    auto const gone = (evidence.removes ? tally.done : 0) + evidence.dropped;
    evidence.after = evidence.after.value_or(rest_of(evidence.before, gone));
    if (is_endless() && has_stopped() && m_target) { // it was to take new messages too
        evidence.before = std::max(evidence.before, *evidence.after + gone);
    }
    auto& account = m_report.account = account_of(evidence);
    account.remaining = std::max(account.remaining, rest_of(tally.failed, evidence.dropped));
    account.unknown = std::max(account.unknown, m_report.missing);
}

/// They may have become ready since the tick that showed them, and been moved or not.
void Move::Run::count_withheld()
{
    settle();
    if (m_report.account.unreadable > 0 && m_report.account.remaining == 0 && !m_source.is_stream() &&
        m_evidence.removes) {
        if (auto const now = withheld_after(m_here, m_source, m_here.clock.now())) {
            m_evidence.unreadable = *now;
        }
        count_source();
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

void Move::Run::count_source()
{
    auto& tally = m_report.tally;
    if (tally.done == m_order.count && tally.repeated == 0) {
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
    bool const stopped = has_stopped();
    auto const expected = rest_of(m_source.ready, (m_order.copy ? 0 : tally.done) + m_report.dropped.messages);
    // What has just gone back may not be counted yet.
    m_evidence.after = std::max<std::uint64_t>(state.messages, stopped && state.consumers == 0 ? expected : 0);
    bool const may_be_single = !m_source.behavior || m_source.behavior->single_active_consumer;
    if (!stopped && state.messages > 0 && tally.done + tally.skipped == 0 && state.consumers > 0 && may_be_single) {
        tally.ending = Ending::other_consumer;
    }
    if (!m_order.copy && !stopped && state.messages == 0) {
        m_browsing.clear_mark();
    }
}

/// Its length includes entries that are no messages, and a pause looks like its end. A scan tells these apart.
void Move::Run::count_stream()
{
    auto const& tally = m_report.tally;
    if (has_stopped() || tally.done == m_order.count || tally.done + tally.skipped >= m_source.ready) {
        return;
    }
    Scan scan(m_here, {.queue = m_order.from, .command = "queue copy"});
    scan.run({.take = [](MessageView const& /*message*/) {}});
    auto const& report = scan.report();
    m_evidence.before = std::min(m_source.ready, report.tally.read + report.account.unknown);
    m_evidence.unreadable = report.unreadable;
}

void Move::Run::verify()
{
    if (m_published.empty()) { // reading is not free: it may count as a delivery
        m_report.lost = m_report.account.remaining == 0 ? std::optional<std::uint64_t>(0) : std::nullopt;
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
