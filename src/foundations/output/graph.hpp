#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace rmqha::output {

/// A drawing of boxes and arrows, from left to right. Its texts may hold anything: they stay text.
struct Graph {
    enum class Shape { box, rounded, hexagon };
    enum class Line { solid, dashed, bold };
    struct Node {
        std::vector<std::string> lines;
        Shape shape = Shape::box;
        bool is_marked = false; ///< in red
    };
    struct Edge {
        std::size_t from = 0; ///< places in `nodes`
        std::size_t to = 0;
        std::vector<std::string> lines{};
        Line line = Line::solid;
    };

    std::string title{};
    std::vector<Node> nodes{};
    std::vector<Edge> edges{};
};

/// For Graphviz.
std::string dot_text(Graph const& graph);
/// A flowchart of Mermaid.
std::string mermaid_text(Graph const& graph);

/// Whether it begins as dot_text() or mermaid_text() would.
bool is_graph_text(std::string const& text);

} // namespace rmqha::output
