#pragma once

#include "bench/comparison.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace rmqha::bench {

inline constexpr int k_result_schema = 1;

/// All of a result; percentiles besides the histograms they are from.
nlohmann::ordered_json result_json(Result const& result);

/// The results of all rounds, by candidate.
nlohmann::ordered_json comparison_json(std::vector<Candidate> const& candidates);

/// Reads what either of the above wrote. `file` is how errors name it, and a single run that has no name. Throws
/// Error(data) that says what is wrong with it: no JSON, another version, what is missing or of the wrong kind.
std::vector<Candidate> read_results(std::string_view text, std::string const& file);
/// The only one of a file; one that holds several is an Error(data) too.
Result read_result(std::string_view text, std::string const& file);

/// What a histogram takes in JSON; also what machines send each other.
nlohmann::ordered_json histogram_json(Histogram const& histogram);

/// A line for each interval under a heading, as spreadsheets and scripts read them (RFC 4180, but for ends of lines).
std::string csv_heading();
std::string csv_line(Interval const& interval);

} // namespace rmqha::bench
