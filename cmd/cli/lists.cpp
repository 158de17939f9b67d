#include "cmd/cli/lists.hpp"

#include "cmd/cli/unused_input.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace rmqha::cmd {
namespace {

void warn_if_json(Command command, char const* option)
{
    command.add_check([option](Context& context) {
        if (!context.wants_table()) {
            warn_if_typed(context, option, "JSON has all keys; for plain text, leave out --format");
        }
    });
}

} // namespace

void add_list_formats(Command command, ListStyle& style)
{
    command.add_flag("--no-headers", style.no_headers,
                     "print bare values with tabs between them, and plain numbers; with --format csv, omit the header");
    command.set_list();
    warn_if_json(command, "--no-headers");
}

void add_list_options(Command command, ListStyle& style, std::vector<std::string> const& names)
{
    auto const help = names.empty() ? "columns to show, in this order; the CSV header has their names"
                                    : fmt::format("columns to show, in this order: {}", fmt::join(names, ", "));
    command.add_text("--columns", style.columns, "A,B", help).delimiter(',').suggest(names);
    warn_if_json(command, "--columns");
    add_list_formats(command, style);
}

void answer_list(Context& context, output::List list, ListStyle const& style, base::Advice const& if_empty)
{
    auto& console = context.console;
    list.choose(style.columns);
    if (context.wants_csv()) {
        auto const text = list.csv(!style.no_headers);
        console.answer(console.answers_to_terminal() ? output::escaped_lines(text) : text);
    } else if (style.no_headers) {
        console.answer(list.values());
    } else if (list.empty()) {
        console.note(if_empty);
    } else {
        console.answer(std::move(list).table(console.layout()));
    }
}

} // namespace rmqha::cmd
