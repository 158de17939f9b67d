#include "bundle/redactor.hpp"
#include "support/catch.hpp"

#include <nlohmann/json.hpp>

using rmqha::bundle::Redactor;

TEST_CASE("secrets are taken out of a log, in every form that the broker writes")
{
    auto const* const line =
        GENERATE("uri amqp://ann:planted@host/", R"({password,<<"planted">>})", "cookie hash : planted",
                 "{encrypted,\n 12:00 [error]    <<\"planted\">>}", "it was planted-before, too",
                 R"(#{<<"authorization">> => <<"Basic planted">>})", "GET https://h/defs.json?sig=planted failed",
                 R"(response <<"ann planted">> invalid)", "api_key=planted");
    Redactor redactor;
    redactor.setting("default_pass", "planted-before");
    CHECK_THAT(redactor.text(line, Redactor::Text::log), !Catch::Contains("planted") && Catch::Contains("***"));
}

TEST_CASE("a login that is logged as bytes is taken out, also over several lines")
{
    CHECK(Redactor().text("12:00 <0.7.0> response <<97,0,\n12:00 <0.7.0>   97,0,112,119,\n12:00 <0.7.0>   33>> invalid",
                          Redactor::Text::log) ==
          "12:00 <0.7.0> response <<***\n12:00 <0.7.0>   ***\n12:00 <0.7.0>   ***>> invalid");
}

TEST_CASE("a log keeps what diagnose reads")
{
    std::string const line = GENERATE(
        "2026-01-02 03:04:05.678901+00:00 [error] <0.812.0> closing (127.0.0.1:40112 -> 127.0.0.1:5672, vhost: '/')",
        "PLAIN login refused: user 'ann' - invalid credentials", "{inet,{127,0,0,1}} routing_key: orders",
        "no queue 'password-resets' in vhost '/'", "{bad_header,<<22,3,1,2,0,1,0,1>>}");
    CHECK(Redactor().text(line, Redactor::Text::log) == line);
}

TEST_CASE("only real secrets are blanked in other files")
{
    Redactor redactor;
    CHECK(redactor.setting("auth_oauth2.additional_scopes_key", "permissions") == "permissions");
    CHECK(redactor.setting("plugin.cache_key", "customers") == "***");
    CHECK(redactor.setting("plugin.license_key", "'k4f1c9e07b2d85a63' # of 2026") == "***");
    CHECK(redactor.setting("definitions.https.url", "https://h/?sv=2022-11-02&sig=signed%2Bby") ==
          "https://h/?sv=***&sig=***");
    auto definitions = nlohmann::json::parse(R"({"users": [{"name": "ann", "password_hash": "c2FsdGVk"}],
        "parameters": [{"component": "shovel", "name": "tokens", "value": {"src-queue": "bookings"}}],
        "global_parameters": [{"name": "credentials", "value": {"user": "robert", "pass": 12345678}}]})");
    redactor.redact(definitions);
    CHECK(definitions["parameters"][0]["value"]["src-queue"] == "bookings");
    CHECK(redactor.text("permissions customers 2022-11-02 robert") == "permissions customers 2022-11-02 robert");
    CHECK(redactor.text("k4f1c9e07b2d85a63 signed+by c2FsdGVk 12345678") == "*** *** *** ***");
}
