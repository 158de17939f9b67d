#pragma once

#include "cmd/cli/options.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::transfer {
class Scan;
struct Dropped;
struct MatchCount;
} // namespace rmqha::transfer

namespace rmqha::cmd {

// What the commands that read and select messages share.

Option add_replace_key(Command command, bool& replaces);

/// Says how many messages a condition on the age could not judge, if any.
void note_without_age(output::Console& console, std::uint64_t messages);

/// The path of the safety copy that was kept, or null.
nlohmann::ordered_json safety_copy_json(transfer::Dropped const& dropped);

/// What a dry run has counted for --where.
nlohmann::ordered_json matches_json(transfer::MatchCount const& count);

/// Answers --dry-run with "would VERB 12 messages of QUEUE REST", and what that would cost. Throws as
/// Scan::require_readable().
void preview_scan(Context& context, transfer::Scan const& scan, std::string_view verb, std::string const& rest);

} // namespace rmqha::cmd
