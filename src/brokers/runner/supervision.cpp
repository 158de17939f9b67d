#include "runner/supervision.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::runner {

bool is_check_broken(std::vector<Readiness> const& containers)
{
    return std::ranges::none_of(containers,
                                [](auto const& one) { return one.is_ready || one.is_enforced || one.is_early; });
}

std::string to_text(Supervision const& supervision)
{
    auto text = fmt::format("{}: {}", supervision.supervisor, supervision.state);
    if (!supervision.result.empty()) {
        text += "; its last run ended with " + supervision.result;
    }
    text += supervision.unmask.empty() ? "" : "; its unit is masked";
    text += supervision.refusal.empty() ? "" : "; " + supervision.refusal;
    text += supervision.is_bypassed ? "; something else has started the node" : "";
    if (supervision.restarts > 0) {
        text +=
            supervision.restarts == 1 ? "; restarted once" : fmt::format("; restarted {} times", supervision.restarts);
    }
    return text;
}

bool CrashWatch::has_crashed(Supervision const& now)
{
    if (now.run == m_earlier_run) {
        return false;
    }
    m_restarts = std::min(m_restarts.value_or(now.restarts), now.restarts); // a new pod counts from 0
    return now.backing_off || now.restarts > *m_restarts;
}

} // namespace rmqha::runner
