#pragma once

#include "logs/cause.hpp"

#include <set>
#include <string>
#include <utility>
#include <vector>

namespace rmqha::logs {

/// What became of a node that others lost, as far as its own log tells.
enum class Fate {
    unknown,   ///< its log is not there, or has nothing about it
    stopped,   ///< it was stopped in order
    restarted, ///< it stopped itself, because of a partition
    not_up,    ///< it had failed to boot
    died,      ///< it ended without a stop and started again later
    silent,    ///< its log ends there: it died, or hangs
    cut_off,   ///< it went on, and lost the others about as they lost it
    hung,      ///< it went on, and noticed much later than they: it had stood still
};

/// A node that others lost, all within two minutes and before one saw it again.
struct Loss {
    std::string node;
    Time first;
    Time last;
    std::set<std::string> by;      ///< who says so
    std::set<std::string> reasons; ///< "net_tick_timeout", "connection_closed"
    bool connection = false;       ///< not only RabbitMQ on it went away
    Fate fate = Fate::unknown;
    std::set<std::string> mutual; ///< of those who say so, whom it lost as well
    std::optional<Time> woke;     ///< when it lost the first of them
};

/// All losses, by time. Pure.
std::vector<Loss> losses_of(Facts const& facts);

/// Nodes that could not see each other: the pairs that lost each other, and what the cluster fell into.
struct Separation {
    Time first;
    Time last;
    std::set<std::pair<std::string, std::string>> pairs; ///< each with the lesser name first
    std::set<std::string> hung;                          ///< those that had stood still
    bool confirmed = false;                              ///< a node says that the metadata went on on both sides
    bool at_start = true;                                ///< none says so but such as started
};
/// Losses that were mutual, and partitions that nodes tell of, within ten minutes of each other. Pure.
std::vector<Separation> separations_of(Facts const& facts, std::vector<Loss> const& losses);

/// The nodes that still saw each other, the largest group first; those of one group lost none of it. One group alone:
/// the partition was partial. Pure.
std::vector<std::vector<std::string>> sides_of(Separation const& separation);

} // namespace rmqha::logs
