#include "cmd/cli/broker_wait.hpp"

#include "base/units.hpp"
#include "output/wait_reporter.hpp"
#include "session/connection.hpp"
#include "session/readiness.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::cmd {
namespace {

constexpr base::milliseconds k_ready_interval{500};
constexpr base::milliseconds k_retries_time = std::chrono::seconds(10);

struct ReadinessPolling {
    session::Service service;
    base::TimePoint deadline;
    base::milliseconds interval;
    int rounds = 0; ///< the most attempts before the command starts anyway; 0: no limit
};

/// Returns the last reason if the deadline has ended it.
std::string poll_readiness(Context& context, ReadinessPolling const& polling)
{
    output::WaitReporter waits(context.console, context.clock);
    std::string last;
    for (int round = 1;; ++round) {
        auto const reason = session::why_not_ready(context, polling.service, polling.deadline);
        last = last.empty() || reason.empty() || context.clock.now() < polling.deadline ? reason : last;
        if (!last.empty()) {
            waits.waiting(last);
            context.clock.sleep_until(
                std::min<base::TimePoint>(context.clock.now() + polling.interval, polling.deadline), context.stop);
        }
        bool const is_late = !last.empty() && context.clock.now() >= polling.deadline;
        if (last.empty() || is_late || round == polling.rounds) {
            context.console.clear_progress();
            return is_late ? last : "";
        }
    }
}

} // namespace

void await_broker(Context& context, BrokerWait const& wait)
{
    using session::Service;
    if (wait.time && wait.time->count() > 0 && has(wait.needs, Need::nodes)) {
        auto const given = session::deadline_after_login(context, base::milliseconds::max());
        auto const until = std::min<base::TimePoint>(given, context.clock.now() + *wait.time);
        auto const service = has(wait.needs, Need::only_amqp) ? Service::amqp : Service::both;
        auto const reason = poll_readiness(context, {service, until, k_ready_interval});
        if (!reason.empty() && !wait.reports_outage) {
            throw base::Error(
                base::ExitCode::timeout,
                fmt::format("the broker was not ready {}: {}",
                            until == given ? "by the deadline" : "within " + base::format_duration(*wait.time), reason),
                fmt::format("Check the address, or allow more time with {}.",
                            until == given ? "--deadline" : "--wait-for-broker"));
        }
        context.restart_default_deadline();
    } else if (has(wait.needs, Need::api_first) && context.is_typed("--connection-attempts") &&
               context.settings().connection_attempts != 1) {
        auto const& settings = context.settings();
        auto const reason =
            poll_readiness(context, {Service::management, session::deadline_after_login(context, k_retries_time),
                                     settings.retry_delay, std::max(0, settings.connection_attempts - 1)});
        if (!reason.empty()) {
            throw base::Error(
                base::ExitCode::unavailable, reason,
                "The deadline has ended the attempts. To wait for a broker, use --wait-for-broker DURATION.");
        }
        context.restart_default_deadline();
    }
}

} // namespace rmqha::cmd
