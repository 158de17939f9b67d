#include "setup/export.hpp"
#include "setup/secrets.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/setup_samples.hpp"

using namespace rmqha;

namespace {

std::string upstream(std::string const& value)
{
    return R"(vhosts = ["/"]
parameters = [{ component = "federation-upstream", name = "u", value = { )" +
           value + " } }]";
}

/// "before -> after" of the one field that differs.
std::string shown_change(std::string const& before, std::string const& after, setup::Variables const& variables = {})
{
    auto const fields = setup::masked_differences(test::desired(upstream(before)).objects.back(),
                                                  test::desired(upstream(after), variables).objects.back());
    REQUIRE(fields.size() == 1);
    return fields.front().before + " -> " + fields.front().after;
}

std::string filled_uri(std::string const& uri, std::string const& value)
{
    return field_of(test::desired(upstream("uri = \"" + uri + '"'), {{"v", {value}}}).objects.back(), "value");
}

} // namespace

TEST_CASE("passwords in URIs are not shown", "[setup]")
{
    for (auto const& [uri, shown] :
         {std::pair{"amqp://u:p@w@h/v", "amqp://u:***@h/v"},
          {"amqp://u:ab/c d+=@h:5672", "amqp://u:***@h:5672"},
          {"amqp://u:a?b=c@h", "amqp://u:***@h"},
          {"amqps://h:9?keyfile=/a@b&password=p&x=1", "amqps://h:9?keyfile=/a@b&password=***&x=***"},
          {"amqps://u:p@h/v?password=q", "amqps://u:***@h/v?password=***"},
          {"amqp://u@h:5672", "amqp://u@h:5672"}}) {
        CHECK(shown_change("uri = \"amqp://\"", fmt::format("uri = \"{}\"", uri)) ==
              fmt::format(R"("amqp://" -> "{}")", shown));
    }
    CHECK(shown_change("password = \"old\"", "password = \"new\"") == R"("***" -> "***")");
}

TEST_CASE("a secret variable is hidden wherever it goes, and so is what it replaces", "[setup]")
{
    setup::Variables const variables{{"s", {.value = "guest", .secret = true}}, {"host", {"b"}}};
    CHECK(shown_change(R"(uri = "amqp://guest:old@a")", R"(uri = "amqp://guest:${s}@${host}")", variables) ==
          R"("amqp://guest:***@a" -> "amqp://guest:***@b")");
    CHECK(shown_change(R"(note = "k-old")", R"(note = "k-${s}")", variables) == R"("***" -> "k-***")");

    auto const object =
        test::desired(upstream(R"(uri = "amqp://u:${s}@h")"), {{"s", {"a/b \"c", true}}}).objects.back();
    CHECK(setup::masked_text(R"(bad "amqp://u:a%2Fb%20%22c@h", a/b "c, a/b \"c)", object.secrets) ==
          R"(bad "amqp://u:***@h", ***, ***)");
}

TEST_CASE("a variable is encoded for its place in a URI, unless it is valid there", "[setup]")
{
    CHECK(filled_uri("amqp://u:${v}@h", "a/b c:%") == R"({"uri":"amqp://u:a%2Fb%20c%3A%25@h"})");
    CHECK(filled_uri("amqp://u:${v}@h", "p%40w+=") == R"({"uri":"amqp://u:p%40w+=@h"})");
    CHECK(filled_uri("amqp://${v}@h", "u:p") == R"({"uri":"amqp://u:p@h"})");
    CHECK(filled_uri("amqp://u:p@${v}/x", "h:5673") == R"({"uri":"amqp://u:p@h:5673/x"})");
    CHECK(filled_uri("amqp://h/${v}", "/") == R"({"uri":"amqp://h/%2F"})");
    CHECK(filled_uri("amqps://h?password=${v}", "a&b+") == R"({"uri":"amqps://h?password=a%26b%2B"})");
    CHECK(filled_uri("${v}", "amqp://u:p@h/v") == R"({"uri":"amqp://u:p@h/v"})");
}

TEST_CASE("an export has a variable for every password", "[setup]")
{
    auto const state = test::desired(upstream(R"(uri = "amqps://u:HIDE1@h?keyfile=/k&password=HIDE2")") + R"(
global_parameters = [{ name = "sync", value = { username = "u", password = "HIDE3" } }])");
    for (auto const& exported : {setup::to_toml(state), setup::to_definitions(state, "4.2.5")}) {
        CHECK_THAT(exported.text, !Catch::Contains("HIDE") && Catch::Contains("u:${u-password}@h"));
        CHECK(exported.variables == std::vector<std::string>{"sync-password", "u-password", "u-password-2"});
    }
}

TEST_CASE("errors in a file quote no password", "[setup]")
{
    for (auto const& file : {std::pair{"s.json", R"({"users":[{"name":"a","password":"HIDE\q"}]})"},
                             {"s.json", R"({"users":[{"name":"a","password":"HIDE)"},
                             {"s.toml", R"(users = [{ name = "a", plain_text_password = "HIDE${x" }])"},
                             {"s.toml", R"(users = [{ name = "a", plain_text_password = "a${HIDE}" }])"},
                             {"s.toml", R"(users = [{ name = "a", plain_text_password = tHIDE }])"},
                             {"s.toml", R"(users = [{ name = "a", hashing_algorithm = "${s}" }])"}}) {
        auto const error = test::error_of([&] {
            setup::parse_setup(file.second, {.path = file.first, .variables = {{"s", {"HIDE", true}}}});
        });
        CHECK(error.code() == base::ExitCode::data);
        CHECK_THAT(error.what() + error.hint().text(), !Catch::Contains("HID"));
    }
}

TEST_CASE("an empty source of a password is refused", "[setup]")
{
    std::string const key = GENERATE("password_file", "password_command", "password_variable", "plain_text_password");
    CHECK_THROWS_WITH(test::desired(fmt::format(R"(users = [{{ name = "a", {} = "${{v}}" }}])", key), {{"v", {""}}}),
                      Catch::EndsWith(key + " is empty"));
    CHECK_THROWS_WITH(
        setup::parse_setup(fmt::format(R"({{"users": [{{"name": "a", "{}": ""}}]}})", key), {.path = "s"}),
        Catch::EndsWith(key + " is empty"));
    CHECK(setup::parse_setup(R"({"users": [{"name": "a", "password": ""}, {"name": "b", "password_hash": ""}]})",
                             {.path = "s"})
              .objects.size() == 2);
}

TEST_CASE("a URI that the broker would quote in its log is not sent to it", "[setup]")
{
    auto const obstacles = [](std::string const& uri) {
        return setup::plan_of(test::desired(upstream("uri = " + uri)), {}, {}).obstacles.size();
    };
    for (auto const* const uri :
         {"'amqp://u:a/b@h'", "'amqp://u:a#b@h'", "'u:p@h:5672'", "['amqp://', 'amqp://u:a?b@h']"}) {
        CHECK(obstacles(uri) == 1);
    }
    for (auto const* const uri : {"'amqp://u:a%2Fb+=@h/v'", "'amqp://h:5672/a@b'", "'amqps://h?password=a/b'"}) {
        CHECK(obstacles(uri) == 0);
    }
}
