#include "output/list.hpp"

#include "base/error.hpp"
#include "base/spelling.hpp"
#include "base/units.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>

namespace rmqha::output {
namespace {

std::string column_key(std::string name)
{
    std::ranges::transform(name, name.begin(),
                           [](unsigned char c) { return static_cast<char>(c == '_' ? '-' : std::tolower(c)); });
    return name;
}

/// Source for what begins a formula: OWASP, "CSV Injection".
std::string csv_text(std::string_view raw)
{
    std::string text; // a terminal may show the file: of the control characters, only those that CSV can quote stay
    for (auto end = raw.find_first_of("\t\r\n"); end != std::string_view::npos; end = raw.find_first_of("\t\r\n")) {
        text += escaped(raw.substr(0, end)) + raw[end];
        raw.remove_prefix(end + 1);
    }
    text += escaped(raw);
    auto const first = text.find_first_not_of(' ');
    if (first != std::string::npos && std::string_view("=+-@\t\r\n'").contains(text[first])) {
        text.insert(0, 1, '\'');
    }
    if (text.find_first_of(",;\"\t\r\n") == std::string::npos) { // many locales separate by semicolons
        return text;
    }
    std::string quoted = "\"";
    for (char const c : text) {
        quoted.append(c == '"' ? 2 : 1, c);
    }
    return quoted + '"';
}

std::string csv_field(Field const& field)
{
    return field.kind == Field::Kind::text ? csv_text(field.cell.text) : field.plain;
}

/// Never empty: a shell's `read` takes two tabs for one.
std::string bare_value(Field const& field)
{
    if (field.kind == Field::Kind::number) {
        return field.plain;
    }
    return field.cell.text.empty() ? "-" : escaped(field.cell.text);
}

template <typename Item, typename Text>
std::string list_line(std::vector<Item> const& items, std::vector<std::size_t> const& places, char separator, Text text)
{
    std::string line;
    for (auto const place : places) {
        line += text(items.at(place)) + separator;
    }
    line.back() = '\n';
    return line;
}

} // namespace

Field Field::number(std::string shown, std::string plain)
{
    Field field(std::move(shown));
    field.kind = Kind::number;
    field.plain = std::move(plain);
    return field;
}

Field Field::missing(std::string shown, Style style)
{
    Field field(std::move(shown), style);
    field.kind = Kind::missing;
    return field;
}

Field Field::count(std::optional<std::uint64_t> count, std::string const& if_missing)
{
    return count ? number(base::format_count(*count), std::to_string(*count)) : missing(if_missing);
}

Field Field::text_or_missing(std::string text)
{
    return text.empty() ? missing() : Field(std::move(text));
}

std::vector<std::string> List::names() const
{
    std::vector<std::string> names;
    std::ranges::transform(m_columns, std::back_inserter(names), &Column::name);
    return names;
}

void List::choose(std::vector<std::string> const& names)
{
    auto const known = this->names();
    for (auto const& name : names) {
        auto const found = std::ranges::find(known, column_key(name), column_key);
        if (found == known.end()) {
            throw base::Error(base::ExitCode::usage, fmt::format("--columns: no such column \"{}\"", name),
                              fmt::format("Columns: {}.{}", fmt::join(known, ", "), base::did_you_mean(name, known)));
        }
        m_chosen.push_back(static_cast<std::size_t>(found - known.begin()));
    }
}

std::vector<std::size_t> List::places(bool for_table) const
{
    auto places = m_chosen;
    for (std::size_t i = 0; m_chosen.empty() && i < m_columns.size(); ++i) {
        if (m_columns[i].shown == Default::everywhere || (m_columns[i].shown == Default::not_in_table && !for_table)) {
            places.push_back(i);
        }
    }
    return places;
}

std::string List::table(Layout layout) &&
{
    auto const shown = places(true);
    std::vector<Table::Column> columns;
    std::ranges::transform(shown, std::back_inserter(columns), [this](auto place) { return m_columns[place].layout; });
    Table table(columns);
    for (auto& kept : m_rows) {
        auto const row = std::move(kept);
        std::vector<Cell> cells;
        std::ranges::transform(shown, std::back_inserter(cells), [&row](auto place) { return row.at(place).cell; });
        table.add(std::move(cells));
    }
    return table.render(layout);
}

std::string List::csv(bool with_header) const
{
    auto const shown = places(false);
    auto text = with_header ? list_line(m_columns, shown, ',', [](Column const& one) { return one.name; }) : "";
    for (auto const& row : m_rows) {
        auto const line = list_line(row, shown, ',', csv_field);
        text += line == "\n" ? "\"\"\n" : line; // readers skip blank lines
    }
    return text;
}

std::string List::values() const
{
    auto const shown = places(false);
    std::string text;
    for (auto const& row : m_rows) {
        text += list_line(row, shown, '\t', bare_value);
    }
    return text;
}

} // namespace rmqha::output
