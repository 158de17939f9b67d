#include "migration/mover.hpp"

#include "session/other_session.hpp"

#include "base/stop.hpp"
#include "base/units.hpp"

#include <fmt/format.h>

namespace rmqha::migration {

Pass Mover::move(session::Session& source, session::Session& target, Queues const& queues) const
{
    base::Stop stop; // a move uses it up
    session::OtherSession there(target, {}, stop);
    transfer::Move move(source, there, {.from = queues.from, .to = queues.to, .verify = verify, .compared = true});
    if (move.empty()) {
        return {};
    }
    move.run(progress ? progress() : nullptr);
    auto const& result = move.report();
    if (result.tally.done > 0 && report) {
        report(result);
    }
    if (result.lost > std::uint64_t{0}) {
        throw base::Error(
            base::ExitCode::partial,
            fmt::format("{} not found in queue \"{}\"", base::counted(*result.lost, "message"), queues.to),
            "They were consumed, have expired, or were dropped at a limit of that queue.");
    }
    if (result.tally.failed > 0 || result.missing > 0) {
        throw base::Error(base::ExitCode::partial,
                          fmt::format("some messages are still in queue \"{}\"{}{}", queues.from,
                                      result.tally.first_failure.empty() ? "" : ": ", result.tally.first_failure),
                          "Nothing is lost. Run the same command again to continue.");
    }
    return {.moved = result.tally.done};
}

} // namespace rmqha::migration
