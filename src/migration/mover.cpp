#include "migration/mover.hpp"

#include "base/units.hpp"

#include <fmt/format.h>

namespace rmqha::migration {

Pass Mover::move(session::Session& source, session::Session& target, Queues const& queues) const
{
    transfer::Move move(source, target,
                        {.from = queues.from,
                         .to = queues.to,
                         .verify = verify,
                         .accepted = accepted,
                         .compared = true,
                         .same_queue = queues.in_place});
    auto key_lost = move.report().differences;
    std::erase_if(key_lost, [](topology::Difference const& one) { return one.key != "routing-key"; });
    if (auto const obstacles = unaccepted(key_lost, topology::Impact::change, accepted); !obstacles.empty()) {
        throw base::Error(base::ExitCode::denied, fmt::format("queue \"{}\": {}", queues.from, obstacles.front().text),
                          obstacles.front().remedy + " Or add --accept routing-key. Then run the same command again.");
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
    return {.moved = result.tally.done, .target_full = result.tally.ending == transfer::Ending::target_full};
}

} // namespace rmqha::migration
