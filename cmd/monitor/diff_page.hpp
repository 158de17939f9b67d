#pragma once

#include "recording/difference.hpp"

#include "output/layout.hpp"

#include <string>
#include <vector>

namespace rmqha::cmd {

/// Everything `monitor diff` has to tell; text and JSON are made of the same value.
struct Comparison {
    recording::Moment before;
    recording::Moment after;
    std::string before_from; ///< the file, or "now"
    std::string after_from;
    recording::Difference difference;
};

/// Both moments, then what changed, at most twenty of a kind. Pure.
std::string diff_page(Comparison const& comparison, output::Layout const& options);

/// The same as JSON text, schema_version 1, with all changes. Pure.
std::string diff_json(Comparison const& comparison);

/// A line of JSON for each change. Pure.
std::string diff_ndjson(Comparison const& comparison);

} // namespace rmqha::cmd
