#include "management/problem.hpp"

#include "base/json.hpp"
#include "http/layers.hpp"
#include "release/features.hpp"

#include <fmt/core.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace rmqha::management {
namespace {

Problem problem_of_fault(http::Fault const& fault)
{
    auto const kind = fault.kind == http::FaultKind::timed_out      ? Problem::Kind::silent
                      : fault.kind == http::FaultKind::unknown_host ? Problem::Kind::unknown_host
                                                                    : Problem::Kind::unreachable;
    auto const cause = fault.kind == http::FaultKind::tunnel              ? Problem::Cause::tunnel
                       : fault.detail == http::FaultDetail::certificate   ? Problem::Cause::certificate
                       : fault.detail == http::FaultDetail::not_connected ? Problem::Cause::not_connected
                                                                          : Problem::Cause::other;
    return {kind, fault.reason, cause, fault.hint};
}

std::string text_of(nlohmann::json const& body, char const* key)
{
    auto const found = body.is_object() ? body.find(key) : body.end();
    return found != body.end() && found->is_string() ? found->get<std::string>() : std::string();
}

Problem problem_of_401(http::Result const& result, std::string const& reason)
{
    if (http::is_login_refused(result)) {
        return {Problem::Kind::credentials, "user or password refused"};
    }
    if (reason == "Not management user") {
        return {Problem::Kind::permission, "user lacks the monitoring tag (has no management tag at all)"};
    }
    if (reason == "Not monitor user") {
        return {Problem::Kind::permission, "user lacks the monitoring tag"};
    }
    if (reason == "Not administrator user") {
        return {Problem::Kind::permission, "user lacks the administrator tag", Problem::Cause::not_administrator};
    }
    return {Problem::Kind::permission, reason.empty() ? "user lacks a permission" : reason};
}

Problem::Cause cause_in(std::string_view reason)
{
    // A name comes before these words, and may contain them.
    if (reason.ends_with(" not empty")) {
        return Problem::Cause::not_empty;
    }
    if (reason.ends_with(" in use")) {
        return Problem::Cause::in_use;
    }
    return reason.find("Stats in management UI are disabled") != std::string_view::npos
               ? Problem::Cause::statistics_disabled
               : Problem::Cause::other;
}

} // namespace

std::optional<Problem> problem_in(http::Result const& result, int also_fine)
{
    if (auto const* fault = std::get_if<http::Fault>(&result)) {
        return problem_of_fault(*fault);
    }
    auto const& response = std::get<http::Response>(result);
    if (response.status == 200 || response.status == also_fine) {
        return std::nullopt;
    }
    auto const body = base::parsed_json<nlohmann::json>(response.body);
    std::string const reason = text_of(body, "reason");
    if (response.status == 401) {
        return response.refusal.empty() ? problem_of_401(result, reason)
                                        : Problem{Problem::Kind::credentials, response.refusal, Problem::Cause::token};
    }
    if (response.status == 404) {
        return Problem{Problem::Kind::not_supported, "not supported by this broker"};
    }
    if (reason.contains("{badrpc,nodedown}")) { // in an Erlang stack
        return Problem{Problem::Kind::failed, "its node is down"};
    }
    return Problem{Problem::Kind::failed, reason.empty() ? fmt::format("HTTP status {}", response.status) : reason,
                   response.status == 500 && reason.empty() ? Problem::Cause::crash : cause_in(reason)};
}

std::optional<http::Response> denial_of(Whoami const& user, std::string_view path, std::string_view version)
{
    constexpr std::array k_of_administrators{"/api/definitions", "/api/users", "/api/permissions",
                                             "/api/topic-permissions"};
    constexpr std::array k_of_policymakers{"/api/parameters", "/api/global-parameters"};
    auto const has = [&](char const* tag) { return std::ranges::count(user.tags, tag) > 0; };
    auto const is_asked = [&](char const* start) { return path.starts_with(start); };
    auto const denial = [](char const* reason) {
        return http::Response{401, fmt::format(R"({{"error":"not_authorised","reason":"{}"}})", reason)};
    };
    if (user.tags.empty() || has("administrator")) { // a user without tags gets no answer to whoami
        return std::nullopt;
    }
    if (std::ranges::any_of(k_of_administrators, is_asked) ||
        (is_asked("/api/feature-flags") && !release::has(version, release::Feature::flags_for_monitoring))) {
        return denial("Not administrator user");
    }
    if (!has("policymaker") && std::ranges::any_of(k_of_policymakers, is_asked)) {
        return denial("User not authorised to access object");
    }
    return std::nullopt;
}

} // namespace rmqha::management
