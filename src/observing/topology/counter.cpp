#include "topology/counter.hpp"

#include "base/poll.hpp"
#include "output/console.hpp"
#include "release/features.hpp"
#include "topology/collect.hpp"

#include <algorithm>

namespace rmqha::topology {
namespace {

constexpr auto k_count_interval = std::chrono::milliseconds(250);

/// Receives the answer to basic.get.
struct GetListener final : amqp::Listener {
    std::optional<bool> delivered;

    void on_delivery(amqp::Delivery&& /*delivery*/) override { delivered = true; }
    void on_empty() override { delivered = false; }
};

bool is_worth_waiting(QueueCount const& count, CountOptions const& options)
{
    using Wait = CountOptions::Wait;
    return !(count.*options.needed).exact && count.problem.empty() && count.withheld &&
           (options.wait == Wait::for_exact || (options.wait == Wait::if_behind && count.is_behind));
}

} // namespace

Counter::Counter(session::Session& session, base::milliseconds timeout)
    : m_session(session),
      m_timeout(timeout),
      m_api(session, timeout),
      m_amqp(session, {.command = "queue counts", .timeout = timeout, .attempts = 2, .quiet = true, .fails_fast = true})
{
}

int Counter::ticks_since(base::TimePoint since) const
{
    return static_cast<int>((m_session.clock.now() - since) / k_tick_time);
}

std::string Counter::ask_api(std::function<void(session::Management&)> const& request)
{
    try {
        if (m_silence.empty()) {
            m_api.limit(m_session, m_timeout);
            request(m_api);
        }
        return m_silence;
    } catch (base::Error const& error) {
        m_session.console.detail(error.what());
        m_silence = error.code() == base::ExitCode::timeout ? error.what() : "";
        return error.what();
    }
}

/// Nothing if the broker refuses basic.get, as it does with a single active consumer. Throws Error without an answer.
std::optional<bool> Counter::delivers(std::string const& queue)
{
    GetListener listener;
    auto const refusal = m_amqp.attempt([&](amqp::Channel& channel, base::TimePoint deadline) {
        channel.listen(&listener);
        channel.get(queue);
        while (!listener.delivered && m_session.clock.now() < deadline) {
            channel.pump({.deadline = deadline});
        }
        channel.listen(nullptr);
    });
    if (listener.delivered == false) {
        return false;
    }
    m_amqp.disconnect(); // the message goes back
    if (!listener.delivered && (!refusal || refusal->retry() != amqp::Retry::never)) {
        throw base::Error(base::ExitCode::timeout, "the queue does not answer");
    }
    return listener.delivered;
}

/// Adds what AMQP knows.
QueueCount Counter::complete(std::string const& queue, CountEvidence evidence, CountOptions const& options)
{
    evidence.probe = options.probes ? CountEvidence::Probe::missing : CountEvidence::Probe::not_wanted;
    try {
        if (auto const state = options.declares ? m_amqp.find_queue(queue) : std::nullopt) {
            evidence.declared = {state->messages, state->consumers};
        }
    } catch (base::Error const& error) { // the next tick has to do
        m_session.console.detail(error.what());
    }
    evidence.may_withhold = options.sees_withheld && release::has(m_amqp.version(), release::Feature::delayed_retries);
    auto const& declared = evidence.declared;
    if (auto& depth = evidence.depth;
        depth.type == "stream" && declared && !depth.total) { // the API has no totals of streams
        depth.total = depth.ready = declared->ready;
        depth.unacknowledged = 0U;
    }
    if (options.probes && evidence.depth.type == "quorum" && declared && declared->ready + declared->consumers == 0) {
        try {
            auto const delivered = delivers(queue);
            if (delivered == true) {
                return {.ready = {1U}, .purged = {1U}, .total = {1U}, .problem = "it is slow to report its length"};
            }
            evidence.probe = delivered ? CountEvidence::Probe::empty : evidence.probe;
        } catch (base::Error const& error) {
            return {.problem = error.what()};
        }
    }
    return count_of(evidence);
}

QueueCount Counter::count(std::string const& vhost, std::string const& queue, CountOptions const& options)
{
    auto const since = options.since.value_or(m_session.clock.now());
    m_amqp.use_vhost(vhost);
    QueueCount count;
    base::poll_until({m_session.clock, m_session.stop, since + 2 * k_tick_time, k_count_interval}, [&] {
        auto const ticks = ticks_since(since);
        std::optional<Depth> depth;
        auto const problem = ask_api([&](auto& api) {
            depth = get_depth(api, vhost, queue, options.lists ? Zero::confirmed : Zero::not_known);
        });
        if (!depth && problem.empty()) {
            Count const none{0U, true};
            count = {none, none, none, 0U, 0U, 0U, false, true};
            return true;
        }
        count = complete(queue, {.depth = depth.value_or(Depth{}), .ticks = ticks}, options);
        count.problem = problem.empty() ? count.problem : problem;
        return !is_worth_waiting(count, options);
    });
    return count;
}

QueueCount Counter::count_listed(std::string const& vhost, std::string const& queue, Depth const& depth,
                                 CountOptions const& options)
{
    m_amqp.use_vhost(vhost);
    return complete(queue, {.depth = depth}, options);
}

std::optional<Counter::Counts> Counter::count_all(std::string const& vhost, CountOptions const& options,
                                                  Filter const& wanted)
{
    auto const since = options.since.value_or(m_session.clock.now());
    m_amqp.use_vhost(vhost);
    std::optional<Counts> counts;
    auto const count_again = [&] {
        auto const ticks = ticks_since(since);
        auto const last_declare = m_session.clock.now() + k_tick_time; // by then the next list would do
        std::map<std::string, Depth> depths;
        counts.reset();
        if (!ask_api([&](auto& api) { depths = get_depths(api, vhost); }).empty()) {
            return true;
        }
        counts.emplace();
        for (auto const& [name, depth] : depths) {
            if (wanted && !wanted(name)) {
                continue;
            }
            CountEvidence const evidence{.depth = depth, .ticks = ticks};
            bool const declares =
                depth.type == "stream" || (depth.type == "quorum" && m_session.clock.now() < last_declare);
            (*counts)[name] = declares ? complete(name, evidence, options) : count_of(evidence);
        }
        return std::ranges::none_of(*counts, [&](auto const& one) { return is_worth_waiting(one.second, options); });
    };
    base::poll_until({m_session.clock, m_session.stop, since + 2 * k_tick_time, k_tick_time}, count_again);
    return counts;
}

Count total_of(Counter::Counts const& counts)
{
    Count sum{0U, true};
    for (auto const& [name, count] : counts) {
        sum = sum + count.total;
    }
    return sum;
}

} // namespace rmqha::topology
