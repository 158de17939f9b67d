#include "base/encoding.hpp"
#include "login/oauth2.hpp"
#include "login/renewed_secret.hpp"
#include "support/error_of.hpp"
#include "support/fake_transport.hpp"
#include "support/recorded.hpp"

using namespace rmqha;
using namespace std::chrono_literals;

namespace {

config::Settings flags_over_context(config::Values const& flags, config::Values const& context)
{
    return config::resolve({{.values = flags}, {.kind = config::SourceKind::file, .values = context}});
}

login::Secret token_from(test::FakeTransport& transport, int status, std::string const& body)
{
    transport.answer("POST", "https://login/token", test::answered(body, status));
    return login::request_token(transport, {.endpoint = "https://login/token", .scope = "a b"}, {"tool", "s&cret"},
                                base::k_never, base::Stop());
}

} // namespace

TEST_CASE("a token says who it is for and when it expires")
{
    auto payload = base::to_base64(R"({"sub":"ops","exp":1000})");
    std::erase(payload, '=');
    auto const token = login::token_in(" Bearer x." + payload + ".y ", "file");
    CHECK(token.text == "x." + payload + ".y");
    CHECK(token.expires == login::WallTime(1000s));
    CHECK(login::claims_of(token.text)->subject == "ops");
    CHECK_FALSE(login::token_in("opaque", "file").expires);
    CHECK_THROWS_WITH(login::token_in(R"({"access_token":"x"})", "file"), "file: this is not a token");
}

TEST_CASE("a token is renewed before it expires, and less often once it has")
{
    login::Secret const token{"t", login::WallTime(1000s)};
    CHECK(login::time_to_renewal(token, login::WallTime(970s)) == 20s);
    CHECK(login::time_to_renewal(token, login::WallTime(1000s)) == 1s);
    CHECK(login::time_to_renewal(token, login::WallTime(9000s)) == 30s);
}

TEST_CASE("a refused password is fetched again, and stays if that fails")
{
    std::vector<std::string> warnings;
    std::string stored = "old";
    auto const fetch = [&](base::TimePoint /*deadline*/, base::Stop const& /*stop*/) {
        return stored.empty() ? throw base::Error(base::ExitCode::config, "no file") : login::Secret{stored};
    };
    login::RenewedSecret secret({"old"}, {.fetch = fetch, .warn = [&](auto const& text) { warnings.push_back(text); }});
    base::Stop const stop;
    CHECK_FALSE(secret.replace("old", stop));
    stored = "new";
    CHECK(secret.replace("old", stop));
    stored.clear();
    CHECK_FALSE(secret.replace("new", stop));
    CHECK_FALSE(secret.replace("new", stop));
    CHECK(secret.current() == "new");
    CHECK(warnings == std::vector<std::string>{"cannot renew the login: no file"});
}

TEST_CASE("the token endpoint gets the client's login in the body, then in the header")
{
    test::FakeTransport transport;
    CHECK(token_from(transport, 200, R"({"access_token":"t","expires_in":"60"})").expires);
    CHECK(transport.asked().back().body ==
          "grant_type=client_credentials&scope=a%20b&client_id=tool&client_secret=s%26cret");
    CHECK_THROWS_WITH(token_from(transport, 401, R"({"error":"invalid_client","error_description":"not s&cret"})"),
                      "token endpoint https://login/token: refused: invalid_client");
    CHECK(transport.asked().back().credentials.password == "s%26cret");
    CHECK(test::error_of([&] { token_from(transport, 200, "<html>"); }).code() == base::ExitCode::protocol);
}

TEST_CASE("the password of a broker's user never goes to a token endpoint, nor a client's secret in clear")
{
    config::Values const context{{"user", {"tool"}}, {"token_endpoint", {"https://login/token"}}};
    CHECK(flags_over_context({}, context).token.endpoint == "https://login/token");
    CHECK(flags_over_context({{"user", {"admin"}}}, context).token.endpoint.empty());
    CHECK(flags_over_context({{"token_file", {"t"}}}, context).token.endpoint.empty());
    CHECK(flags_over_context({{"user", {"admin"}}}, {{"token_file", {"t"}}}).token.file.empty());
    CHECK_THROWS(flags_over_context({{"token_file", {"t"}}, {"password_file", {"p"}}}, {}));
    for (auto const* const url :
         {"http://login/token", "http://localhost.example.com/", "http://localhost@login/", "login"}) {
        CHECK_THROWS(flags_over_context({{"token_endpoint", {url}}}, {}));
    }
}
