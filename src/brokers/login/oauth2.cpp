#include "login/oauth2.hpp"

#include "base/encoding.hpp"
#include "base/json.hpp"
#include "base/units.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::login {

namespace {

using base::Error;
using base::ExitCode;

/// Servers take the client's login in either place, and some only in one.
enum class ClientLogin { body, header };

http::Request token_request(config::TokenSettings const& settings, base::Credentials const& client, ClientLogin place)
{
    constexpr base::milliseconds k_connect_time = std::chrono::seconds(10);
    http::Request request{.method = "POST",
                          .url = settings.endpoint,
                          .body = "grant_type=client_credentials",
                          .tls = {.cacert = settings.cacert},
                          .connect_timeout = k_connect_time,
                          .content_type = "application/x-www-form-urlencoded"};
    auto const add = [&](char const* name, std::string const& value) {
        request.body += value.empty() ? "" : fmt::format("&{}={}", name, base::percent_encoded(value));
    };
    add("scope", settings.scope);
    add("audience", settings.audience);
    if (place == ClientLogin::body) {
        add("client_id", client.user);
        add("client_secret", client.password);
    } else {
        request.credentials = {.user = base::percent_encoded(client.user),
                               .password = base::percent_encoded(client.password)};
    }
    return request;
}

std::string member_text(nlohmann::json const& object, char const* key)
{
    auto const found = object.find(key);
    return found == object.end() ? "" : found->is_string() ? found->get<std::string>() : base::json_text(*found);
}

[[noreturn]] void fail_with(int status, nlohmann::json const& answer, std::string const& origin,
                            std::string const& secret)
{
    constexpr int k_too_many_requests = 429;
    if (status == k_too_many_requests) {
        throw Error(
            ExitCode::unavailable, origin + ": too many requests (HTTP status 429)",
            "Try again later. Each run of rmqha asks for a token; --token-file or --token-command can reuse one.");
    }
    auto const code = member_text(answer, "error");
    if (status / 100 != 4 || code.empty()) {
        throw Error(status >= 500 ? ExitCode::unavailable : ExitCode::protocol,
                    fmt::format("{}: no token in the answer (HTTP status {})", origin, status),
                    "The URL is token_endpoint in the server's /.well-known/openid-configuration.");
    }
    auto details = member_text(answer, "error_description");
    details = details.contains(secret) ? "" : details.substr(0, details.find_first_of("\r\n"));
    throw Error(ExitCode::denied,
                fmt::format("{}: refused: {}{}{}", origin, code, details.empty() ? "" : ": ", details),
                "Check the client ID (--user), its secret (--password-file), and --token-scope.");
}

} // namespace

Secret request_token(http::Transport& transport, config::TokenSettings const& settings, base::Credentials const& client,
                     base::TimePoint deadline, base::Stop const& stop)
{
    auto const origin = "token endpoint " + settings.endpoint;
    auto const asked = std::chrono::system_clock::now();
    int status = 0;
    nlohmann::json answer;
    for (auto const place : {ClientLogin::body, ClientLogin::header}) {
        auto const result = transport.perform({token_request(settings, client, place)}, deadline, stop).front();
        if (auto const* const fault = std::get_if<http::Fault>(&result)) {
            throw Error(ExitCode::unavailable, fmt::format("{}: {}", origin, fault->reason),
                        fault->kind == http::FaultKind::tls ? "Give the CA of its certificate with --token-cacert."
                                                            : "");
        }
        status = std::get<http::Response>(result).status;
        answer = base::parsed_json<nlohmann::json>(std::get<http::Response>(result).body);
        if (status != 401 && member_text(answer, "error") != "invalid_client") {
            break;
        }
    }
    if (status != 200 || member_text(answer, "access_token").empty()) {
        fail_with(status, answer, origin, client.password);
    }
    auto token = token_in(member_text(answer, "access_token"), origin);
    // Unlike the time in the token, this does not depend on the two clocks being equal.
    if (auto const seconds = base::parse_integer(member_text(answer, "expires_in"), 1, INT32_MAX)) {
        token.expires = asked + std::chrono::seconds(*seconds);
    }
    return token;
}

} // namespace rmqha::login
