#include "bundle/redactor.hpp"
#include "support/catch.hpp"

using rmqha::bundle::Redactor;

TEST_CASE("secrets are taken out of a log, in every form that the broker writes")
{
    auto const* const line =
        GENERATE("uri amqp://ann:planted@host/", R"({password,<<"planted">>})", "cookie hash : planted",
                 "{encrypted,\n 12:00 [error]    <<\"planted\">>}", "it was planted-before, too");
    Redactor redactor;
    redactor.setting("default_pass", "planted-before");
    CHECK_THAT(redactor.text(line, Redactor::Text::log), !Catch::Contains("planted") && Catch::Contains("***"));
}
