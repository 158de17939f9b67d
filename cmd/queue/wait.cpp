#include "cmd/queue/wait.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "output/json.hpp"
#include "output/or_null.hpp"
#include "queues/awaiting.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::cmd {

base::ExitCode wait_for_counts(Context& context, queues::Choice const& choice, std::optional<std::uint64_t> consumers,
                               base::TimePoint deadline)
{
    using nlohmann::ordered_json;
    auto const awaited = consumers ? queues::await_consumers(context, choice, *consumers, deadline)
                                   : queues::await_empty(context, choice, deadline);
    auto const& vhost = context.settings().vhost;
    auto list = ordered_json::array();
    for (auto const& queue : awaited.queues) {
        ordered_json const json{{"vhost", vhost},
                                {"name", queue.name},
                                {"messages", output::or_null<ordered_json>(queue.messages.number)},
                                {"consumers", output::or_null<ordered_json>(queue.consumers)}};
        list.push_back(json);
        if (context.format() == output::Format::ndjson) {
            answer_json(context, json);
        } else if (context.wants_table() && awaited.obstacle.empty()) {
            context.console.answer_line(
                fmt::format(R"(queue "{}" in vhost "{}": {})", queue.name, vhost,
                            consumers ? base::counted(queue.consumers.lower_bound(), "consumer") : "empty"));
        }
    }
    if (context.format() == output::Format::json) {
        answer_json(context, output::document({{"queues", list}}));
    }
    if (!awaited.obstacle.empty()) {
        throw base::Error(base::ExitCode::timeout, "the deadline passed: " + awaited.obstacle,
                          consumers
                              ? "Allow more time with --deadline."
                              : base::advice("Allow more time with --deadline. `{}` shows why a queue does not drain.",
                                             base::command("rmqha queue why")));
    }
    return base::ExitCode::ok;
}

} // namespace rmqha::cmd
