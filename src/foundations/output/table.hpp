#pragma once

#include "output/layout.hpp"
#include "output/text.hpp"

#include <string>
#include <vector>

namespace rmqha::output {

enum class Align { left, right };
enum class Style { plain, good, warning, bad, faint };

struct Cell {
    std::string text; ///< UTF-8; control characters are shown escaped
    Style style = Style::plain;

    Cell(std::string t = {}, Style s = Style::plain)
        : text(std::move(t)), style(s) {}                              // NOLINT(google-explicit-constructor)
    Cell(char const* t, Style s = Style::plain) : text(t), style(s) {} // NOLINT(google-explicit-constructor)
};

/// Rows under headings, columns as wide as their widest cell; two blanks between, none at a line's end. A table wider
/// than the width asked for loses no text and no figure: first what all rows have in common is left out of them; then the
/// columns that wrap get narrower; when that is not enough, the last one's text goes below its row, if it wraps; only
/// then are names cut, none below 8 columns.
class Table {
public:
    struct Column {
        std::string heading;
        Align align = Align::left;
        bool shrinkable = false; ///< for names: too long ones are cut, with a "…", so that they still differ
        bool wraps = false;      ///< for text: what is too long goes on in further lines; a name never below its row
        bool folds = false;      ///< if all rows have the same value, it may stand once below the table instead
        bool has_nodes = false;  ///< Erlang node names, which may lose their domain and the half that all share
    };

    /// For a vhost, a type or the like.
    static Column shared(std::string heading) { return {.heading = std::move(heading), .shrinkable = true, .folds = true}; }
    /// For node names. They do not fold where the node is what a row is about.
    static Column nodes(std::string heading, bool folds = false)
    {
        return {.heading = std::move(heading), .shrinkable = true, .folds = folds, .has_nodes = true};
    }

    explicit Table(std::vector<Column> columns);

    /// Cells missing at the end are empty; more cells than columns is a mistake of the caller (std::logic_error).
    void add(std::vector<Cell> row);
    bool empty() const noexcept { return m_rows.empty(); }
    /// The table as lines, each ending in a line feed; the headings too when there are no rows.
    std::string render(Layout layout) const;

private:
    bool is_too_wide(int width) const;
    std::vector<int> wanted_widths() const;
    /// Returns a sentence with the columns that it has taken out.
    std::string condense(Layout layout);
    std::string render_as_it_is(Layout layout) const;

    std::vector<Column> m_columns;
    std::vector<std::vector<Cell>> m_rows;
};

/// `text` in the style's colour when `color`, else as it is.
std::string styled(std::string const& text, Style style, bool color);

} // namespace rmqha::output
