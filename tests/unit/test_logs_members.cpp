#include "logs/members.hpp"
#include "support/catch.hpp"

#include <vector>

using namespace rmqha;
using logs::text_of;

namespace {

std::vector<std::string> members_of(std::string_view line)
{
    std::vector<std::string> found;
    for (logs::Members members(line); auto const member = members.next();) {
        found.push_back(std::string(member->name) + "=" + std::string(member->value));
    }
    return found;
}

} // namespace

TEST_CASE("the members of a JSON line are told apart, those within others aside")
{
    using Found = std::vector<std::string>;
    CHECK(members_of(R"({"a":"1", "b" : 2 ,"c":{"a":[3,"}"]},"d":[{"a":4},5],"e":null})") ==
          Found{R"(a="1")", "b=2", R"(c={"a":[3,"}"]})", R"(d=[{"a":4},5])", "e=null"});
    CHECK(members_of(R"({"a":"say \"a\\","b":true})") == Found{R"(a="say \"a\\")", "b=true"});
    CHECK(members_of(R"({"a":1,"b":"cut of)") == Found{"a=1", R"(b="cut of)"});
    for (auto const* const other :
         {"", "{", "{}", "{\"", "{\"a", "{\"a\"", "{\"a\":", "{\"foo\",[1]}", "[1]", "a", "{1:2}"}) {
        CHECK(members_of(other).empty());
    }
}

TEST_CASE("the text of a JSON value has no escapes")
{
    CHECK(text_of(R"("a\n\"b\"\\\/\t\u00e9\ud83d\udc07")") == "a\n\"b\"\\/\t\xC3\xA9\xF0\x9F\x90\x87");
    CHECK(text_of(R"("cut \u00)") == "cut \xEF\xBF\xBD");
    CHECK(text_of("12.5") == "12.5");
    CHECK(text_of("null").empty());
    CHECK(text_of("[111, 107,10]") == "ok\n");
}
