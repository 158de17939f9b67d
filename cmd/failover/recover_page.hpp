#pragma once

#include "base/advice.hpp"
#include "recover/rescue.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace rmqha::cmd {

/// What a recovery has done, or in a dry run would do.
struct RecoveryReport {
    struct Entry {
        procedure::Step step;
        std::vector<std::string> commands;
        std::string problem; ///< why it failed
    };
    std::string what; ///< "rabbit@a", "cluster prod"
    bool dry_run = false;
    std::vector<Entry> entries;
    std::vector<std::string> waits{}; ///< of a dry run: what would be waited for
    std::optional<procedure::Stuck> stuck;
    std::vector<std::string> remedy{}; ///< the command lines that its remedy ends with
    recover::Facts const& facts;
    recover::RescuePlan plan{};                   ///< with --lost: what becomes of each queue
    std::vector<std::string> given_up{};          ///< nodes that the cluster is without
    bool complete = true;                         ///< of a dry run: false if more steps follow that are not known yet
    std::vector<recover::ReplicaGroup> emptied{}; ///< see recover::Outcome
    bool has_doubts = false; ///< `monitor check` has findings that no recovery mends, or could not be run
    std::optional<recover::Comparison> comparison{};
    std::vector<recover::ReplicaGroup> damaged{}; ///< see recover::damaged_queues()
    bool abridges = false;                        ///< long Erlang expressions, also in a dry run
};

/// A line for each queue that --lost costs something, and their number for those that lose nothing.
std::string rescue_plan_page(recover::RescuePlan const& plan);

base::Advice recovery_page(RecoveryReport const& report);
nlohmann::ordered_json recovery_json(RecoveryReport const& report);

/// What keeps clients from the pods although the nodes are back; empty if nothing does.
base::Advice left_to_undo(RecoveryReport const& report);

} // namespace rmqha::cmd
