#pragma once

#include "cmd/cli/options.hpp"

#include "base/advice.hpp"
#include "output/table.hpp"
#include "site/pair.hpp"

namespace rmqha::cmd {

void add_site_setup(Command site);
void add_site_status(Command site);
void add_site_run(Command site);
void add_site_switch(Command site);
void add_site_remove(Command site);

/// --active and --standby.
void add_pair(Command command, site::PairNames& names);

/// Throws Error(usage) unless two different contexts are named, and no option names a single cluster or vhost.
site::PairNames const& checked(Context& context, site::PairNames const& names);

/// For a question: "sites east and west".
std::string pair_title(site::Pair& pair);

/// For a word of site::verdict_on().
output::Cell coverage_cell(std::string_view verdict);

/// Wrapped text with a line end. Lines after the first are indented by `indent`.
std::string site_paragraph(base::Advice const& text, output::Layout layout, std::size_t indent = 0);

} // namespace rmqha::cmd
