#include "cmd/cli/alerts.hpp"

#include "serve/endpoint.hpp"
#include "serve/http_server.hpp"
#include "support/catch.hpp"
#include "support/fake_context.hpp"

#include <fmt/format.h>

using namespace rmqha;

namespace {

/// What is found when an Alertmanager answers this with 200.
std::vector<health::Finding> told_with(std::string const& body)
{
    auto listener = serve::listen_at({"127.0.0.1", 0});
    serve::HttpServer const server(std::move(listener.socket),
                                   [&](serve::Request const&) { return serve::Response{.body = body}; });
    alerts::Receivers options;
    options.alertmanagers = {fmt::format("http://127.0.0.1:{}", listener.endpoint.port)};
    test::FakeContext context({});
    health::Report report;
    return alerts::tell(context, options, report, std::chrono::steady_clock::now() + std::chrono::seconds(20));
}

} // namespace

TEST_CASE("only Alertmanager's own answer counts, and not a login page")
{
    CHECK(told_with("").empty());
    CHECK(told_with(R"({"status":"success"})").empty());
    auto const page = told_with("<!DOCTYPE html>\r\n<title>Sign in</title>");
    REQUIRE(page.size() == 1);
    CHECK(page.front().code == "ALERTMANAGER");
    CHECK_THAT(page.front().evidence, Catch::EndsWith("unexpected answer 200: <!DOCTYPE html>"));
}
