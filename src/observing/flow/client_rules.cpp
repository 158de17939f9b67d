#include "base/advice.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "flow/codes.hpp"
#include "flow/diagnosis.hpp"
#include "flow/phrases.hpp"

#include <fmt/format.h>

namespace rmqha::flow {

void add_login_problems(Evidence const& evidence, std::vector<Problem>& out)
{
    constexpr std::uint64_t k_least_failures = 5; // people mistype
    std::uint64_t failures = 0;
    auto longest = Time::duration::zero();
    for (auto const& entry : evidence.facts.failed_logins) {
        if (auto const* const progress = evidence.history.find(logins_progress_key(entry.first))) {
            failures += progress->held - progress->delivered;
            longest = std::max(longest, progress->stalled_for());
        }
    }
    if (failures >= k_least_failures || evidence.facts.are_logins_failing) {
        out.push_back(
            {.code = k_logins_failing,
             .subject = "clients",
             .evidence =
                 failures < k_least_failures
                     ? "logins are failing now, and connections have been refused for the last minute"
                     : fmt::format("{} failed in the last {}", base::counted(failures, "login"), span_text(longest)),
             .remedy = "the logs name the users and hosts: " + base::command("rmqha failover diagnose --since 1h")});
    }
}

void add_usage_problems(Evidence const& evidence, std::vector<Problem>& out)
{
    std::map<std::string, std::size_t> places; // of each owner's problem
    for (auto const& limit : evidence.facts.usage_limits) {
        if (limit.used < limit.most) {
            continue;
        }
        auto const subject = fmt::format(R"({} "{}")", limit.is_of_user ? "user" : "vhost", limit.owner);
        auto const things = limit.key.substr(limit.key.find('-') + 1);
        auto const text =
            fmt::format("{} {} is reached, so new {} are refused", limit.key, base::format_count(limit.most), things);
        if (auto const [place, is_new] = places.try_emplace(subject, out.size()); !is_new) {
            out[place->second].evidence += "; " + text;
            continue;
        }
        out.push_back({.code = k_limit_reached,
                       .subject = subject,
                       .evidence = text,
                       .remedy = "look for a leak, or raise the limit: " +
                                 (things == "queues" ? base::command("rmqha queue list --vhost {}", limit.owner)
                                  : limit.is_of_user ? base::command("rmqha client list --of-user {}", limit.owner)
                                                     : base::command("rmqha client list --only-vhost {}", limit.owner)),
                       .vhost = limit.is_of_user ? "" : limit.owner});
    }
}

} // namespace rmqha::flow
