#pragma once

#include "config/node.hpp"
#include "failover/token.hpp"
#include "failover/watch.hpp"

#include <filesystem>
#include <vector>

namespace rmqha::failover {

/// What a controller that looks once, from cron, or is alone remembers until the next time.
struct Memory {
    std::vector<Watched> nodes;
    Token token; ///< of one that is alone

    /// $XDG_STATE_HOME/rmqha/failover/HASH.json, one for the same nodes in any order.
    static std::filesystem::path path_for(std::vector<config::Node> const& nodes);
    /// Empty when there is no such file, or it cannot be read as one.
    static Memory load(std::filesystem::path const& file);
    /// Looks of before are in no row with those to come. The nodes stay as they counted.
    void forget_looks();
    /// Throws Error(unavailable).
    void save(std::filesystem::path const& file) const;
};

} // namespace rmqha::failover
