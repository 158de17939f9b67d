#pragma once

#include "cmd/cli/options.hpp"

#include "base/advice.hpp"
#include "output/list.hpp"

#include <string>
#include <vector>

// What all list commands share: --columns, --no-headers and --format csv.
namespace rmqha::cmd {

struct ListStyle {
    std::vector<std::string> columns;
    bool no_headers = false;
};

/// Adds --no-headers, and lets the command take --format csv. `style` must live as long as the option tree.
void add_list_formats(Command command, ListStyle& style);
/// The same with --columns. `names` are for help and completion; empty: they depend on the arguments.
void add_list_options(Command command, ListStyle& style, std::vector<std::string> const& names);

/// Answers with a table, CSV or bare values. In place of an empty table it notes `if_empty`.
void answer_list(Context& context, output::List list, ListStyle const& style, base::Advice const& if_empty);

} // namespace rmqha::cmd
