#include "output/table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <set>
#include <stdexcept>
#include <string_view>
#include <utility>

namespace rmqha::output {

namespace {

constexpr int k_gap = 2;
constexpr int k_indent = 4;    ///< of text below its row
constexpr int k_narrowest = 8; ///< a name cut below this tells nothing
constexpr int k_readable = 24; ///< text in lines shorter than this is tedious to read

int total(std::vector<int> const& widths)
{
    return std::accumulate(widths.begin(), widths.end(), k_gap * (static_cast<int>(widths.size()) - 1));
}

/// Narrows the widest column that may give some of its width, until all fit or none may: those of text as long as they
/// can be read well, or with `names_too` every one that is not to stay whole.
void narrow(std::vector<int>& widths, std::vector<Table::Column> const& columns, int width, bool names_too)
{
    while (total(widths) > width) {
        int* widest = nullptr;
        for (std::size_t i = 0; i < widths.size(); ++i) {
            bool const gives = columns[i].wraps || (names_too && columns[i].shrinkable);
            int const least = std::max(names_too ? k_narrowest : k_readable, display_width(columns[i].heading));
            if (gives && widths[i] > least && (widest == nullptr || widths[i] > *widest)) {
                widest = &widths[i];
            }
        }
        if (widest == nullptr) {
            return;
        }
        --*widest;
    }
}

/// The widths that fit into `width`; without the last column when its text has to go below the rows.
std::vector<int> fitted(std::vector<int> const& wanted, std::vector<Table::Column> const& columns, int width)
{
    auto widths = wanted;
    narrow(widths, columns, width, false);
    if (total(widths) > width && columns.size() > 1 && columns.back().wraps && !columns.back().shrinkable) {
        widths.assign(wanted.begin(), wanted.end() - 1);
        narrow(widths, columns, width, false);
    }
    narrow(widths, columns, width, true);
    return widths;
}

/// Where to cut the texts of a column too long for `width`, as the columns kept of their end: in the middle, unless
/// keeping more of one side tells more of them apart.
int tail_of(std::vector<std::vector<Cell>> const& rows, std::size_t column, int width)
{
    std::set<std::string_view> names;
    for (auto const& row : rows) {
        names.insert(row[column].text);
    }
    int best = 0;
    std::size_t most = 0;
    for (int const tail : {(width - 1) / 2, 0, width * 2 / 3, width - 2}) {
        std::set<std::string> different;
        for (auto const name : names) {
            different.insert(cut(name, width, tail));
        }
        if (different.size() > most) {
            most = different.size();
            best = tail;
        }
    }
    return best;
}

char const* code_of(Style style)
{
    switch (style) {
    case Style::good:
        return "\033[32m";
    case Style::warning:
        return "\033[33m";
    case Style::bad:
        return "\033[1;31m";
    case Style::faint:
        return "\033[2m";
    case Style::plain:
        break;
    }
    return "";
}

/// One line of a cell, padded to its column's width. The padding stays outside the colour.
std::string padded(std::string const& text, Style style, Align align, int width, bool color)
{
    std::string const padding(static_cast<std::size_t>(std::max(0, width - display_width(text))), ' ');
    auto const shown = styled(text, style, color);
    return align == Align::right ? padding + shown : shown + padding;
}

struct Grid {
    std::vector<int> widths; ///< one less than there are columns when the last one's text goes below
    std::vector<int> tails;  ///< see tail_of()
    int width = 0;
    bool color = false;
};

bool says_something(Cell const& cell)
{
    return !cell.text.empty() && cell.text != "-";
}

/// Its heading within a text.
std::string label_of(Table::Column const& column)
{
    auto label = column.heading;
    std::ranges::transform(label, label.begin(), [](unsigned char c) { return std::tolower(c); });
    return label;
}

/// A row, in as many lines as its tallest cell takes.
std::string lines_of(std::vector<Cell> const& cells, std::vector<Table::Column> const& columns, Grid const& grid)
{
    std::vector<std::vector<std::string>> texts;
    std::size_t height = 1;
    for (std::size_t i = 0; i < grid.widths.size(); ++i) {
        auto const& text = cells[i].text;
        int const width = grid.widths[i];
        texts.push_back(columns[i].wraps ? wrap(text, width) : std::vector{cut(text, width, grid.tails[i])});
        height = std::max(height, texts[i].size());
    }
    std::string result;
    for (std::size_t at = 0; at < height; ++at) {
        std::string line;
        for (std::size_t i = 0; i < texts.size(); ++i) {
            line +=
                std::string(i == 0 ? 0 : k_gap, ' ') + padded(at < texts[i].size() ? texts[i][at] : "", cells[i].style,
                                                              columns[i].align, grid.widths[i], grid.color);
        }
        line.erase(line.find_last_not_of(' ') + 1);
        result += line + '\n';
    }
    auto const& last = cells.back();
    if (texts.size() < cells.size() && says_something(last)) {
        for (auto const& line : wrap(label_of(columns.back()) + ": " + last.text, std::max(k_readable, grid.width - k_indent))) {
            result += std::string(k_indent, ' ') + styled(line, last.style, grid.color) + '\n';
        }
    }
    return result;
}

/// "rabbit@mq-0.mq-nodes.prod" to "mq-0", and "rabbit1@localhost" to "rabbit1", as far as the names still differ.
void shorten_nodes(std::vector<std::vector<Cell>>& rows, std::size_t column)
{
    std::set<std::string> all;
    std::set<std::string> names;
    std::set<std::string> hosts;
    auto const halves = [](std::string const& node) {
        auto const at = node.find('@');
        auto const host = node.substr(at + 1);
        bool const is_address = host.find_first_not_of("0123456789.") == std::string::npos;
        return std::pair(node.substr(0, at), is_address ? host : host.substr(0, host.find('.')));
    };
    for (auto const& row : rows) {
        if (auto const& node = row[column].text; node.find('@') != std::string::npos && all.insert(node).second) {
            names.insert(halves(node).first);
            hosts.insert(halves(node).second);
        }
    }
    bool const by_host = hosts.size() == all.size() && !hosts.contains("localhost");
    for (auto& row : rows) {
        if (auto& node = row[column].text; all.contains(node) && (by_host || names.size() == all.size())) {
            node = by_host ? halves(node).second : halves(node).first;
        }
    }
}

} // namespace

Table::Table(std::vector<Column> columns) : m_columns(std::move(columns)) {}

void Table::add(std::vector<Cell> row)
{
    if (row.size() > m_columns.size()) {
        throw std::logic_error("table: a row with more cells than columns");
    }
    row.resize(m_columns.size());
    for (auto& cell : row) {
        cell.text = escaped(cell.text);
    }
    m_rows.push_back(std::move(row));
}

std::vector<int> Table::wanted_widths() const
{
    std::vector<int> wanted;
    for (std::size_t i = 0; i < m_columns.size(); ++i) {
        wanted.push_back(display_width(m_columns[i].heading));
        for (auto const& row : m_rows) {
            wanted[i] = std::max(wanted[i], display_width(row[i].text));
        }
    }
    return wanted;
}

/// Text in the last column may take several lines, and an empty one is left out anyway.
bool Table::is_too_wide(int width) const
{
    auto widths = wanted_widths();
    if (m_columns.back().wraps && !m_columns.back().shrinkable) {
        bool const is_empty = std::ranges::none_of(m_rows, says_something, [](auto const& row) { return row.back(); });
        widths.back() = is_empty ? -k_gap : std::min(widths.back(), k_readable);
    }
    return total(widths) > width;
}

std::string Table::condense(Layout layout)
{
    std::string shared;
    for (std::size_t i = 0; i < m_columns.size() && m_columns.size() > 1 && is_too_wide(layout.width);) {
        auto const differs = [&](auto const& row) { return row[i].text != m_rows.front()[i].text; };
        if (!m_columns[i].folds || std::ranges::any_of(m_rows, differs)) {
            ++i;
            continue;
        }
        shared += fmt::format("{} {} {}", shared.empty() ? "in every row:" : ",", label_of(m_columns[i]), m_rows.front()[i].text);
        for (auto& row : m_rows) {
            row.erase(row.begin() + static_cast<std::ptrdiff_t>(i));
        }
        m_columns.erase(m_columns.begin() + static_cast<std::ptrdiff_t>(i));
    }
    for (std::size_t i = 0; i < m_columns.size(); ++i) {
        if (m_columns[i].has_nodes && is_too_wide(layout.width)) {
            shorten_nodes(m_rows, i);
        }
    }
    return shared;
}

std::string Table::render(Layout layout) const
{
    auto const may_give = [](Column const& one) { return one.folds || one.has_nodes; };
    if (m_rows.empty() || std::ranges::none_of(m_columns, may_give) || !is_too_wide(layout.width)) {
        return render_as_it_is(layout);
    }
    auto condensed = *this;
    auto const shared = condensed.condense(layout);
    auto text = condensed.render_as_it_is(layout);
    for (auto const& line : shared.empty() ? std::vector<std::string>{} : wrap(shared, layout.width)) {
        text += styled(line, Style::faint, layout.color) + '\n';
    }
    return text;
}

std::string Table::render_as_it_is(Layout layout) const
{
    auto const wanted = wanted_widths();
    Grid grid{
        .widths = fitted(wanted, m_columns, layout.width), .tails = {}, .width = layout.width, .color = layout.color};
    for (std::size_t i = 0; i < grid.widths.size(); ++i) {
        grid.tails.push_back(grid.widths[i] < wanted[i] ? tail_of(m_rows, i, grid.widths[i]) : 0);
    }

    std::vector<Cell> headings;
    for (auto const& column : m_columns) {
        headings.emplace_back(column.heading, Style::faint);
    }
    if (grid.widths.size() < m_columns.size()) { // its text below the rows has a label
        headings.back().text.clear();
    }
    auto result = lines_of(headings, m_columns, grid);
    for (auto const& row : m_rows) {
        result += lines_of(row, m_columns, grid);
    }
    return result;
}

std::string styled(std::string const& text, Style style, bool color)
{
    if (!color || style == Style::plain || text.empty()) {
        return text;
    }
    return code_of(style) + text + "\033[0m";
}

} // namespace rmqha::output
