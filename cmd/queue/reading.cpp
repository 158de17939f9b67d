#include "cmd/queue/reading.hpp"

#include "cmd/cli/differences.hpp"
#include "cmd/queue/move_page.hpp"

#include "base/units.hpp"
#include "output/json.hpp"
#include "output/or_null.hpp"
#include "output/text.hpp"
#include "transfer/match_counter.hpp"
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

nlohmann::ordered_json matches_json(transfer::MatchCount const& count)
{
    using Json = nlohmann::ordered_json;
    return {{"matching", output::or_null<Json>(count.matching)}, {"read", count.read}, {"reason", count.why_unknown}};
}

void preview_scan(Context& context, transfer::Scan const& scan, std::string_view verb, std::string const& rest)
{
    auto const& facts = scan.facts();
    auto const& options = scan.options();
    auto const obstacles = scan.obstacles();
    auto const count = std::min(facts.ready, options.count.value_or(facts.ready));
    auto page = output::escaped(fmt::format("{} {} {}{} of {}{}", obstacles.empty() ? "would" : "will not", verb,
                                            !options.selection.empty() ? "up to "
                                            : facts.is_stream()        ? "about "
                                                                       : "",
                                            base::counted(count, "message"),
                                            title_of(transfer::QueuePlace{facts.queue.name, facts.vhost, {}}), rest));
    auto json = output::document({{"vhost", facts.vhost},
                                  {"queue", facts.queue.name},
                                  {"where", options.selection.texts()},
                                  {"messages", count},
                                  {"outcome", obstacles.empty() ? "would be read" : "refused"},
                                  {"differences", differences_json(scan.differences(), obstacles)},
                                  {"changed", false}});
    if (!options.selection.empty()) {
        auto const matches =
            transfer::MatchCounter(context, {.command = options.command, .selection = options.selection})
                .preview(options.queue);
        page += "\n" + output::escaped(matches_text(matches));
        json["matches"] = matches_json(matches);
    }
    answer(context, page + "\n" + differences_page(scan.differences(), obstacles, context.console.layout()), json);
    scan.require_readable();
}

} // namespace rmqha::cmd
