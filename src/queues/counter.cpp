#include "queues/counter.hpp"

#include "amqp/failure.hpp"
#include "management/request.hpp"
#include "output/console.hpp"
#include "session/connection.hpp"
#include "topology/collect.hpp"

#include <algorithm>

namespace rmqha::queues {
namespace {

constexpr base::milliseconds k_count_time{3'000}; ///< for one question to the broker
constexpr base::milliseconds k_tick_pause{250};

} // namespace

QueueCounter::QueueCounter(session::Session& session) : m_session(session), m_api(session, k_count_time) {}

QueueCounter::~QueueCounter()
{
    try {
        if (m_attempt && !m_amqp_failed) {
            m_attempt->channel->close(m_session.clock.now() + k_count_time);
        }
    } catch (...) { // the counts stand
    }
}

/// Both counts. Only those of a classic queue are of this moment.
bool QueueCounter::read_depth(management::Queue& queue)
{
    if (m_api_failed || !management::has_address(queue.name)) {
        return false;
    }
    try {
        m_api.allow(m_session, k_count_time);
        auto const depth = topology::get_depth(m_api, queue.vhost, queue.name);
        if (!depth || !depth->ready || !depth->unacknowledged) {
            return false;
        }
        queue.messages_ready = depth->ready;
        queue.messages_unacknowledged = depth->unacknowledged;
        return true;
    } catch (base::Error const& error) { // the question is asked all the same
        m_session.console.detail(error.what());
        m_api_failed = true;
        return false;
    }
}

std::optional<amqp::QueueState> QueueCounter::declare_passively(std::string const& name)
{
    auto const deadline = m_session.clock.now() + k_count_time;
    try {
        if (m_amqp_failed) {
            return std::nullopt;
        }
        if (!m_attempt) {
            m_attempt = make_quiet_connector(m_session, "queue counts", m_session.stop, {}).connect(deadline);
        }
        try {
            return m_attempt->channel->declare_queue({.name = name, .passive = true}, deadline);
        } catch (amqp::Failure const& failure) {
            if (failure.kind() != amqp::FailureKind::channel_closed) {
                throw;
            }
            m_attempt->channel->reopen(deadline); // it is another connection's own, or just gone
        }
    } catch (base::Error const& error) {
        m_session.console.detail(error.what());
        m_amqp_failed = true;
    }
    return std::nullopt;
}

QueueCounter::Current QueueCounter::count(health::Queue& queue, base::TimePoint tick_deadline)
{
    if (queue.type == "stream") {
        return Current::none;
    }
    auto const number = [](base::Told<std::uint64_t> const& told) { return told ? *told : 0; };
    auto const sum = [&] { return number(queue.messages_ready) + number(queue.messages_unacknowledged); };
    auto const listed = number(queue.messages);
    // Dead letters that a quorum queue holds back are neither ready nor unacknowledged.
    auto const* const dead_letters = queue.dead_letters ? management::value_of(*queue.dead_letters) : nullptr;
    auto const held_back = dead_letters != nullptr ? dead_letters->messages : 0;
    bool const classic = queue.type == "classic";
    auto state = declare_passively(queue.name);
    bool has_depth = read_depth(queue);
    auto const is_behind = [&] {
        return !classic && state && has_depth &&
               (queue.messages_ready != state->messages ||
                (state->consumers == 0 && queue.messages_unacknowledged > 0U));
    };
    while (is_behind() && m_session.clock.now() < tick_deadline) {
        m_session.clock.sleep_until(m_session.clock.now() + k_tick_pause, m_session.stop);
        state = declare_passively(queue.name);
        has_depth = read_depth(queue);
    }
    if (state) {
        queue.consumers = state->consumers;
    }
    if (has_depth && (classic || (state && !is_behind() && state->consumers == 0))) {
        queue.messages = sum() + held_back;
        return Current::all;
    }
    if (!state) {
        return Current::none;
    }
    // Messages may have been delivered or given back since the other counts were taken: the larger total counts.
    auto const counted = topology::count_messages({.ready = number(queue.messages_ready),
                                                   .unacknowledged = queue.messages_unacknowledged,
                                                   .total = sum() + held_back},
                                                  state);
    queue.messages_ready = state->messages;
    queue.messages = std::max(has_depth ? 0 : listed, number(counted.total));
    return Current::ready;
}

} // namespace rmqha::queues
