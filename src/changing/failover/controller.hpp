#pragma once

#include "failover/ledger.hpp"
#include "failover/token.hpp"
#include "failover/watch.hpp"
#include "health/snapshot.hpp"

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::failover {

/// Something that was seen, or done, in words and as facts.
struct Event {
    std::chrono::system_clock::time_point at{};
    std::string kind; ///< "seen", "standing", "acted", "held", "leading", "trouble", "rebalanced"
    std::string node; ///< its name; empty when it is about none
    std::string from; ///< standing or stage before
    std::string to;   ///< and now
    std::string why;
    std::chrono::system_clock::time_point since{}; ///< of a standing: when it was first seen so
};

/// What a controller does to the world. Each tells of its own failures, and throws nothing but Interrupted.
struct Acts {
    std::function<void(Event const&)> tell;
    /// Keeps a node's standing for the rmqha processes of this host: down nodes are quarantined.
    std::function<void(Watched const&)> quarantine;
    /// Has balancers give the node what its stage allows. Called with each look until the node is up and all have taken
    /// that: one that was started anew has forgotten what it was told. False when not all have taken it.
    std::function<bool(Watched const&, Acted const&)> traffic;
    /// Its share of traffic, by its score. False when it was not possible everywhere: then it is done again.
    std::function<bool(Watched const&)> weigh;
    /// Once for each failure and each return: `down`, or `up`.
    std::function<void(Watched const&, Stage)> hook;
    std::function<void()> rebalance; ///< leaders of queues, after all have returned
};

struct ControllerOptions {
    WatchOptions watch;
    bool wait_for_replicas = true;                          ///< before a node is let in again
    base::milliseconds catch_up = std::chrono::minutes(10); ///< for so long
    bool rebalance = true;
    bool tell_lead = true; ///< that it has come to lead; that it does not any more, or why it cannot, is always told
};

/// Looks, decides, acts: one tick at a time. Not thread-safe.
class Controller {
public:
    Controller(ControllerOptions const& options, Ledger& ledger, Acts acts, std::vector<Watched> const& before = {});

    /// True while queues must be part of the next snapshot.
    bool wants_queues() const;
    /// Throws Interrupted.
    void tick(health::Snapshot const& snapshot);

    std::vector<Watched> const& nodes() const noexcept { return m_nodes; } ///< as seen by the last tick
    /// Whether the next tick has something to make up for: what was written and not confirmed in time, so that nobody
    /// has done it, or leaders that are yet to be spread.
    bool has_undone() const noexcept { return !m_undone.empty() || m_spreading_since; }
    bool holding() const noexcept { return !m_held.empty(); } ///< it may be the one that is cut off, and does nothing

private:
    void tell_changes(Look const& look, std::chrono::system_clock::time_point now);
    void tell_lead(std::chrono::system_clock::time_point now);
    /// Once: that the replicas of some queues cannot be seen.
    void tell_hidden(health::Snapshot const& snapshot);
    /// As the token has it.
    void move_traffic(Watched const& node);
    void weigh(Watched const& node);
    /// Nodes that are up need no mention once they take traffic.
    void forget_returned();
    bool caught_up(Watched const& node, health::Snapshot const& snapshot) const;
    /// What this look makes of it.
    Stage next_stage(Watched const& node, health::Snapshot const& snapshot) const;
    /// Clients need a node, if one whose replicas have not caught up: when none would take them, those that are well
    /// are let in, and that before others are taken out.
    void keep_one_in(std::vector<Watched> const& nodes, health::Snapshot const& snapshot);
    /// False when the lead was lost.
    bool act(Watched const& node, Stage to, std::chrono::system_clock::time_point now);
    /// Once all have returned, and no mirror that lacks messages can become the leader.
    void spread_leaders(health::Snapshot const& snapshot);
    /// What the token has come to say of the node. `from`: what it said before.
    void carry_out(Watched const& node, Stage from, std::chrono::system_clock::time_point now);
    /// A token that did not come back in time may have been written all the same: then nobody has done what it says.
    void make_up_for_undone(Watched const& node, std::chrono::system_clock::time_point now);

    ControllerOptions const m_options;
    Ledger& m_ledger;
    Acts const m_acts;
    Watch m_watch;
    std::vector<Watched> m_nodes;
    std::map<std::string, Standing> m_told; ///< by address
    std::set<std::string> m_moved;          ///< addresses of nodes whose traffic is as the token has it
    std::map<std::string, Acted> m_undone;  ///< by address: the stage before, and when the next was written, in vain
    std::map<std::string, int> m_weights;   ///< by address: the scores told last
    std::string m_held;
    std::string m_problem;
    std::vector<std::pair<Watched, Stage>> m_hooks; ///< due in this look
    bool m_led = false;
    bool m_told_hidden = false;
    bool m_rebalance_due = false;
    /// When all had returned: leaders are to be spread since then.
    std::optional<std::chrono::system_clock::time_point> m_spreading_since;
};

/// Whether every replica that the node should have is there and current: members of quorum queues and streams online,
/// mirrors synchronised. Nothing when the queues are not known, or not those of all vhosts. Pure.
std::optional<bool> replicas_current(std::string const& node, health::Snapshot const& snapshot);

} // namespace rmqha::failover
