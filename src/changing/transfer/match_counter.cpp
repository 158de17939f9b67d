#include "transfer/match_counter.hpp"

#include "base/units.hpp"
#include "transfer/scan.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::transfer {
namespace {

/// Empty if reading the queue harms nobody.
std::string harm_of(Scan const& scan)
{
    auto const& facts = scan.facts();
    if (!scan.differences().empty()) {
        return scan.differences().front().text;
    }
    if (facts.consumers > 0 && facts.ready > 0 && !facts.is_stream()) {
        return "its consumers would have to wait while it is read";
    }
    if (facts.ready > MatchCounter::k_most_previewed) {
        return fmt::format("a dry run reads at most {}", base::counted(MatchCounter::k_most_previewed, "message"));
    }
    return {};
}

} // namespace

std::string matches_text(MatchCount const& count)
{
    if (!count.matching) {
        return "the matching messages were not counted: " + count.why_unknown;
    }
    return fmt::format("{} of {} {}", base::format_count(*count.matching), base::counted(count.read, "message"),
                       count.read == 1 ? "matches" : "match");
}

MatchCounter::MatchCounter(session::Session& session, Options options)
    : m_session(session), m_options(std::move(options)), m_evidence(m_options.misreadings.size())
{
}

MatchCount MatchCounter::preview(std::string const& queue)
{
    try {
        m_session.credentials().require_writable();
        auto const harm = harm_of(Scan(m_session, {.queue = queue, .command = m_options.command, .preview = true}));
        return harm.empty() ? count(queue) : MatchCount{.why_unknown = harm};
    } catch (base::Error const& error) {
        if (error.code() == base::ExitCode::partial) {
            throw;
        }
        return {.why_unknown = error.what()};
    }
}

MatchCount MatchCounter::count(std::string const& queue)
{
    Scan scan(m_session, {.queue = queue, .command = m_options.command, .accepted = m_options.accepted});
    std::uint64_t matching = 0;
    auto const before = m_evidence;
    auto const take = [&, now = m_session.clock.wall()](MessageView const& delivered) {
        MessageView const message(delivered.delivery(), now, m_options.origin_header);
        bool const matches = m_options.selection.match(message) == Match::yes;
        matching += matches ? 1U : 0U;
        for (std::size_t i = 0; i < m_evidence.size(); ++i) {
            auto const& misreading = m_options.misreadings[i];
            auto& evidence = m_evidence[i];
            evidence.has_literal_value = evidence.has_literal_value || misreading.literal.match(message) == Match::yes;
            evidence.unintended += matches && !misreading.was_meant(message) ? 1U : 0U;
        }
    };
    scan.run({.take = take, .restart = [&] {
                  matching = 0;
                  m_evidence = before;
              }});
    if (scan.report().dropped.messages > 0) {
        throw base::Error(base::ExitCode::partial, fmt::format("{}: stopped after counting", m_options.command),
                          "Put the dropped messages back as shown above, then run the same command again.");
    }
    return {.matching = matching, .read = scan.report().tally.read};
}

bool MatchCounter::needs_count() const
{
    return std::ranges::any_of(m_options.misreadings, &Misreading::may_widen);
}

void MatchCounter::refuse_misreading() const
{
    for (std::size_t i = 0; i < m_evidence.size(); ++i) {
        auto const& misreading = m_options.misreadings[i];
        if (!m_evidence[i].has_literal_value && m_evidence[i].unintended > 0) {
            throw base::Error(
                base::ExitCode::no,
                fmt::format("--where {}: no message has this exact value, so it selects {} that you probably meant to "
                            "keep",
                            misreading.condition, base::counted(m_evidence[i].unintended, "message")),
                fmt::format("Nothing was removed. Write {}, or add --literal if the value is right.",
                            misreading.meant_text()));
        }
    }
}

} // namespace rmqha::transfer
