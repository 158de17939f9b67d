#include "alerts/sending.hpp"

#include "alerts/alerts.hpp"
#include "alerts/hooks.hpp"
#include "base/advice.hpp"
#include "config/option_file.hpp"
#include "http/transport.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::alerts {
namespace {

constexpr base::milliseconds k_alertmanager_time = std::chrono::seconds(1);

/// The URL for messages: without user and password.
std::string shown(std::string const& url)
{
    auto const start = url.find("://") + 3;
    auto const at = url.rfind('@', url.find('/', start));
    return at == std::string::npos || at < start ? url : url.substr(0, start) + url.substr(at + 1);
}

/// Whether it is Alertmanager's own answer, which has no body (up to 0.15 it said "success"), and not the page of a
/// proxy or a login.
bool is_own_answer(std::string const& body)
{
    return body.find_first_not_of(" \t\r\n") == std::string::npos ||
           (body.starts_with('{') && body.contains("\"success\""));
}

/// Empty when it was taken.
std::string trouble_in(http::Result const& result)
{
    if (auto const* fault = std::get_if<http::Fault>(&result)) {
        return fault->reason;
    }
    constexpr std::size_t k_most = 200;
    auto const& response = std::get<http::Response>(result);
    bool const accepted = response.status / 100 == 2;
    if (accepted && is_own_answer(response.body)) {
        return {};
    }
    auto const line = response.body.substr(0, std::min(response.body.find_first_of("\r\n"), k_most));
    return fmt::format("{} {}{}{}", accepted ? "unexpected answer" : "it answered", response.status,
                       line.empty() ? "" : ": ", line);
}

/// One that does not take it is found UNKNOWN.
std::vector<health::Finding> tell_alertmanagers(session::Session& session, Receivers const& receivers,
                                                health::Report const& report, base::TimePoint deadline)
{
    std::vector<health::Finding> problems;
    auto const not_told = [&](std::string const& url, std::string const& trouble, base::Advice const& remedy) {
        problems.push_back({"ALERTMANAGER", health::Severity::unknown, health::k_check_itself,
                            fmt::format("cannot send alerts to the Alertmanager at {}: {}", shown(url), trouble),
                            remedy, "check"});
    };
    std::vector<http::Request> requests;
    for (auto const& url : receivers.alertmanagers) {
        auto const base = url.substr(0, url.find_last_not_of('/') + 1);
        requests.push_back({.method = "POST",
                            .url = base + "/api/v2/alerts",
                            .body = alerts_json(report, receivers.lifetime,
                                                receivers.per_queue ? QueueAlerts::each : QueueAlerts::shared),
                            .tls = {.cacert = receivers.cacert},
                            .connect_timeout = k_alertmanager_time});
    }
    if (!receivers.token_file.empty()) {
        try {
            auto const token = config::read_token("--alertmanager-token-file", receivers.token_file);
            std::for_each(requests.begin(), requests.end(), [&](auto& request) { request.bearer_token = token; });
        } catch (base::Error const& error) { // read each time: tokens are renewed
            not_told(receivers.alertmanagers.front(), error.what(), error.hint());
            return problems;
        }
    }
    auto const results = http::make_curl_transport()->perform(requests, deadline, session.stop);
    for (std::size_t i = 0; i < results.size(); ++i) {
        if (auto const trouble = trouble_in(results[i]); !trouble.empty()) {
            not_told(receivers.alertmanagers[i], trouble,
                     "check its address, that it is running, and that no proxy or login page answers instead");
        }
    }
    return problems;
}

} // namespace

base::milliseconds time_for(Receivers const& receivers)
{
    base::milliseconds time{0};
    if (!receivers.alertmanagers.empty()) {
        time += k_alertmanager_time;
    }
    if (!receivers.commands.empty()) {
        time += receivers.commands_time;
    }
    return time;
}

std::vector<health::Finding> tell(session::Session& session, Receivers const& receivers, health::Report& report,
                                  base::TimePoint deadline)
{
    std::vector<health::Finding> problems;
    if (!receivers.alertmanagers.empty()) {
        problems = tell_alertmanagers(session, receivers, report,
                                      std::min(deadline, session.clock.now() + k_alertmanager_time));
    }
    auto const failed =
        run_hooks(session, report.untold, std::min(deadline, session.clock.now() + receivers.commands_time));
    problems.insert(problems.end(), failed.begin(), failed.end());
    return problems;
}

} // namespace rmqha::alerts
