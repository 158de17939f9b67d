#include "base/error.hpp"
#include "support/catch.hpp"
#include "transfer/misreading.hpp"

using namespace rmqha;

namespace {

std::string meant_by(std::string const& condition)
{
    auto const found = transfer::misreadings_of(transfer::Selection({condition}));
    return found.empty() ? "" : found.front().meant_text();
}

} // namespace

TEST_CASE("a value that looks like syntax gets the spelling that was probably meant")
{
    CHECK(meant_by(R"(type!="invoice")") == "--where 'type!=invoice'");
    CHECK(meant_by("type == “invoice”") == "--where type=invoice");
    CHECK(meant_by("body!~'time out'") == "--where 'body!~time out'");
    CHECK(meant_by("type=~^inv") == "--where 'type~^inv'");
    CHECK(meant_by("type!=shop.*") == R"(--where 'type!~^shop\..*$')");
    CHECK(meant_by(R"(type!="a" AND age>1h)") == "--where 'type!=a' --where 'age>1h'");
    CHECK(meant_by("type!=a,b") == "--where 'type!~^(a|b)$'");
    CHECK(meant_by("type=a or b") == "--where 'type~^(a|b)$'");
    CHECK(meant_by("body~a || type=b") == "--where 'body~a', and another run with --where type=b");
}

TEST_CASE("so do the lists and wildcards of other languages")
{
    for (auto const* const list : {R"(type!=["a","b"])", "type!=('a', 'b')", "type!={a,b}", "type!=a b"}) {
        CAPTURE(list);
        CHECK(meant_by(list) == "--where 'type!~^(a|b)$'");
    }
    for (auto const* const list : {"type!~a,b", "type!~a or b", R"(type!~a\|b)", "type!~[a,b]"}) {
        CAPTURE(list);
        CHECK(meant_by(list) == "--where 'type!~a|b'");
    }
    for (auto const* const value : {"type!=(a)", "type!=a;", "type!=a "}) {
        CAPTURE(value);
        CHECK(meant_by(value) == "--where 'type!=a'");
    }
    for (auto const* const pattern : {"type~/a/", "type~%a%", "type~a|"}) {
        CAPTURE(pattern);
        CHECK(meant_by(pattern) == "--where 'type~a'");
    }
    CHECK(meant_by("type!=a%") == "--where 'type!~^a.*$'");
}

TEST_CASE("ordinary values and regular expressions raise no doubt")
{
    for (auto const* const condition :
         {"type!=invoice", "age>1h", "header.tenant", "body~fish and chips", "type~^(a|b).*$",
          R"(body~"state":"failed")", "header.error=no route, giving up", R"(body={"a":1,"b":2})", "type=\"",
          "type!~^a{1,2}$", "type!~[a-z,]", "header.error!=no route"}) {
        CAPTURE(condition);
        CHECK(meant_by(condition).empty());
    }
}

TEST_CASE("a doubtful or empty value is refused, with the way to mean it")
{
    for (auto const* const condition : {"type!=", "type=", "header.tenant!~", R"(type="invoice")"}) {
        CAPTURE(condition);
        CHECK_THROWS_AS(transfer::refuse_misreadings(transfer::Selection({condition})), base::Error);
    }
    CHECK_NOTHROW(transfer::refuse_misreadings(transfer::Selection({"header.tenant", "type!=invoice"})));
}
