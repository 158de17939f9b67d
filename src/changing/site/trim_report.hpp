#pragma once

#include "site/message_traits.hpp"
#include "site/probe.hpp"

namespace rmqha::site {

/// What `site run` last saw of the active site. It is kept at the standby, so it outlives the active site.
struct TrimReport {
    std::string process{}; ///< "host (pid 123)"
    std::uint64_t epoch = 0;
    std::chrono::system_clock::time_point time{};
    std::uint64_t buffered = 0;                   ///< messages that had not crossed the links
    std::uint64_t uncovered = 0;                  ///< messages that may have no copy for another reason
    std::uint64_t backlog = 0;                    ///< messages in the covered queues
    bool is_complete = true;                      ///< every queue reported its length
    std::string failure{};                        ///< of a vhost, whose figures are then older
    std::map<QueueKey, std::string> obstacles{};  ///< why copies are kept
    std::map<QueueKey, std::uint64_t> uncopied{}; ///< unfinished messages that were seen to get no copy
    std::map<QueueKey, MessageTraits> traits{};   ///< of the copies that it holds, where they have any
    std::set<QueueKey> unbound{}; ///< only read: where releases up to 0.6.0 kept what read_unbound() has
};

/// Nothing if there is none of this epoch. Both throw Error.
std::optional<TrimReport> read_trim_report(Site& standby, std::uint64_t epoch);
void write_trim_report(Site& standby, TrimReport const& report);

} // namespace rmqha::site
