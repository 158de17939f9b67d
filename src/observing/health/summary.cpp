#include "health/summary.hpp"

#include "base/units.hpp"
#include "flow/collect.hpp"
#include "health/log_findings.hpp"

#include <algorithm>

namespace rmqha::health {

std::vector<Note> notes_of(Snapshot const& snapshot, bool of_flow)
{
    std::vector<Note> notes;
    for (auto const& note : of_flow&& snapshot.flow ? snapshot.flow->notes : std::vector<flow::Note>{}) {
        notes.push_back(
            {note.queue ? Object::of_queue(note.queue->first, note.queue->second) : Object::described_as(note.subject),
             note.text});
    }
    for (auto const& error : snapshot.logs ? snapshot.logs->errors : std::vector<logs::ClientError>{}) {
        bool const is_fresh = snapshot.logs->time - error.repeat.last < std::chrono::minutes(2);
        if (error.may_be_intended ? error.goes_on : is_fresh && !error.is_trouble()) {
            notes.push_back({clients_object(error), text_of(error, snapshot.logs->time)});
        }
    }
    return notes;
}

std::string work_text(Snapshot const& snapshot)
{
    if (!snapshot.flow || !snapshot.clients || !snapshot.clients->totals.has_rates) {
        return {};
    }
    auto const& totals = snapshot.clients->totals;
    auto const work = totals.acknowledged > 0        ? base::counted(totals.acknowledged, "message") + " acknowledged"
                      : totals.auto_acknowledged > 0 ? base::counted(totals.auto_acknowledged, "message") + " delivered"
                                                     : "no acknowledgement";
    return work + " in the last minute";
}

bool is_about_hidden_queues(Finding const& finding)
{
    return finding.partial && finding.missing == codes::Fact::queue_list;
}

std::vector<std::string> unknown_in(std::vector<Finding> const& findings)
{
    std::vector<std::string> words;
    for (auto const& finding : findings) {
        auto word = is_about_hidden_queues(finding) ? "queues of other vhosts"
                    : finding.missing               ? codes::unchecked_without(*finding.missing)
                                                    : "";
        if (auto const* const row = codes::find(finding.code); word.empty()) {
            word = row != nullptr ? row->topics.front() : std::string_view(finding.code);
        }
        if (finding.severity == Severity::unknown && !std::ranges::contains(words, word)) {
            words.emplace_back(word);
        }
    }
    return words;
}

std::vector<std::string> unchecked_in(std::vector<Finding> const& findings)
{
    std::vector<std::string> words;
    for (auto const& finding : findings) {
        auto const word =
            finding.severity == Severity::skipped && finding.missing ? codes::unchecked_without(*finding.missing) : "";
        if (!word.empty() && !std::ranges::contains(words, word)) {
            words.emplace_back(word);
        }
    }
    return words;
}

} // namespace rmqha::health
