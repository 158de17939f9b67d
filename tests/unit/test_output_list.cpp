#include "base/error.hpp"
#include "output/list.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"

using namespace rmqha;
using output::Field;
using output::List;

namespace {

List list_of(std::string const& name, Field const& count)
{
    List list({{"name", {"NAME"}},
               {"messages", {"MESSAGES"}},
               {"on-node", {"NODE"}, List::Default::not_in_table},
               {"memory", {"MEMORY"}, List::Default::nowhere}});
    list.add({name, count, "a", Field::number("2 KiB", "2048")});
    return list;
}

std::string csv_of(std::string const& name)
{
    auto list = list_of(name, Field::count(0));
    list.choose({"name"});
    return list.csv(false);
}

} // namespace

TEST_CASE("a list has plain numbers for programs, and the columns that its table hides", "[output]")
{
    auto list = list_of("orders", Field::count(1'234'567));
    CHECK(list.csv(true) == "name,messages,on-node\norders,1234567,a\n");
    CHECK(list.values() == "orders\t1234567\ta\n");
    auto const table = std::move(list).table({});
    CHECK(table == "NAME    MESSAGES\norders  1,234,567\n");
}

TEST_CASE("a count that is not known is not 0 in a list", "[output]")
{
    auto const list = list_of("", Field::count(std::nullopt, "?"));
    CHECK(list.csv(false) == ",,a\n");
    CHECK(list.values() == "-\t?\ta\n");
}

TEST_CASE("columns come in the order in which they are chosen", "[output]")
{
    auto list = list_of("orders", Field::number("-1", "-1"));
    list.choose({"MEMORY", "on_node", "messages"});
    CHECK(list.csv(true) == "memory,on-node,messages\n2048,a,-1\n");
    CHECK(test::error_of([&] { list.choose({"mesages"}); }).hint().text().ends_with(R"(Did you mean "messages"?)"));
}

TEST_CASE("names stay text in CSV and in bare values", "[output]")
{
    CHECK(csv_of("=1+1") == "'=1+1\n");
    CHECK(csv_of(" @sum") == "' @sum\n");
    CHECK(csv_of("-1") == "'-1\n");
    CHECK(csv_of("'a") == "''a\n");
    CHECK(csv_of("a\x1b[2J\tb") == "\"" + output::escaped("a\x1b[2J") + "\tb\"\n");
    CHECK(!csv_of("a\x1b[2J").contains('\x1b'));
    CHECK(csv_of("a;=1") == "\"a;=1\"\n");
    CHECK(csv_of("say \"a,\nb\"") == "\"say \"\"a,\nb\"\"\"\n");
    CHECK(csv_of("") == "\"\"\n");
    CHECK(list_of("a\tb\nc", Field::count(1)).values() == "a\\tb\\nc\t1\ta\n");
}
