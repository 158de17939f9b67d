#include "cmd/page/parts.hpp"

#include "base/advice.hpp"
#include "base/first_few.hpp"
#include "base/units.hpp"
#include "health/urgency.hpp"
#include "output/text.hpp"
#include "queues/listing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>

namespace rmqha::cmd {
namespace {

using health::Finding;
using health::Severity;
using output::Align;
using output::Cell;
using output::Style;

constexpr std::size_t k_most_rows = 20;
constexpr std::size_t k_most_others = 2; ///< named beside the first queue of an entry

std::map<std::string, std::vector<Finding const*>> by_object(std::vector<Finding> const& findings)
{
    std::map<std::string, std::vector<Finding const*>> objects;
    for (Finding const& finding : findings) {
        if (!health::is_resting(finding)) {
            objects[finding.object.text()].push_back(&finding);
        }
    }
    return objects;
}

std::string entry_lines(Severity severity, std::string const& what, base::Advice const& remedy,
                        output::Layout const& layout)
{
    return cmd::entry_lines(
        {.label = std::string(to_string(severity)), .style = style_of(severity), .text = what, .remedy = remedy},
        layout);
}

/// All folded entries as one; empty if there are none.
std::string resting_lines(std::vector<health::DigestEntry> const& folded, output::Layout const& layout)
{
    std::set<std::string> codes;
    std::vector<std::string> roles;
    for (auto const& entry : folded) {
        std::ranges::for_each(entry.findings, [&](Finding const* one) { codes.insert(one->code); });
        roles.push_back(role_text(entry));
    }
    return folded.empty()
               ? ""
               : entry_lines(Severity::warning,
                             fmt::format("{} old messages in {} (--explain says what to do)",
                                         fmt::join(codes.rbegin(), codes.rend(), ", "), fmt::join(roles, ", ")),
                             {}, layout);
}

} // namespace

std::string in_short(Finding const& finding)
{
    if (finding.severity == Severity::unknown) {
        return "unknown";
    }
    auto const* const row = codes::find(finding.code);
    return row == nullptr ? finding.code : std::string(row->in_short);
}

std::string copies_text(health::Queue const& queue, std::set<std::string> const& running)
{
    auto const copies = queues::copies_of(queue, running);
    return copies.all == 0 ? "-" : fmt::format("{}/{}", copies.online, copies.all);
}

Style style_of(Severity severity)
{
    switch (severity) {
    case Severity::critical:
        return Style::bad;
    case Severity::warning:
    case Severity::unknown:
        return Style::warning;
    case Severity::skipped:
        return Style::faint;
    case Severity::ok:
        break;
    }
    return Style::good;
}

std::string queues_table(Status const& status, PageOptions const& options)
{
    if (!status.snapshot.queues) {
        return {};
    }
    auto const findings = by_object(status.findings);
    std::vector<std::pair<health::Queue const*, std::vector<Finding const*> const*>> risky;
    for (health::Queue const& queue : *status.snapshot.queues) {
        if (auto const found = findings.find(health::queue_label(queue)); found != findings.end()) {
            risky.emplace_back(&queue, &found->second);
        }
    }
    auto const is_only_backlog = [](auto const& one) {
        return std::ranges::all_of(*one.second, [](Finding const* finding) { return finding->backlog.has_value(); });
    };
    if (risky.size() <= k_most_others + 1 && std::ranges::all_of(risky, is_only_backlog)) {
        return {};
    }
    std::stable_sort(risky.begin(), risky.end(), [](auto const& a, auto const& b) {
        return health::is_more_urgent(*a.second->front(), *b.second->front());
    });
    output::Table table({{"QUEUE", Align::left, true},
                         output::Table::shared("TYPE"),
                         output::Table::nodes("LEADER", true),
                         {"ONLINE", Align::right},
                         {"MESSAGES", Align::right},
                         {.heading = "FINDINGS", .wraps = true}});
    for (std::size_t i = 0; i < std::min(risky.size(), k_most_rows); ++i) {
        auto const& [queue, list] = risky[i];
        std::vector<std::string> codes;
        for (Finding const* finding : *list) {
            codes.push_back(in_short(*finding));
        }
        table.add({queue->vhost == "/" ? queue->name : queue->vhost + "/" + queue->name, queue->type, queue->leader,
                   copies_text(*queue, status.snapshot.running),
                   queue->messages ? base::format_count(*queue->messages) : "-",
                   Cell(fmt::format("{}", fmt::join(codes, ", ")), style_of(list->front()->severity))});
    }
    std::string text = "\n" + table.render(options.layout);
    if (risky.size() > k_most_rows) {
        text +=
            fmt::format("… and {} more (--format json lists all)\n", base::format_count(risky.size() - k_most_rows));
    }
    return text;
}

std::string finding_text(health::DigestEntry const& entry)
{
    auto const& first = entry.first();
    std::vector<std::string> names;
    std::ranges::transform(entry.objects, std::back_inserter(names), health::short_name);
    if (entry.is_folded) {
        return fmt::format("{} {} with old messages: {}", entry.codes(), role_text(entry),
                           base::first_few(names, k_most_others + 1));
    }
    names.erase(names.begin());
    bool const names_others = first.backlog && names.size() <= k_most_others;
    auto const more = names.empty()  ? ""
                      : names_others ? fmt::format(" (also {})", fmt::join(names, ", "))
                                     : fmt::format(" (and {} more like it)", base::format_count(names.size()));
    return fmt::format("{} {}{}: {}", entry.codes(), first.object.text(), more, first.evidence);
}

std::string findings_list(Status const& status, PageOptions const& options)
{
    auto digest = health::digest_of(status.findings, options.explain);
    auto const is_shown = [&](auto const& entry) { return options.explain || !entry.is_folded; };
    std::vector<health::DigestEntry> folded;
    std::ranges::remove_copy_if(digest, std::back_inserter(folded), is_shown);
    std::erase_if(digest, std::not_fn(is_shown));
    auto const left_out = cut_digest(digest, k_most_rows).size();
    auto resting = resting_lines(folded, options.layout);
    std::string text;
    for (auto const& entry : digest) {
        if (entry.first().severity < Severity::warning) {
            text += std::exchange(resting, {});
        }
        text += entry_lines(entry.first().severity, finding_text(entry), entry.remedy(), options.layout);
    }
    text += resting;
    if (left_out > 0) {
        text += fmt::format("… and {} more (--format json lists all)\n", left_out);
    }
    return text.empty() ? text : "\n" + text;
}

} // namespace rmqha::cmd
