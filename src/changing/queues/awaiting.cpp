#include "queues/awaiting.hpp"

#include "base/advice.hpp"
#include "base/spelling.hpp"
#include "base/units.hpp"
#include "management/fields.hpp"
#include "output/console.hpp"
#include "output/wait_reporter.hpp"
#include "queues/counts.hpp"
#include "topology/collect.hpp"
#include "topology/counter.hpp"
#include "topology/dead_letters.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::queues {
namespace {

constexpr base::milliseconds k_await_interval{500};
constexpr base::milliseconds k_await_request_time = std::chrono::seconds(10);

/// Calls `observe` until nothing stands in the way. A request that the deadline cuts short says nothing new.
template <typename Observe>
Awaited await(session::Session& session, base::TimePoint deadline, Observe const& observe)
{
    output::WaitReporter waits(session.console, session.clock);
    Awaited last;
    do {
        Awaited now;
        try {
            now = observe();
        } catch (base::Error const& error) {
            if (error.code() != base::ExitCode::unavailable && error.code() != base::ExitCode::timeout) {
                throw;
            }
            now = {.queues = last.queues, .obstacle = error.what()};
        }
        if (now.obstacle.empty() || last.obstacle.empty() || session.clock.now() < deadline) {
            last = std::move(now);
        }
        if (!last.obstacle.empty()) {
            waits.waiting(last.obstacle);
            session.clock.sleep_until(std::min<base::TimePoint>(deadline, session.clock.now() + k_await_interval),
                                      session.stop);
        }
    } while (!last.obstacle.empty() && session.clock.now() < deadline);
    session.console.clear_progress();
    return last;
}

std::set<std::string> queues_to_drain(topology::Model const& model, Choice const& choice)
{
    auto const& vhost = model.topology().vhost;
    std::set<std::string> names(choice.names.begin(), choice.names.end());
    std::vector<std::string> known;
    policy::Pattern const pattern(choice.pattern);
    for (auto const& queue : model.topology().queues) {
        known.push_back(queue.name);
        if (queue.type == "stream" && names.contains(queue.name)) {
            base::fail(base::ExitCode::no, R"(stream "{}": it keeps its messages, and never becomes empty)",
                       queue.name);
        }
        if (queue.type != "stream" && choice.names.empty() && pattern.matches(queue.name)) {
            names.insert(queue.name);
        }
    }
    for (auto const& name : names) {
        if (model.queue(name) == nullptr) {
            throw base::Error(
                base::ExitCode::no, fmt::format(R"(queue "{}" in vhost "{}": no such queue)", name, vhost),
                base::advice("See `{}`, or choose the vhost with --vhost.", base::command("rmqha queue list")) +
                    base::did_you_mean(name, known));
        }
    }
    if (names.empty()) {
        throw base::Error(
            base::ExitCode::no, fmt::format(R"(no queue in vhost "{}" matches)", vhost),
            base::advice("See `{}`, or choose the vhost with --vhost.", base::command("rmqha queue list")));
    }
    return names;
}

/// Whether its messages will expire: by a TTL of the queue, or of each message in a retry loop.
bool is_known_to_delay(topology::Model const& model, std::string const& name)
{
    auto const* const queue = model.queue(name);
    return queue != nullptr &&
           (topology::is_delay_queue(model.behavior(*queue)) || topology::has_retry_loop(model, *queue));
}

std::string holdings_text(topology::QueueCount const& count)
{
    auto text = base::counted(count.total.lower_bound(), "message");
    if (count.unacknowledged > 0U) {
        text += fmt::format(", {} unacknowledged", base::format_count(*count.unacknowledged));
    }
    return count.withheld > 0U ? fmt::format("{}, {} delayed", text, base::format_count(*count.withheld)) : text;
}

class Drain {
public:
    Drain(session::Session& session, Choice const& choice, base::TimePoint deadline)
        : m_session(session),
          m_api(session, deadline),
          m_model(read_model()),
          m_names(queues_to_drain(*m_model, choice))
    {
        watch_sources();
    }

    Awaited observe()
    {
        auto seen = count();
        if (seen.obstacle.empty()) { // a worker may have declared its delay queue at the first retry
            m_model = read_model();
            seen.obstacle = watch_sources() ? k_counting_again : "";
        }
        return seen;
    }

private:
    static constexpr auto k_counting_again = "the queues are being counted again";

    std::unique_ptr<topology::Model const> read_model()
    {
        return std::make_unique<topology::Model const>(topology::get_topology(m_api, m_session.settings().vhost));
    }

    /// Returns whether there are new ones.
    bool watch_sources()
    {
        auto const known = m_watched.size() + m_exchanges.size();
        m_watched.merge(topology::DeadLetterSources(*m_model).before(m_names));
        m_watched.insert(m_names.begin(), m_names.end());
        m_exchanges.merge(topology::delayed_exchanges_before(*m_model, m_watched));
        if (m_watched.size() + m_exchanges.size() == known) {
            return false;
        }
        m_options = {.since = m_session.clock.now(),
                     .sees_withheld = true,
                     .declares =
                         std::ranges::all_of(m_watched, [this](auto const& name) { return may_declare(name); })};
        m_was_empty = false;
        return true;
    }

    Awaited count()
    {
        Awaited seen{.obstacle = delayed_messages()};
        bool moves = !seen.obstacle.empty();
        std::string doubt;
        for (auto const& [name, count] : count_watched()) {
            bool const is_named = m_names.contains(name);
            if (is_named) {
                seen.queues.push_back({name, count.is_gone ? topology::Count{} : count.total, count.consumers});
            }
            if (!is_named && (count.is_gone || count.consumers > 0U)) { // those are for its own consumers
                continue;
            }
            moves = moves || count.ready.lower_bound() > 0 || (m_watched.size() > 1 && count.total.lower_bound() > 0);
            if (count.total.lower_bound() > 0 && seen.obstacle.empty()) {
                seen.obstacle = obstacle_of(name, count);
            } else if (count.is_gone || !count.total.exact) {
                doubt = fmt::format(R"(queue "{}": {})", name,
                                    count.is_gone           ? "the broker no longer lists it"
                                    : count.problem.empty() ? "it has not reported its length yet"
                                                            : count.problem);
            }
        }
        // A message can pass from a queue that is counted later to one that was counted earlier.
        bool const is_confirmed =
            std::exchange(m_was_empty, seen.obstacle.empty()) || m_watched.size() + m_exchanges.size() == 1;
        if (moves) {
            m_options.since = m_session.clock.now();
        }
        if (seen.obstacle.empty()) {
            seen.obstacle = !doubt.empty() || is_confirmed ? doubt : k_counting_again;
        }
        return seen;
    }

    bool may_declare(std::string const& name) const
    {
        auto const* const queue = m_model->queue(name);
        return queue != nullptr && !m_model->behavior(*queue).expires;
    }

    /// A TTL of single messages cannot be seen without delivering them.
    std::string obstacle_of(std::string const& name, topology::QueueCount const& count) const
    {
        auto const text = fmt::format(R"(queue "{}" has {})", name, holdings_text(count));
        return m_names.contains(name)              ? text
               : is_known_to_delay(*m_model, name) ? "delay " + text
                                                   : text + " that may expire into the awaited queue";
    }

    /// Empty if the delayed exchanges are known to hold none.
    std::string delayed_messages()
    {
        if (m_exchanges.empty()) {
            return {};
        }
        auto const all = topology::Counter(m_session, k_await_request_time).count_delayed(m_session.settings().vhost);
        if (!all) {
            return "the delayed exchanges could not be listed";
        }
        for (auto const& one : *all) {
            if (auto const total = one.total(); m_exchanges.contains(one.exchange) && !total.is_zero()) {
                return fmt::format(R"(exchange "{}" has {} that may arrive in the awaited queue{}{})", one.exchange,
                                   topology::delayed_text(total), total.exact ? "" : ": ", one.gap());
            }
        }
        return {};
    }

    topology::Counter::Counts count_watched()
    {
        auto const& vhost = m_session.settings().vhost;
        if (!m_counter) {
            m_counter.emplace(m_session, k_await_request_time);
        }
        topology::Counter::Counts counts;
        auto const listed =
            m_watched.size() > k_most_counted
                ? m_counter->count_all(vhost, m_options, [this](auto const& name) { return m_watched.contains(name); })
                : std::nullopt;
        for (auto const& name : m_watched) {
            auto options = m_options;
            options.declares = may_declare(name);
            bool const is_listed =
                listed && listed->contains(name) &&
                (m_names.contains(name) || listed->at(name).consumers || listed->at(name).total.lower_bound() == 0);
            counts[name] = is_listed ? listed->at(name) : m_counter->count(vhost, name, options);
        }
        if (std::ranges::any_of(counts, [](auto const& one) { return !one.second.problem.empty(); })) {
            m_counter.reset(); // it does not ask a silent node again
        }
        return counts;
    }

    session::Session& m_session;
    session::Management m_api;
    std::unique_ptr<topology::Model const> m_model;
    std::set<std::string> m_names;
    std::set<std::string> m_watched;   ///< with the queues that dead-letter into them
    std::set<std::string> m_exchanges; ///< the delayed ones that route to those
    topology::CountOptions m_options;
    std::optional<topology::Counter> m_counter;
    bool m_was_empty = false;
};

/// Nothing if there is no such queue. Statistics, which are seconds old, count only where AMQP cannot: for the
/// consumers of a stream, for a user who may not declare the queue, and for consumers that wait behind a single
/// active one. Those count once the statistics are `newer` than the start.
std::optional<AwaitedQueue> consumers_of(session::Management& api, session::Amqp& amqp, std::string const& vhost,
                                         std::string const& name, bool newer)
{
    auto const queue = api.find_json(
        management::path_of("/api/queues", vhost, name) + "?columns=name,type,consumers,arguments", "queue");
    if (queue.is_null()) {
        return std::nullopt;
    }
    AwaitedQueue found{.name = name, .consumers = management::number(queue, "consumers")};
    if (management::text(queue, "type") != "stream") {
        std::optional<amqp::QueueState> state;
        auto const refusal = amqp.attempt([&](amqp::Channel& channel, base::TimePoint deadline) {
            state = channel.declare_queue({.name = name, .passive = true}, deadline);
        });
        auto const arguments = management::object_in(queue, "arguments");
        bool const has_standbys = management::text(queue, "type") == "quorum" &&
                                  management::truth(arguments, "x-single-active-consumer") == true;
        if (state && state->consumers > 0 && has_standbys && newer) {
            found.consumers = std::max<std::uint64_t>(found.consumers.lower_bound(), state->consumers);
        } else if (state || refusal->retry() != amqp::Retry::never) {
            found.consumers = state ? std::optional<std::uint64_t>(state->consumers) : std::nullopt;
        }
    }
    return found;
}

} // namespace

Awaited await_empty(session::Session& session, Choice const& choice, base::TimePoint deadline)
{
    Drain drain(session, choice, deadline);
    return await(session, deadline, [&] { return drain.observe(); });
}

Awaited await_consumers(session::Session& session, Choice const& choice, std::uint64_t least, base::TimePoint deadline)
{
    auto const& vhost = session.settings().vhost;
    policy::Pattern const pattern(choice.pattern);
    session::Management api(session, deadline);
    session::Amqp amqp(session, {.command = "queue status", .timeout = k_await_request_time, .quiet = true});
    require_vhost(session, vhost);
    auto const next_tick = session.clock.now() + topology::k_tick_time;
    return await(session, deadline, [&] {
        api.limit(session, k_await_request_time);
        auto names = choice.names;
        if (names.empty()) {
            for (auto const& [name, depth] : topology::get_depths(api, vhost)) {
                if (pattern.matches(name)) {
                    names.push_back(name);
                }
            }
        }
        Awaited seen{.obstacle = names.empty() ? "no queue matches" : ""};
        for (auto const& name : names) {
            auto const found = consumers_of(api, amqp, vhost, name, session.clock.now() >= next_tick);
            auto const& consumers = seen.queues.emplace_back(found.value_or(AwaitedQueue{name})).consumers;
            if (seen.obstacle.empty() && !(consumers >= least)) {
                seen.obstacle = fmt::format(
                    R"(queue "{}" {})", name,
                    !found       ? "does not exist"
                    : !consumers ? "has not reported its consumers"
                                 : fmt::format("has {}, and needs {}", base::counted(*consumers, "consumer"), least));
            }
        }
        return seen;
    });
}

} // namespace rmqha::queues
