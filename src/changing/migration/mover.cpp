#include "migration/mover.hpp"

#include "amqp/property_list.hpp"
#include "base/units.hpp"
#include "management/request.hpp"
#include "migration/own_messages.hpp"
#include "migration/spare.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::migration {

namespace {

constexpr std::string_view k_delivery_time = "x-opt-delivery-time";
constexpr std::string_view k_put_off_time = "x-rmqha-delivery-time";

std::string with_header_renamed(std::string const& encoded, std::string_view from, std::string_view to)
{
    if (!encoded.contains(from)) {
        return encoded;
    }
    auto properties = amqp::decoded(encoded);
    for (auto& header : properties.headers) {
        header.name = header.name == from ? to : header.name;
    }
    return amqp::encoded(properties);
}

/// A spare queue would keep a message until its delivery time, and the migration could not end before.
std::string for_spare(std::string const& encoded)
{
    return with_header_renamed(encoded, k_delivery_time, k_put_off_time);
}

std::string from_spare(std::string const& encoded)
{
    return with_header_renamed(encoded, k_put_off_time, k_delivery_time);
}

} // namespace

Pass Mover::move(session::Session& source, session::Session& target, Queues const& queues) const
{
    bool const fills_spare = queues.in_place && queues.to == spare_name(queues.from);
    transfer::Move move(source, target,
                        {.from = queues.from,
                         .to = queues.to,
                         .verify = verify,
                         .accepted = accepted,
                         .compared = queues.compared,
                         .same_queue = queues.in_place,
                         .keys = fills_spare ? transfer::Keys::kept : transfer::Keys::as_needed,
                         .edit_properties = fills_spare       ? for_spare
                                            : queues.in_place ? from_spare
                                                              : nullptr});
    if (auto const why = move.why_target_unknown();
        !why.empty() && queues.compared && management::has_address(queues.to)) {
        throw base::Error(base::ExitCode::unavailable,
                          fmt::format("the limits of queue \"{}\" are not known: {}", queues.to, why),
                          "Nothing is lost. Run the same command again.");
    }
    auto obstacles = move.obstacles();
    std::ranges::copy_if(
        move.report().differences, std::back_inserter(obstacles),
        [&](topology::Difference const& one) { return one.key == "routing-key" && !accepted.contains(one.key); });
    if (!obstacles.empty()) { // not topology::refuse(): queues have been declared by now
        auto const& first = obstacles.front();
        throw base::Error(
            base::ExitCode::partial, fmt::format("{}: {}", title_of(first.object), first.text),
            base::advice("Nothing is lost. {}{}Run the same command again; to go ahead anyway, add --accept {}.",
                         first.remedy, first.remedy.empty() ? "" : " ", first.key));
    }
    move.run(progress ? progress() : nullptr);
    auto const& result = move.report();
    if (queues.in_place) {
        OwnMessages(target.settings()).add(result.alterations.by_name);
    }
    if (result.tally.done > 0 && report) {
        report(result);
    }
    if (result.dropped.messages > 0) {
        throw base::Error(base::ExitCode::partial, fmt::format("queue \"{}\" has dropped messages", queues.from),
                          "Put them back as shown above, then run the same command again.");
    }
    if (result.lost > std::uint64_t{0}) {
        throw base::Error(
            base::ExitCode::partial,
            fmt::format("{} not found in queue \"{}\"", base::counted(*result.lost, "message"), queues.to),
            "They were consumed, have expired, or were dropped at a limit of that queue.");
    }
    if (result.tally.failed > 0 || result.missing > 0) {
        auto remedy = transfer::size_remedy(result.tally.first_failure);
        if (!result.hazard_key.empty()) {
            remedy = fmt::format("Pause the publishers, and run the same command again; or add --accept {}.",
                                 result.hazard_key);
        }
        throw base::Error(base::ExitCode::partial,
                          fmt::format("some messages are still in queue \"{}\"{}{}", queues.from,
                                      result.tally.first_failure.empty() ? "" : ": ", result.tally.first_failure),
                          "Nothing is lost. " + (remedy.empty() ? "Run the same command again to continue." : remedy));
    }
    return {.moved = result.tally.done, .target_full = result.tally.ending == transfer::Ending::target_full};
}

} // namespace rmqha::migration
