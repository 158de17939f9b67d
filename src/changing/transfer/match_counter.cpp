#include "transfer/match_counter.hpp"

#include "base/advice.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "transfer/scan.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::transfer {

std::string matches_text(MatchCount const& count)
{
    if (!count.matching) {
        return "the matching messages were not counted: " + count.why_unknown.text();
    }
    return fmt::format("{} of {} {}", base::format_count(*count.matching), base::counted(count.read, "message"),
                       count.read == 1 ? "matches" : "match");
}

MatchCounter::MatchCounter(session::Session& session, Options options)
    : m_session(session), m_options(std::move(options))
{
}

MatchCount MatchCounter::preview(std::string const& queue)
{
    try {
        m_session.credentials().require_writable();
        auto const facts = Scan(m_session, {.queue = queue, .command = m_options.command, .preview = true}).facts();
        if (!facts.is_stream() && facts.ready > 0) {
            return {.why_unknown = base::advice("a dry run takes no message; `{}` counts them",
                                                base::command("rmqha queue inspect --where"))};
        }
        if (facts.ready > k_most_previewed) {
            return {.why_unknown =
                        fmt::format("a dry run reads at most {}", base::counted(k_most_previewed, "message"))};
        }
        return facts.is_stream() ? count(queue) : MatchCount{.matching = 0};
    } catch (base::Error const& error) {
        return {.why_unknown = error.what()};
    }
}

ScanTally MatchCounter::scan(std::string const& queue, Selection const& selection, std::optional<std::uint64_t> most)
{
    Scan scan(m_session, {.queue = queue,
                          .command = m_options.command,
                          .selection = selection,
                          .count = most,
                          .accepted = m_options.accepted,
                          .origin_header = m_options.origin_header});
    scan.run({.take = [](MessageView const& /*message*/) {}, .restart = [] {}});
    if (scan.report().dropped.messages > 0) {
        throw base::Error(base::ExitCode::partial, fmt::format("{}: stopped after counting", m_options.command),
                          "Put the dropped messages back as shown above, then run the same command again.");
    }
    return scan.report().tally;
}

MatchCount MatchCounter::count(std::string const& queue)
{
    auto const tally = scan(queue, m_options.selection, std::nullopt);
    return {.matching = tally.selected, .read = tally.read};
}

void MatchCounter::require_negated_fields(std::vector<std::string> const& queues)
{
    amqp::Delivery const bare;
    for (auto const& condition : m_options.selection.conditions()) {
        if (!condition.negated || condition.field.value_in({bare, m_session.clock.wall()})) { // every message has it
            continue;
        }
        auto const name = condition.field.name();
        std::uint64_t read = 0;
        bool const is_found = std::ranges::any_of(queues, [&](std::string const& queue) {
            auto const tally = scan(queue, Selection({name + "~^"}), 1);
            read += tally.read;
            return tally.selected > 0;
        });
        if (!is_found && read > 0) {
            throw base::Error(
                base::ExitCode::usage,
                fmt::format("--where: no message has {}, so its negation selects all {}", name,
                            base::counted(read, "message")),
                base::advice("Nothing was removed. Check the name with `{}`; if it is right, add --literal.",
                             base::command("rmqha queue inspect {}", queues.front())));
        }
    }
}

} // namespace rmqha::transfer
