#pragma once

#include "cmd/page/status.hpp"

#include "base/advice.hpp"
#include "health/digest.hpp"
#include "output/table.hpp"

#include <set>
#include <string>

namespace rmqha::cmd {

// The parts a status page is put together from. All pure.

output::Style style_of(health::Severity severity);

/// A finding in a word or two: what a row of a table has room for.
std::string in_short(health::Finding const& finding);

/// "2/3": copies that are of use, of all.
std::string copies_text(health::Queue const& queue, std::set<std::string> const& running);

/// Breaks `text` at blanks into lines of at most `width` columns, all but the first indented by `indent`. Commands
/// stay on one line, however long, so that they can be pasted.
std::string wrapped(base::Advice const& text, int width, std::size_t indent);

/// The same of a text that is not escaped yet.
std::string escaped_and_wrapped(base::Advice const& text, int width, std::size_t indent);

/// "→ next: REMEDY", indented, escaped and wrapped, with a line end; empty if there is no remedy.
std::string next_step_lines(base::Advice const& remedy, int width, std::size_t indent = 0);

/// What pages show of a finding of any kind. Its texts are not escaped yet.
struct FindingEntry {
    std::string label; ///< its severity or certainty
    output::Style style{};
    std::string text{};
    std::vector<std::string> details{}; ///< a list below the text
    base::Advice remedy{};
    std::size_t indent = 10;
};
std::string entry_lines(FindingEntry const& entry, output::Layout const& layout);

/// "NODE-DOWN r3@h3: why", and which others are like it.
std::string finding_text(health::DigestEntry const& entry);

/// "running", "down": in the colour of good or bad.
output::Cell state_cell(health::Node const& node);
/// How long the answer took, else how asking ended: "refused", "silent", ...; "-" when nobody asked.
std::string outcome_text(health::Asked const& asked);
/// Resource alarms in a word; "unknown" when a node that is up does not tell.
output::Cell alarms_cell(health::Node const& node);
/// "10 %" of its high watermark, or just the size; "-" when it does not tell.
std::string memory_text(health::Node const& node);

/// Queues with a finding, the most urgent first, at most twenty. Without resting ones, and empty if it would only
/// repeat the list of findings.
std::string queues_table(Status const& status, PageOptions const& options);

/// Findings with what to do next, at most twenty. Resting queues are one entry, unless --explain is given.
std::string findings_list(Status const& status, PageOptions const& options);

} // namespace rmqha::cmd
