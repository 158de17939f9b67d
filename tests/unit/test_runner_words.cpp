#include "base/error.hpp"
#include "runner/tool.hpp"
#include "runner/words.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"

using namespace rmqha;
using Words = std::vector<std::string>;

TEST_CASE("a command's words are those that a shell would make of it", "[runner]")
{
    auto const [text, words] = GENERATE(table<std::string, Words>({
        {"service rabbitmq-server start", {"service", "rabbitmq-server", "start"}},
        {"  a\t'b  c' \"d 'e'\"f ", {"a", "b  c", "d 'e'f"}},
        {R"(a\ b "\"" '' '$HOME')", {"a b", "\"", "", "$HOME"}},
    }));
    CHECK(runner::parse_words(text, "--runner-start") == words);
}

TEST_CASE("an error does not repeat long Erlang expressions", "[runner]")
{
    std::string const expressions(300, 'x');
    CHECK_THROWS_WITH(runner::require_success({.status = 70, .output = {}, .errors = "Error: badarg\n"}, "rabbit@a",
                                              {"rabbitmqctl", "eval", expressions}, "rabbitmqctl eval " + expressions),
                      "rabbit@a: rabbitmqctl eval ... ended with 70: badarg");
}

TEST_CASE("what only a shell could do is refused", "[runner]")
{
    auto const* const text = GENERATE("a; b", "a | b", "a $HOME", "a \"$(b)\"", "a > b", "a *", "a 'b", "", "''");
    auto const error = test::error_of([&] { runner::parse_words(text, "--runner-start"); });
    CHECK(error.code() == base::ExitCode::usage);
    CHECK_THAT(error.what(), Catch::StartsWith("--runner-start: "));
}

TEST_CASE("a node's name stays in the word it is filled into", "[runner]")
{
    CHECK(runner::words_for({"run", "{host}", "X={node}{node}", "{other}"}, "rabbit@a b") ==
          Words{"run", "a b", "X=rabbit@a brabbit@a b", "{other}"});
    CHECK(runner::words_for({"{node}"}, "{host}@{node}") == Words{"{host}@{node}"}); // nothing in it is filled in again
}
