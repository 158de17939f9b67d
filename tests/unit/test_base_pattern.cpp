#include "base/pattern.hpp"
#include "policy/pattern.hpp"
#include "support/catch.hpp"

using namespace rmqha;

TEST_CASE("a pattern for names matches these and no others", "[base]")
{
    std::vector<std::string> const names{"a.b", "(x|y)*", "[^\\]{1}$?+", "two\nlines", "Grüße"};
    policy::Pattern const pattern(
        base::pattern_for(names, GENERATE(base::Escaping::readable, base::Escaping::plain_ascii)));
    for (auto const& name : names) {
        CHECK(pattern.matches(name));
        CHECK_FALSE(pattern.matches(name + "x"));
    }
    CHECK_FALSE(pattern.matches("a-b"));
    CHECK_FALSE(pattern.matches("x"));
}
