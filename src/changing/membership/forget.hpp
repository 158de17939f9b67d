#pragma once

#include "base/told.hpp"
#include "recover/decision.hpp"
#include "safety/stop_answer.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::membership {

struct ForgetFacts {
    recover::Facts nodes;       ///< the leaver and others of its cluster
    std::string leaver;         ///< "rabbit@c"
    std::set<std::string> seen; ///< nodes that run by their peers' word
    bool finds_back = false;    ///< it has the settings of `cluster form`: started anew, it would join again by itself

    /// What speaks against its leaving, see objections_to_leaving(); nothing when the queues are not known.
    base::Told<std::vector<safety::Objection>> objections;
    std::string no_objections;         ///< why they are not known
    base::Told<std::uint64_t> remains; ///< queues and streams that still count the leaver as a member
    base::Told<bool> has_streams;      ///< the cluster
    bool just_changed = false;         ///< by the last step: the database may not show it yet
};

/// What a queue would lose for good with this node: its majority, or its only copy. `runs`: the node is there to hand
/// over its memberships in order, which takes no majority from a queue that has one with and without it. Pure.
std::vector<safety::Objection> objections_to_leaving(safety::StopFacts facts, std::string const& node, bool runs);

/// What prints ForgetFacts::remains; nothing while the leaver is a member. It reads the broker's database: the
/// management API of RabbitMQ 3.10 lists former members of streams for minutes. Pure.
std::optional<procedure::Command> count_of_remains(ForgetFacts const& facts);

/// Why `peer` cannot remove that member: Khepri does it by a majority's vote; of two the one that is left decides
/// alone. Pure.
std::optional<procedure::Stuck> without_majority(recover::Node const& peer, std::string const& leaver);

/// Keeps systemd from starting a node that has left: it would fail in a loop, or take clients as a cluster of its own.
/// Pure.
void add_retirement(std::vector<procedure::Command>& commands, recover::Node const& node);

struct ForgetWanted {
    bool force = false; ///< whatever queues lose
};

/// What to do next so that the leaver is no member, and no queue counts it in: "leave", then "shrink" where queues
/// still do. Pure.
procedure::Decision forget_step(ForgetFacts const& facts, ForgetWanted const& wanted, recover::Tried const& tried);

} // namespace rmqha::membership
