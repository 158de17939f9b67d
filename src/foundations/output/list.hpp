#pragma once

#include "output/table.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::output {

/// One value of a list, as people read it and as programs do.
struct Field {
    enum class Kind { text, number, missing };

    Field(std::string text = {}, Style style = Style::plain) // NOLINT(google-explicit-constructor): text is the default
        : cell(std::move(text), style)
    {
    }
    Field(char const* text) : cell(text) {} // NOLINT(google-explicit-constructor)

    /// `plain` has no separators and no unit: bytes, seconds, or messages per second.
    static Field number(std::string shown, std::string plain);
    /// There is none ("-"), or it is not known ("?").
    static Field missing(std::string shown = "-", Style style = Style::plain);
    static Field count(std::optional<std::uint64_t> count, std::string const& if_missing = "-");
    static Field text_or_missing(std::string text);

    Cell cell;
    Kind kind = Kind::text;
    std::string plain{};
};

/// The rows of a list command, which become a table, CSV or bare values.
class List {
public:
    /// Where a column stands unless columns are chosen.
    enum class Default { everywhere, not_in_table, nowhere };
    struct Column {
        std::string name;
        Table::Column layout;
        Default shown = Default::everywhere;
    };

    explicit List(std::vector<Column> columns) : m_columns(std::move(columns)) {}

    /// One field for each column.
    void add(std::vector<Field> row) { m_rows.push_back(std::move(row)); }
    bool empty() const noexcept { return m_rows.empty(); }
    std::vector<std::string> names() const;

    /// Shows these columns, in this order. Letter case does not matter, nor "_" for "-". Throws Error(usage).
    void choose(std::vector<std::string> const& names);

    /// Takes the rows, so that a long list is not held twice.
    std::string table(Layout layout) &&;
    /// RFC 4180 with line feeds. Text that a spreadsheet would take for a formula gets an apostrophe in front.
    std::string csv(bool with_header) const;
    /// A line for each row, with tabs between its values. Control characters are escaped.
    std::string values() const;

private:
    std::vector<std::size_t> places(bool for_table) const;

    std::vector<Column> m_columns;
    std::vector<std::vector<Field>> m_rows;
    std::vector<std::size_t> m_chosen;
};

} // namespace rmqha::output
