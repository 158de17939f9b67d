#include "config/saved_document.hpp"
#include "support/catch.hpp"

#include <fmt/format.h>

using rmqha::config::plain_document;

TEST_CASE("no-break spaces become spaces between values, and stay within them", "[config]")
{
    auto const* const space = "\xC2\xA0";
    for (auto const* const literal : {R"("a{0}\"{0}")", R"('a{0}\')", "\"\"\"a\"{0}\n\"\"\"\"", "# it's{0}\n"}) {
        auto const text = fmt::format(fmt::runtime(literal), space);
        CHECK(plain_document(fmt::format("a{0}={0}{1}{0}b", space, text)) == "a = " + text + " b");
    }
    CHECK(plain_document(fmt::format("{}\"open\\", space)) == " \"open\\");
}

TEST_CASE("a document of PowerShell is read", "[config]")
{
    CHECK(plain_document(std::string("\xff\xfe{\0\xa0\0}\0", 8)) == "{ }");
}
