#pragma once

#include "incident/peers.hpp"
#include "logs/diagnosis.hpp"
#include "runner/runner.hpp"

#include <set>
#include <string>
#include <vector>

namespace rmqha::incident {

/// A node as it is now.
struct Present {
    std::string node;
    runner::Status status{};
    bool serves = false;
    std::string gap{};        ///< why it is not known whether it does
    std::string last_words{}; ///< of its last start, if that has failed
    std::string cookie{};     ///< a secret; read only for COOKIE-MISMATCH
    bool has_memory_alarm = false;
    bool has_disk_alarm = false;
    std::vector<Blockage> blockages{}; ///< on its way to the nodes that serve; tried if it runs, and does not serve
};

/// All at once. `serving`: those that were seen to take clients. Throws Interrupted.
std::vector<Present> presents_of(runner::Runner& runner, std::vector<std::string> const& nodes,
                                 std::set<std::string> const& serving, logs::LogReader::Patience patience);

/// If a cause needs them. Throws Interrupted.
void add_cookies(std::vector<Present>& nodes, runner::Runner& runner, std::vector<logs::Cause> const& causes,
                 logs::LogReader::Patience patience);

/// Adds NODE-DOWN or a gap for each node that does not serve, and the alarms that began before the logs. Corrects the
/// causes that the present contradicts. Pure.
void add_present(logs::Diagnosis& diagnosis, std::vector<Present> const& nodes, logs::Time now);

} // namespace rmqha::incident
