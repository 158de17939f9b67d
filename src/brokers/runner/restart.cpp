#include "runner/restart.hpp"

#include "base/error.hpp"

#include <fmt/format.h>

namespace rmqha::runner {

std::string require_restartable(Runner& runner, std::string const& node, base::TimePoint deadline,
                                base::Stop const& stop)
{
    if (runner.platform(node) != Platform::host) {
        runner.require_right_to_stop(node, deadline, stop);
        return {};
    }
    auto const refuse = [&](std::string const& reason, base::Advice const& remedy) {
        throw base::Error(base::ExitCode::no, fmt::format("{} cannot be restarted: {}", node, reason), remedy);
    };
    auto const unit = runner.status(node, deadline, stop).supervision.value_or(Supervision{});
    if (!unit.unmask.empty()) {
        refuse("its unit is masked", "Unmask it, and try again: " + runner.describe(node, unit.unmask));
    }
    if (unit.is_bypassed) {
        refuse("it runs, but its unit has not started it",
               "Name its unit with --runner-service, or the command that starts it with --runner-start.");
    }
    auto const places = runner.places(node, deadline, stop);
    if (!places.next_data.empty()) {
        refuse(fmt::format("its data is in {}, but its next start would use {}", places.data, places.next_data),
               "Correct the path in its unit or rabbitmq-env.conf, and try again. To move the data, stop the node "
               "first.");
    }
    return places.next_doubt;
}

} // namespace rmqha::runner
