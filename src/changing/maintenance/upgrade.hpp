#pragma once

#include "audit/rules.hpp"
#include "maintenance/node_config.hpp"
#include "management/answer.hpp"
#include "management/users.hpp"
#include "release/releases.hpp"
#include "safety/stop_answer.hpp"
#include "topology/message_count.hpp"

#include <set>
#include <string>
#include <vector>

/// Nodes taken out of service for a while and back: upgrades, maintenance mode, one restart after the other.
namespace rmqha::maintenance {

using management::Answer;
using safety::Verdict;

/// What it takes to know whether a cluster can be upgraded. What could not be asked is a Problem.
struct UpgradeFacts {
    struct Node {
        std::string name;
        std::string version; ///< "4.2.1"; empty: not known
        bool running = true;
        base::Told<std::vector<std::string>> plugins{}; ///< explicitly enabled
    };
    Answer<std::vector<Node>> nodes; ///< all of the cluster
    std::string erlang;              ///< of a node that reported it: "26.2.5"; else empty
    Answer<std::vector<management::FeatureFlag>> flags;
    Answer<std::vector<management::Policy>> policies; ///< of both kinds
    Answer<std::vector<management::PolicyQueue>> queues;
    Answer<std::vector<management::ChannelPrefetch>> channels;
    Answer<std::vector<management::ClientConnection>> connections;
    Answer<std::set<std::string>> hidden_vhosts;        ///< whose policies and queues the user may not see
    Answer<std::vector<std::string>> deprecated_in_use; ///< as the broker lists them
    Answer<std::vector<NodeConfig>> configs;
    bool uses_extra_bcc = false;              ///< for a standby; only an administrator is told
    std::optional<topology::Count> delayed{}; ///< messages in delayed exchanges; nothing: no such exchange was seen
};

/// One release series on the way, and what has to be done before it.
struct UpgradeStep {
    release::Series series;
    std::string erlang;                           ///< "26.2 to 27"; empty for a release that rmqha does not know
    std::vector<std::string_view> required_flags; ///< that the release before did not require
    /// CRITICAL: must be done first. UNKNOWN: could not be asked. WARNING: to be known.
    std::vector<audit::Finding> findings;
};

struct Upgrade {
    std::string from; ///< version of the oldest node; empty: not known
    release::Version to;
    std::vector<UpgradeStep> steps;       ///< none within a series
    std::vector<audit::Finding> findings; ///< on the upgrade as a whole
    /// Whether the next step can be taken now; of a later one only its findings tell.
    Verdict verdict = Verdict::unknown;
    bool done = false; ///< all nodes run that version
};

/// Keys of what rmqha cannot judge and the user vouches for: a plugin, a file, a release.
using Accepted = std::set<std::string>;

/// Pure.
Upgrade upgrade_of(UpgradeFacts const& facts, release::Version const& to, Accepted const& accepted = {});

} // namespace rmqha::maintenance
