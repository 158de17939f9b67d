#include "output/graph.hpp"
#include "support/catch.hpp"

using rmqha::output::Graph;

TEST_CASE("names stay text in a graph", "[output]")
{
    Graph const graph{.title = "a\nb",
                      .nodes = {{.lines = {R"("] <b>&lt; \N)", "order.paid"}, .is_marked = true}, {.lines = {"end"}}},
                      .edges = {{.from = 0, .to = 1, .lines = {"*|#"}, .line = Graph::Line::dashed}}};
    auto const dot = dot_text(graph);
    CHECK_THAT(dot, Catch::Contains(R"(n0 [label="\"] <b>&amp;lt; \\N\norder.paid",)"));
    CHECK_THAT(dot, Catch::Contains(R"(n0 -> n1 [label="*|#", style=dashed])"));
    auto const mermaid = mermaid_text(graph);
    CHECK_THAT(mermaid, Catch::Contains("%% \"a#92;nb\"\n"));
    CHECK_THAT(mermaid, Catch::Contains(R"(n0["#34;#93; #60;b#62;#38;lt#59; #92;N<br>order.paid"]:::marked)"));
    CHECK_THAT(mermaid, Catch::Contains(R"(n0 -.->|"#42;#124;#35;"| n1)"));
}
