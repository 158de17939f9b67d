#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace rmqha::output {

// Pages for browsers: one file, nothing loaded from elsewhere, light and dark, wide and narrow.

/// Text as it stands between tags and in quoted attributes.
std::string escaped_html(std::string_view text);

/// All before the body's content: colours, type, tables, and what `style` (CSS) adds. The page cannot load anything.
std::string html_head(std::string_view title, std::string_view style = {});
inline constexpr std::string_view k_html_end = "</body></html>\n";

/// A table's row of `tag` ("th" or "td"); the cells are escaped.
std::string html_row(std::string_view tag, std::vector<std::string> const& cells);

} // namespace rmqha::output
