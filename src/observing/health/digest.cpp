#include "health/digest.hpp"

#include "base/units.hpp"
#include "health/flow_findings.hpp"
#include "health/urgency.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

namespace rmqha::health {
namespace {

constexpr std::size_t k_most_unfolded = 3; ///< resting queues

using LikenessKey = std::tuple<std::string, std::string, Severity, flow::Role, flow::Trend, std::string>;

LikenessKey likeness_of(Finding const& finding, bool is_folded)
{
    auto const backlog = finding.backlog.value_or(flow::Backlog{});
    if (is_folded) {
        return {"", "", finding.severity, backlog.role, backlog.trend, ""};
    }
    return {finding.code, finding.cause, finding.severity, backlog.role, backlog.trend, finding.remedy_kind};
}

} // namespace

std::string DigestEntry::codes() const
{
    std::string text;
    for (auto const* const finding : findings) {
        if (finding == &first() || (finding->object == first().object && finding->code != first().code)) {
            text += (text.empty() ? "" : ", ") + finding->code;
        }
    }
    return text;
}

base::Advice DigestEntry::remedy() const
{
    auto const& own = first();
    if (std::ranges::all_of(findings, [&](auto const* one) { return one->remedy == own.remedy; }) ||
        own.remedy.empty()) {
        return own.remedy;
    }
    if (own.remedy_for_vhost.empty()) {
        return "for the first: " + own.remedy;
    }
    bool const has_one_vhost =
        std::ranges::all_of(objects, [&](Object const& one) { return one.vhost() == own.object.vhost(); });
    return (has_one_vhost ? "" : "for each of their vhosts, such as: ") + own.remedy_for_vhost;
}

std::vector<DigestEntry> digest_of(std::vector<Finding> const& findings, bool skipped_too)
{
    std::set<Object> resting;
    for (auto const& finding : findings) {
        if (is_resting(finding)) {
            resting.insert(finding.object);
        }
    }
    std::vector<DigestEntry> digest;
    std::map<LikenessKey, std::size_t> by_likeness;
    std::map<std::pair<Object, base::Advice>, std::size_t> by_next_step; // of one queue
    for (auto const& finding : findings) {
        if (finding.severity == Severity::skipped && !skipped_too && !is_flow_note(finding)) {
            continue;
        }
        if (auto const same = by_next_step.find({finding.object, finding.remedy}); same != by_next_step.end()) {
            digest[same->second].findings.push_back(&finding);
            continue;
        }
        bool const is_folded = resting.size() > k_most_unfolded && is_resting(finding);
        auto place = digest.size();
        if (finding.object != "cluster") {
            place = by_likeness.try_emplace(likeness_of(finding, is_folded), place).first->second;
        }
        if (place == digest.size()) {
            digest.push_back({.is_folded = is_folded});
        }
        digest[place].findings.push_back(&finding);
        digest[place].objects.push_back(finding.object);
        if (!finding.object.queue().empty()) {
            by_next_step[{finding.object, finding.remedy}] = place;
        }
    }
    return digest;
}

std::vector<DigestEntry> cut_digest(std::vector<DigestEntry>& digest, std::size_t most)
{
    std::vector<DigestEntry> kept;
    std::vector<DigestEntry> removed;
    std::set<std::string> codes;
    for (auto& entry : digest) {
        bool const has_new_code = codes.insert(entry.first().code).second;
        (kept.size() < most || has_new_code ? kept : removed).push_back(std::move(entry));
    }
    digest = std::move(kept);
    return removed;
}

std::string role_text(DigestEntry const& entry)
{
    auto const backlog = entry.first().backlog.value_or(flow::Backlog{});
    auto const* const noun = backlog.role == flow::Role::dead_letters ? "dead-letter queue"
                             : backlog.role == flow::Role::errors     ? "error queue"
                             : backlog.role == flow::Role::buffer     ? "bounded buffer"
                                                                      : "abandoned queue";
    return base::counted(entry.objects.size(), noun) +
           (backlog.trend == flow::Trend::unknown ? " (may be growing)" : "");
}

std::string short_name(Object const& object)
{
    if (object.queue().empty()) {
        return object.text();
    }
    return object.vhost() == "/" ? object.queue() : object.vhost() + "/" + object.queue();
}

} // namespace rmqha::health
