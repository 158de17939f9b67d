#include "output/html.hpp"

#include <fmt/format.h>

namespace rmqha::output {
namespace {

// The policy lets scripts and styles of the page run, and nothing be fetched.
constexpr char const* k_head = R"(<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'">
<title>{}</title>
<style>
:root {{ color-scheme: light dark; --ink: #1c2430; --paper: #fff; --faint: #5f6a78; --line: #d6dbe1; --good: #2e8540;
  --bad: #c12e2a; }}
@media (prefers-color-scheme: dark) {{ :root {{ --ink: #e4e8ee; --paper: #14181e; --faint: #93a0b0; --line: #333c48;
  --good: #5fbf77; --bad: #ff7b73; }} }}
body {{ font: 15px/1.45 system-ui, sans-serif; color: var(--ink); background: var(--paper); margin: 0 auto;
  max-width: 1080px; padding: 16px; }}
h1 {{ font-size: 1.5rem; margin: 0 0 .2rem; }} h2 {{ font-size: 1.1rem; margin: 2rem 0 .4rem; }}
.scroll {{ overflow-x: auto; }} table {{ border-spacing: 0; font-variant-numeric: tabular-nums; }}
th, td {{ text-align: right; padding: .2rem .7rem; border-bottom: 1px solid var(--line); white-space: nowrap; }}
th {{ color: var(--faint); font-weight: 500; }} th:first-child, td:first-child {{ text-align: left; }}
.scroll th:first-child, .scroll td:first-child {{ position: sticky; left: 0; background: var(--paper); }}
.good {{ color: var(--good); }} .bad {{ color: var(--bad); }} .faint {{ color: var(--faint); }}
{}</style></head><body>
)";

} // namespace

std::string escaped_html(std::string_view text)
{
    std::string out;
    for (char const letter : text) {
        switch (letter) {
        case '&':
            out += "&amp;";
            break;
        case '<':
            out += "&lt;";
            break;
        case '>':
            out += "&gt;";
            break;
        case '"':
            out += "&quot;";
            break;
        default:
            out += letter;
        }
    }
    return out;
}

std::string html_head(std::string_view title, std::string_view style)
{
    return fmt::format(k_head, escaped_html(title), style);
}

std::string html_row(std::string_view tag, std::vector<std::string> const& cells)
{
    std::string text = "<tr>";
    for (auto const& cell : cells) {
        text += fmt::format("<{0}>{1}</{0}>", tag, escaped_html(cell));
    }
    return text + "</tr>\n";
}

} // namespace rmqha::output
