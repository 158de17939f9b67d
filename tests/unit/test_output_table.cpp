#include "output/table.hpp"
#include "support/catch.hpp"

using namespace rmqha;
using output::Align;
using output::Style;
using output::Table;

TEST_CASE("a table's columns are as wide as their widest cell, numbers to the right, nothing behind a line's end",
          "[output]")
{
    Table table({{"node"}, {"queues", Align::right}, {"note"}});
    table.add({"rabbit@a", "7", "ok"});
    table.add({"b", "1,234"});
    CHECK(table.render({.width = 80}) == "node      queues  note\n"
                                         "rabbit@a       7  ok\n"
                                         "b          1,234\n");
}

TEST_CASE("a table too wide cuts the column that may shrink and no other, in the middle", "[output]")
{
    Table table({{"name", Align::left, true}, {"messages", Align::right}});
    table.add({"orders.of.the.whole.world", "123456789012"});
    CHECK(table.render({.width = 30}) == "name                  messages\n"
                                         "orders.o…e.world  123456789012\n");
}

TEST_CASE("of two columns that may shrink the wider one loses letters first", "[output]")
{
    Table table({{"a", Align::left, true}, {"b", Align::left, true}});
    table.add({"0123456789", "0123456789abcdef"});
    CHECK(table.render({.width = 24}) == "a           b\n"
                                         "0123456789  012345…bcdef\n");
    CHECK(table.render({.width = 1}) == "a         b\n"
                                        "0123…789  0123…def\n");
}

TEST_CASE("names are cut where that tells them apart", "[output]")
{
    auto const shown = [](std::string const& one, std::string const& other) {
        Table table({{"n", Align::left, true}});
        table.add({one});
        table.add({other});
        return table.render({.width = 12});
    };
    CHECK(shown("orders-of-europe-17", "orders-of-europe-18") == "n\norders…pe-17\norders…pe-18\n");
    CHECK(shown("rabbit@n1.example.com", "rabbit@n2.example.com") == "n\nrabbit@n1.e…\nrabbit@n2.e…\n");
    CHECK(shown("orders-europe-a-retry", "orders-europe-b-retry") == "n\nord…-a-retry\nord…-b-retry\n");
}

TEST_CASE("text goes on below in its column, before any name is cut", "[output]")
{
    Table table({{"name", Align::left, true}, {.heading = "why", .wraps = true}, {"n", Align::right}});
    table.add({"orders", {"the policy says fifty, and the queue three", Style::bad}, "1"});
    table.add({"invoices", "-", "20"});
    CHECK(table.render({.width = 40}) == "name      why                          n\n"
                                         "orders    the policy says fifty, and   1\n"
                                         "          the queue three\n"
                                         "invoices  -                           20\n");
    CHECK_THAT(table.render({.width = 40, .color = true}),
               Catch::Contains("\n          \033[1;31mthe queue three\033[0m\n"));
    CHECK(table.render({.width = 100'000}) == "name      why                                          n\n"
                                              "orders    the policy says fifty, and the queue three   1\n"
                                              "invoices  -                                           20\n");
}

TEST_CASE("a last column that would go below its rows with nothing in it is left out", "[output]")
{
    output::Table table({{.heading = "NAME"}, {.heading = "FINDINGS", .wraps = true}});
    table.add({std::string(30, 'n'), "-"});
    CHECK(table.render({.width = 32}) == "NAME\n" + std::string(30, 'n') + "\n");
}

TEST_CASE("where there is no room for the last column's text it goes below its row", "[output]")
{
    Table table({{"name", Align::left, true}, {.heading = "why", .wraps = true}});
    table.add({"orders.of.europe", {"the policy says fifty, and the queue three", Style::bad}});
    table.add({"invoices", "-"});
    CHECK(table.render({.width = 40}) == "name\n"
                                         "orders.of.europe\n"
                                         "    why: the policy says fifty, and the\n"
                                         "    queue three\n"
                                         "invoices\n");
    CHECK_THAT(table.render({.width = 40, .color = true}), Catch::EndsWith("\n    \033[1;31mqueue three\033[0m\ninvoices\n"));
    CHECK(table.render({.width = 1}) == "name\n"
                                        "orde…ope\n"
                                        "    why: the policy says\n"
                                        "    fifty, and the queue\n"
                                        "    three\n"
                                        "invoices\n");
}

TEST_CASE("text wraps at blanks, and a word too long behind a mark or anywhere", "[output]")
{
    using Lines = std::vector<std::string>;
    CHECK(output::wrap("", 5).empty());
    CHECK(output::wrap("one two", 7) == Lines{"one two"});
    CHECK(output::wrap("one two three", 7) == Lines{"one two", "three"});
    CHECK(output::wrap("a 1,234", 5) == Lines{"a", "1,234"});
    CHECK(output::wrap("dead-letter-exchange", 13) == Lines{"dead-letter-", "exchange"});
    CHECK(output::wrap("x-abcdefgh", 8) == Lines{"x-abcdef", "gh"});
    CHECK(output::wrap("注文番号", 5) == Lines{"注文", "番号"});
    CHECK(output::wrap("注文", 1) == Lines{"注", "文"});
    CHECK(output::wrap("abe\u0301d", 3) == Lines{"abe\u0301", "d"});
}

TEST_CASE("wide characters count two columns and combining ones none", "[output]")
{
    CHECK(output::display_width("abc") == 3);
    CHECK(output::display_width("注文") == 4);
    CHECK(output::display_width("e\u0301") == 1);
    CHECK(output::display_width("ü…") == 2);
    CHECK(output::display_width("🐇") == 2);
    CHECK(output::display_width("\xff\xfe") == 2);

    Table table({{"name"}, {"n", Align::right}});
    table.add({"注文", "1"});
    table.add({"ab", "2"});
    CHECK(table.render({.width = 80}) == "name  n\n"
                                         "注文  1\n"
                                         "ab    2\n");
}

TEST_CASE("a wide character is cut away whole", "[output]")
{
    CHECK(output::cut("注文番号", 8) == "注文番号");
    CHECK(output::cut("注文番号", 7) == "注文番…");
    CHECK(output::cut("注文番号", 6) == "注文…");
    CHECK(output::cut("abc", 0).empty());
    CHECK(output::cut("注文番号", 7, 2) == "注文…号");
    CHECK(output::cut("注文番号", 7, 3) == "注…番号");
    CHECK(output::cut("abcde\u0301f", 4, 1) == "ab…f");
    CHECK(output::cut("abcde\u0301f", 4, 2) == "a…e\u0301f");
}

TEST_CASE("control characters, direction marks and broken UTF-8 in a cell are shown escaped", "[output]")
{
    CHECK(output::escaped("a\nb\tc\x1b[31m") == "a\\nb\\tc\\x1b[31m");
    CHECK(output::escaped("\u202egpj.exe") == "\\u202egpj.exe");
    CHECK(output::escaped("\u009b") == "\\u009b");
    CHECK(output::escaped("ok \xc3\x28 \xed\xa0\x80") == "ok \\xc3( \\xed\\xa0\\x80");
    CHECK(output::escaped("\xc0\xaf\xf4\x90\x80\x80") == "\\xc0\\xaf\\xf4\\x90\\x80\\x80");
    CHECK(output::escaped("größe 注文 🐇") == "größe 注文 🐇");
    CHECK(output::escaped_lines("a\nb\rc") == "a\nb\\rc");

    Table table({{"name"}});
    table.add({"two\nlines"});
    CHECK(table.render({.width = 80}) == "name\ntwo\\nlines\n");
}

TEST_CASE("colour surrounds a cell's text but not its padding", "[output]")
{
    Table table({{"state"}, {"x"}});
    table.add({{"up", Style::good}, "1"});
    table.add({{"paused", Style::bad}, "2"});
    auto const text = table.render({.width = 80, .color = true});
    CHECK(text.find("\033[32mup\033[0m      1\n") != std::string::npos);
    CHECK(text.find("\033[1;31mpaused\033[0m  2\n") != std::string::npos);
    CHECK(output::styled("x", Style::bad, false) == "x");
}

TEST_CASE("a table without rows is its headings", "[output]")
{
    Table const table({{"name"}, {"state"}});
    CHECK(table.empty());
    CHECK(table.render({.width = 80}) == "name  state\n");
}

TEST_CASE("what all rows share leaves a table before a name is cut", "[output]")
{
    using rmqha::output::Table;
    auto const render = [](std::string const& second_leader, int width) {
        Table table({Table::shared("VHOST"), {.heading = "NAME", .shrinkable = true}, Table::nodes("LEADER", true)});
        table.add({"openstack", "notifications.info", "rabbit@mq-0.mq-nodes.prod"});
        table.add({"openstack", "conductor", second_leader});
        return table.render({.width = width});
    };
    CHECK(render("rabbit@mq-1.mq-nodes.prod", 30) == "NAME                LEADER\n"
                                                     "notifications.info  mq-0\n"
                                                     "conductor           mq-1\n"
                                                     "in every row: vhost openstack\n");
    CHECK(render("rabbit@mq-0.mq-nodes.prod", 30) == "NAME\nnotifications.info\nconductor\n"
                                                     "in every row: vhost openstack,\nleader\nrabbit@mq-0.mq-nodes.prod\n");
    CHECK_THAT(render("rabbit@mq-0.mq-nodes.test", 45), Catch::Contains("rabbit@mq-0.mq-nodes.test"));
    CHECK_THAT(render("rabbit@mq-0.mq-nodes.prod", 80), Catch::StartsWith("VHOST      NAME"));
}
