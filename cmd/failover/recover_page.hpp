#pragma once

#include "recover/procedure.hpp"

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
};

std::string recovery_page(RecoveryReport const& report);
nlohmann::ordered_json recovery_json(RecoveryReport const& report);

} // namespace rmqha::cmd
