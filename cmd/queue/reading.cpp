#include "cmd/queue/reading.hpp"

#include "cmd/cli/differences.hpp"
#include "cmd/queue/move_page.hpp"

#include "base/units.hpp"
#include "output/json.hpp"
#include "output/text.hpp"
#include "transfer/scan.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {

Option add_replace_key(Command command, bool& replaces)
{
    return command.add_flag("--replace-key", replaces,
                            "publish through the default exchange, with the target queue's name as routing key");
}

void note_without_age(output::Console& console, std::uint64_t messages)
{
    if (messages > 0) {
        console.warn(fmt::format("not selected: {} of unknown age, with no timestamp or x-death header",
                                 base::counted(messages, "message")));
    }
}

nlohmann::ordered_json safety_copy_json(transfer::Dropped const& dropped)
{
    return dropped.file.empty() ? nlohmann::ordered_json() : nlohmann::ordered_json(dropped.file);
}

void preview_scan(Context& context, transfer::Scan const& scan, std::string_view verb, std::string const& rest)
{
    auto const& facts = scan.facts();
    auto const& options = scan.options();
    auto const obstacles = scan.obstacles();
    auto const count = std::min(facts.ready, options.count.value_or(facts.ready));
    auto const line = fmt::format("{} {} {}{} of {}{}", obstacles.empty() ? "would" : "will not", verb,
                                  !options.selection.empty() ? "up to "
                                  : facts.is_stream()        ? "about "
                                                             : "",
                                  base::counted(count, "message"),
                                  title_of(transfer::QueuePlace{facts.queue.name, facts.vhost, {}}), rest);
    answer(context,
           output::escaped(line) + "\n" + differences_page(scan.differences(), obstacles, context.console.layout()),
           output::document({{"vhost", facts.vhost},
                             {"queue", facts.queue.name},
                             {"where", options.selection.texts()},
                             {"messages", count},
                             {"outcome", obstacles.empty() ? "would be read" : "refused"},
                             {"differences", differences_json(scan.differences(), obstacles)},
                             {"changed", false}}));
    scan.require_readable();
}

} // namespace rmqha::cmd
