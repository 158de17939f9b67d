#pragma once

#include "logs/diagnosis.hpp"

#include "output/layout.hpp"

#include <cstddef>
#include <span>
#include <string>

namespace rmqha::cmd {

struct DiagnosePageOptions {
    output::Layout layout{};
    std::size_t rows = 50; ///< of the timeline, the latest; 0: all
};

/// So many rows of the timeline, the latest; all when `rows` is 0. They stay the diagnosis's.
std::span<logs::Episode const> latest_rows(logs::Diagnosis const& diagnosis, std::size_t rows);

/// What happened in words, with the names of so many objects at most.
std::string event_text(logs::Episode const& episode, std::size_t named);

/// The timeline, then what is behind it and what to do, the likeliest root first, then what was read. Pure.
std::string diagnose_page(logs::Diagnosis const& diagnosis, DiagnosePageOptions const& options);

/// The same as JSON text, schema_version 1; `rows` as above. Pure.
std::string diagnose_json(logs::Diagnosis const& diagnosis, std::size_t rows);

/// A line of JSON for each row and each cause; "type" tells which. Pure.
std::string diagnose_ndjson(logs::Diagnosis const& diagnosis, std::size_t rows);

} // namespace rmqha::cmd
