#include "logs/outputs.hpp"

#include <algorithm>
#include <array>

namespace rmqha::logs {
namespace {

constexpr std::array k_ends_of_process{Kind::boot_failed,  Kind::setting_refused,   Kind::port_taken,
                                       Kind::name_taken,   Kind::name_unknown,      Kind::cookie_exposed,
                                       Kind::flag_missing, Kind::database_corrupt,  Kind::disk_full,
                                       Kind::files_out,    Kind::cluster_disagrees, Kind::peers_timeout,
                                       Kind::killed};

} // namespace

void Outputs::add_log(std::size_t node, Time first)
{
    auto& known = m_logs.try_emplace(node, first).first->second;
    known = std::min(known, first);
}

bool Outputs::counts(Event const& event)
{
    constexpr auto k_same_failure = std::chrono::seconds(2);
    constexpr std::size_t k_most_recent = 100;
    auto const log = m_logs.find(event.node);
    if (log == m_logs.end() || std::ranges::count(k_ends_of_process, event.kind) == 0) {
        return log == m_logs.end() || !event.is_of_output;
    }
    // The lines of "BOOT FAILED" are printed one by one, and then logged together.
    bool const lacks_reason = event.kind == Kind::boot_failed && event.detail.empty();
    if (event.is_of_output && (lacks_reason || event.time < log->second - std::chrono::hours(24))) {
        return false;
    }
    while (m_recent.size() > k_most_recent ||
           (!m_recent.empty() && m_recent.front().time < event.time - k_same_failure)) {
        m_recent.pop_front();
    }
    bool const is_known = std::ranges::any_of(m_recent, [&](Event const& one) {
        return (event.is_of_output || one.is_of_output) && one.node == event.node && one.kind == event.kind &&
               one.subject == event.subject;
    });
    m_recent.push_back(event);
    return !is_known;
}

} // namespace rmqha::logs
