#include "alerts/hooks.hpp"

#include "base/json.hpp"
#include "base/process.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <utility>

namespace rmqha::alerts {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t k_at_once = 8;
constexpr auto k_news = std::chrono::minutes(10); ///< it is a problem: a command may refuse some for good
constexpr auto k_kept = std::chrono::hours(24);   ///< and so long it is told them again

/// How a command did.
struct Tries {
    std::size_t all = 0;
    std::size_t failed = 0;
    std::string trouble; ///< the first
};

bool was_begun(base::RunResult const& result)
{
    auto const* const error = std::get_if<base::Error>(&result);
    return error == nullptr || error->code() != base::ExitCode::unavailable;
}

/// Empty when it did what it should.
std::string trouble_in(base::RunResult const& result)
{
    if (auto const* error = std::get_if<base::Error>(&result)) {
        return error->what();
    }
    auto const& finished = std::get<base::Finished>(result);
    if (finished.status == 0) {
        return {};
    }
    auto const line = finished.errors.substr(0, finished.errors.find('\n'));
    return fmt::format("exit status {}{}{}", finished.status, line.empty() ? "" : ": ", line);
}

/// Each command in turn, and of its notices the worst first: time may run out before thousands of small ones are told.
/// Of equal ones those it has tried least: one that hangs must not keep the others from being told.
void put_in_turn(std::vector<health::Notice>& notices)
{
    std::ranges::stable_sort(notices, [](health::Notice const& a, health::Notice const& b) {
        return std::pair(b.severity, a.tries) < std::pair(a.severity, b.tries);
    });
    std::map<std::string, int> places;
    std::vector<std::pair<int, health::Notice>> turns;
    for (auto& notice : notices) {
        auto const place = places[notice.command]++;
        turns.emplace_back(place, std::move(notice));
    }
    std::ranges::stable_sort(turns, {}, &std::pair<int, health::Notice>::first);
    std::ranges::transform(turns, notices.begin(), [](auto& turn) { return std::move(turn.second); });
}

/// What the command reads of them: the first one's text, with all objects where there are several.
std::string text_of(std::vector<health::Notice> const& notices, std::vector<std::size_t> const& share)
{
    auto const& first = notices[share.front()].text;
    if (share.size() == 1) {
        return first;
    }
    auto json = base::parsed_json<Json>(first);
    if (!json.is_object()) {
        return first;
    }
    Json objects = Json::array();
    for (auto const place : share) {
        objects.push_back(notices[place].object);
    }
    json["count"] = share.size();
    json["objects"] = std::move(objects);
    return base::json_text(json) + '\n';
}

/// Places of the notices that one run of a command gets: thousands of queues may have one cause.
std::vector<std::vector<std::size_t>> together(std::vector<health::Notice> const& notices)
{
    std::vector<std::vector<std::size_t>> runs;
    std::map<std::pair<std::string, std::string>, std::size_t> shared;
    for (std::size_t i = 0; i < notices.size(); ++i) {
        auto const& notice = notices[i];
        auto const fresh =
            notice.together.empty() || shared.emplace(std::pair(notice.command, notice.together), runs.size()).second;
        if (fresh) {
            runs.push_back({i});
        } else {
            runs[shared.at({notice.command, notice.together})].push_back(i);
        }
    }
    return runs;
}

} // namespace

std::vector<health::Finding> run_hooks(session::Session& session, std::vector<health::Notice>& untold,
                                       base::TimePoint deadline)
{
    put_in_turn(untold);
    auto const shares = together(untold);
    std::vector<base::Command> runs;
    for (auto const& share : shares) {
        runs.push_back({.argv = {"sh", "-c", untold[share.front()].command},
                        .environment = {},
                        .input = text_of(untold, share),
                        .folder = {}});
    }
    auto const results = base::run_all(runs, {.deadline = deadline, .at_once = k_at_once}, session.stop);
    auto const now = session.clock.wall();
    std::map<std::string, Tries> tries;
    std::vector<health::Notice> left;
    std::vector<base::RunResult const*> result_of(untold.size());
    for (std::size_t run = 0; run < shares.size(); ++run) {
        for (auto const place : shares[run]) {
            result_of[place] = &results[run];
        }
    }
    for (std::size_t i = 0; i < untold.size(); ++i) {
        auto& notice = untold[i];
        auto& of_command = tries[notice.command];
        ++of_command.all;
        auto const trouble = trouble_in(*result_of[i]);
        if (trouble.empty()) {
            continue;
        }
        notice.tries += was_begun(*result_of[i]) ? 1 : 0;
        if (notice.since == decltype(notice.since){}) {
            notice.since = now;
        }
        if (now - notice.since < k_news && of_command.failed++ == 0) {
            of_command.trouble = trouble;
        }
        if (now - notice.since < k_kept) {
            left.push_back(std::move(notice));
        }
    }
    untold = std::move(left);
    std::vector<health::Finding> problems;
    for (auto const& [command, tried] : tries) {
        if (tried.failed > 0) {
            problems.push_back({"EXEC", health::Severity::unknown, health::k_check_itself,
                                fmt::format("\"{}\" failed for {} of {} findings: {}", command, tried.failed, tried.all,
                                            tried.trouble),
                                "run the command by hand with a finding as input, and check its output", "check"});
        }
    }
    return problems;
}

} // namespace rmqha::alerts
