#include "migration/queue_counter.hpp"

#include "base/advice.hpp"
#include "base/encoding.hpp"
#include "base/units.hpp"
#include "migration/facts.hpp"
#include "migration/requests.hpp"
#include "output/console.hpp"
#include "transfer/withheld.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

namespace rmqha::migration {

base::Error withheld_error(std::string const& queue, std::uint64_t messages, base::ExitCode code)
{
    return {code, fmt::format("{} has {}", queue_title(queue), transfer::withheld_text(messages)),
            base::advice("Nothing is lost, but they cannot be moved yet. `{}` shows what they wait for. Run the same "
                         "command again when they are ready.",
                         base::command("rmqha queue why"))};
}

QueueCounter::QueueCounter(session::Session& session, SessionFor session_for)
    : m_session(session), m_session_for(std::move(session_for)), m_vhost(session.settings().vhost)
{
}

std::optional<topology::Depth> QueueCounter::listed(std::string const& queue, base::TimePoint since)
{
    return m_depths.find(m_session, queue, since);
}

bool QueueCounter::is_listed_as_empty(std::string const& queue, base::TimePoint not_before)
{
    auto const depth = listed(queue, not_before);
    if (!depth) {
        return false;
    }
    auto const count =
        topology::Counter(m_session_for(queue), k_request_time).count_listed(m_vhost, queue, *depth, {.probes = true});
    return count.total.is_zero() && count.consumers == 0U;
}

Contents QueueCounter::contents(std::string const& queue, base::TimePoint since)
{
    return is_listed_as_empty(queue, since) ? Contents{.is_empty = true} : count(queue, since);
}

Contents QueueCounter::count(std::string const& queue, std::optional<base::TimePoint> since)
{
    using Wait = topology::CountOptions::Wait;
    auto const count =
        topology::Counter(m_session_for(queue), k_request_time)
            .count(m_vhost, queue,
                   {.wait = since ? Wait::for_exact : Wait::no, .since = since, .probes = since.has_value()});
    auto const ready = count.ready.lower_bound();
    bool const is_known = since ? count.total.exact || count.total.lower_bound() > 0 : count.withheld.has_value();
    if (!is_known || !count.consumers || count.is_gone) {
        throw base::Error(
            base::ExitCode::unavailable,
            fmt::format("{} does not report its messages{}{}", queue_title(queue), count.problem.empty() ? "" : ": ",
                        count.problem),
            base::advice("Check it with `{}`, then run the same command again.", base::command("rmqha queue status")));
    }
    return {.ready = ready,
            .held = count.unacknowledged.lower_bound(),
            .withheld = count.withheld.lower_bound(),
            .consumers = *count.consumers,
            .is_empty = count.total.is_zero()};
}

void QueueCounter::wait_until_unused(std::string const& queue)
{
    constexpr base::milliseconds k_acknowledgement_time{15'000};
    constexpr base::milliseconds k_disconnect_time{2'000};
    auto const started = m_session.clock.now();
    bool announced = false;
    for (auto now = count(queue, {}); now.consumers + now.held + now.withheld > 0; now = count(queue, {})) {
        auto const waited = m_session.clock.now() - started;
        if (now.consumers > 0 && waited >= k_disconnect_time) {
            throw base::Error(base::ExitCode::no,
                              fmt::format("{} has {}", queue_title(queue), base::counted(now.consumers, "consumer")),
                              "The messages that they work on would be lost. Stop them, and start them again "
                              "afterwards; or use --to-vhost.");
        }
        auto const held =
            now.held > 0 ? base::counted(now.held, "unacknowledged message") : transfer::withheld_text(now.withheld);
        if (waited >= k_acknowledgement_time && now.held == 0) {
            throw withheld_error(queue, now.withheld, base::ExitCode::no);
        }
        if (waited >= k_acknowledgement_time) {
            auto const holders = read_holders(api_of(m_session).get(fmt::format(
                "/api/vhosts/{}/channels?columns=name,user,messages_unacknowledged", base::percent_encoded(m_vhost))));
            throw base::Error(
                base::ExitCode::no, fmt::format("{} has {}", queue_title(queue), held),
                fmt::format("They would be lost with the queue. {}Run the same command again when they are "
                            "acknowledged, or their client has disconnected.",
                            holders.empty() ? ""
                                            : fmt::format("Clients that hold messages in this vhost: {}. ",
                                                          fmt::join(holders, ", "))));
        }
        if (now.consumers == 0 && !std::exchange(announced, true)) {
            m_session.console.note(fmt::format("{}: waiting for {}", queue, held));
        }
        m_session.clock.sleep_until(m_session.clock.now() + k_in_flight_time, m_session.stop);
    }
}

} // namespace rmqha::migration
