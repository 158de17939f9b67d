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
    if (failures >= k_least_failures) {
        out.push_back(
            {.code = k_logins_failing,
             .subject = "clients",
             .evidence = fmt::format("{} failed in the last {}", base::counted(failures, "login"), span_text(longest)),
             .remedy = "the logs name the users and hosts: rmqha failover diagnose --since 1h"});
    }
}

} // namespace rmqha::flow
