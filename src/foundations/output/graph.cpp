#include "output/graph.hpp"

#include "output/text.hpp"

#include <fmt/format.h>

#include <array>
#include <cctype>

namespace rmqha::output {
namespace {

constexpr auto* k_marked_fill = "#fde0e0";
constexpr auto* k_marked_border = "#c00000";

/// Graphviz reads backslashes and HTML entities in labels.
std::string dot_label(std::vector<std::string> const& lines)
{
    std::string label = "\"";
    for (auto const& line : lines) {
        label += &line == lines.data() ? "" : "\\n";
        for (char const c : escaped(line)) {
            label += c == '&' ? "&amp;" : c == '"' || c == '\\' ? std::string{'\\', c} : std::string{c};
        }
    }
    return label + '"';
}

/// Mermaid reads HTML, Markdown, formulas and icons in labels, so punctuation is written as entity codes, except where
/// it only joins the parts of a name.
std::string mermaid_label(std::vector<std::string> const& lines)
{
    auto const is_plain = [](unsigned char c) { return c >= 0x80 || std::isalnum(c) != 0; };
    std::string label = "\"";
    for (auto const& line : lines) {
        label += &line == lines.data() ? "" : "<br>";
        auto const text = escaped(line);
        for (std::size_t at = 0; at < text.size(); ++at) {
            auto const c = static_cast<unsigned char>(text[at]);
            bool const joins = std::string_view(".-_/").contains(text[at]) && at > 0 &&
                               is_plain(static_cast<unsigned char>(text[at - 1])) &&
                               is_plain(static_cast<unsigned char>(text[at + 1]));
            label += is_plain(c) || c == ' ' || c == ',' || joins ? std::string{text[at]} : fmt::format("#{};", c);
        }
    }
    return label + '"';
}

} // namespace

std::string dot_text(Graph const& graph)
{
    constexpr std::array k_shapes{"shape=box, style=filled", R"(shape=box, style="filled,rounded")",
                                  "shape=hexagon, style=filled"};
    constexpr std::array k_fills{"#ffffff", "#dcebfa", "#eeeeee"};
    constexpr std::array k_lines{"solid", "dashed", "bold"};
    auto text = fmt::format("digraph {{\n  graph [label={}, labelloc=t, rankdir=LR, fontname=Helvetica]\n"
                            "  node [fontname=Helvetica]\n  edge [fontname=Helvetica, fontsize=11]\n",
                            dot_label({graph.title}));
    for (std::size_t i = 0; i < graph.nodes.size(); ++i) {
        auto const& node = graph.nodes[i];
        auto const shape = static_cast<std::size_t>(node.shape);
        text += fmt::format("  n{} [label={}, {}, fillcolor=\"{}\", color=\"{}\"]\n", i, dot_label(node.lines),
                            k_shapes.at(shape), node.is_marked ? k_marked_fill : k_fills.at(shape),
                            node.is_marked ? k_marked_border : "black");
    }
    for (auto const& edge : graph.edges) {
        text += fmt::format("  n{} -> n{} [label={}, style={}]\n", edge.from, edge.to, dot_label(edge.lines),
                            k_lines.at(static_cast<std::size_t>(edge.line)));
    }
    return text + "}\n";
}

std::string mermaid_text(Graph const& graph)
{
    constexpr std::array<std::pair<char const*, char const*>, 3> k_brackets{{{"[", "]"}, {"([", "])"}, {"{{", "}}"}}};
    constexpr std::array k_arrows{"-->", "-.->", "==>"};
    auto text = fmt::format("flowchart LR\n  %% {}\n  classDef marked fill:{},stroke:{},color:#000\n",
                            mermaid_label({graph.title}), k_marked_fill, k_marked_border);
    for (std::size_t i = 0; i < graph.nodes.size(); ++i) {
        auto const& node = graph.nodes[i];
        auto const [open, close] = k_brackets.at(static_cast<std::size_t>(node.shape));
        text += fmt::format("  n{}{}{}{}{}\n", i, open, mermaid_label(node.lines), close,
                            node.is_marked ? ":::marked" : "");
    }
    for (auto const& edge : graph.edges) {
        text += fmt::format("  n{} {}{} n{}\n", edge.from, k_arrows.at(static_cast<std::size_t>(edge.line)),
                            edge.lines.empty() ? "" : "|" + mermaid_label(edge.lines) + "|", edge.to);
    }
    return text;
}

bool is_graph_text(std::string const& text)
{
    return (text.starts_with("digraph {\n  graph [label=") && text.contains("  edge [fontname=Helvetica,")) ||
           (text.starts_with("flowchart LR\n  %% ") && text.contains("\n  classDef marked fill:"));
}

} // namespace rmqha::output
