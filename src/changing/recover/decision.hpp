#pragma once

#include "base/advice.hpp"
#include "procedure/decision.hpp"
#include "procedure/expectations.hpp"
#include "procedure/journal.hpp"
#include "recover/classification.hpp"

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace rmqha::recover {

using procedure::Command;
using procedure::Decision;
using procedure::Done;
using procedure::Progress;
using procedure::Step;
using procedure::Stuck;
using procedure::Wait;

struct Wanted {
    std::string node;        ///< to be brought back into its cluster; empty: all of the cluster
    bool force_boot = false; ///< when those that stopped last do not come back: the others may go on without them
    /// Members that are lost for good, by the user's word: with force_boot they need neither be reached nor be named.
    std::vector<std::string> lost = {};
    bool rebalance = true; ///< spread the leaders of queues at the end
    /// Nodes that were seen to take clients, or to run by their peers' word: whatever their hosts do not tell, they are
    /// neither dead nor lost.
    std::set<std::string> seen = {};
    /// For remedies: what makes a command ask each node alone.
    std::map<std::string, std::vector<std::string>> node_options = {};
    bool replace = false;                                 ///< `node` begins anew, whatever its state
};

/// What has been done about it so far.
struct Tried {
    std::set<std::pair<std::string, std::string>> steps; ///< code and node
    /// Nodes that were started and since then not changed, with when they had booted before.
    std::map<std::string, std::optional<logs::Time>> started;
    /// Nodes that were replaced by this very process: they have had no time to get anything of their own.
    std::set<std::string> emptied;
    /// Nodes whose replacing or joining has begun, by an interrupted recovery too: quorum queues may lack a member
    /// there.
    std::set<std::string> renewed;
    std::map<std::pair<std::string, std::string>, int> counts; ///< of the steps that this very process has taken
    procedure::Expectations expectations{};
    bool completes_single_replicas = false; ///< queues with one replica grow, also onto nodes that have lost nothing

    void add(std::string const& code, std::string const& node, std::optional<logs::Time> booted);
    void add(Step const& step, std::optional<logs::Time> booted, procedure::Expectations::Result const& result = {});
    /// A step that fails may have stopped a node that was started before.
    void add_failure(Step const& step);
    /// Adds what an interrupted recovery has written down.
    void resume(procedure::Journal::Line const& line);
    bool contains(std::string const& code, std::string const& node) const { return steps.contains({code, node}); }
    int times(std::string const& code, std::string const& node) const;
    /// The node was started, and its log tells only of the time before yet.
    bool outdated(Node const& node) const;
};

/// What to do next. Pure.
Decision next_step(Facts const& facts, Wanted const& wanted, Tried const& tried);

/// Whether next_step() goes by Facts::census: a step is due, or the nodes need nothing more. Pure.
bool needs_census(Facts const& facts, Wanted const& wanted, Tried const& tried);

// Its parts, all pure.

/// For a node, while others of its cluster serve, or when it has none.
Decision step_for_node(Facts const& facts, std::string const& node, Tried const& tried);
/// Whether its boot has failed on its data in this run. An earlier failure may have been mended since.
bool is_damaged(Node const& node, Tried const& tried);
/// For a step that was tried.
Stuck no_help(Node const& node, std::string const& reason);
bool see_each_other(Node const& one, Node const& other);
/// Whether a node reports that the cluster has met again after a split, each side with its own metadata.
bool is_partitioned(Facts const& facts);
/// The one rule for that: the largest side goes on, and all other nodes stop before any of them starts again. One that
/// started beside another loser could load the metadata from there. Nothing: no two nodes that serve are on different
/// sides.
std::optional<Decision> step_for_partition(Facts const& facts, Wanted const& wanted, Tried const& tried);
/// A node that still reports a partition from nodes that were restarted to end it, and report none. Null: there is
/// none.
Node const* stale_partition_reporter(Facts const& facts, Tried const& tried);
/// For nodes that were given up, once the others need nothing more: they return empty, one by one.
Decision step_for_returning(Facts const& facts, Wanted const& wanted, Tried const& tried);
/// Takes nodes that have joined again, and have their replicas, off the record of those that were given up.
std::optional<Step> readmit_step(Facts const& facts, Wanted const& wanted, Tried const& tried);
/// For a node in maintenance mode.
Decision revive_step(std::string const& node, Tried const& tried);
/// With Mnesia, the nodes that may have stopped after this one.
std::vector<std::string> outliving(Facts const& facts, Node const& node);
/// The node with the fewest of those. Null: none has a Mnesia database.
Node const* last_to_stop(Facts const& facts);
/// What makes a node with Mnesia boot without waiting for those.
void add_force_boot(std::vector<Command>& commands, Node const& node);
/// How to go on without the nodes that cannot boot with the cluster's data. Empty if that would leave all or none.
base::Advice rescue_advice(Facts const& facts, Tried const& tried, std::vector<Stuck> const& failed);
/// For a cluster none of whose nodes serves.
Decision step_for_dead_cluster(Facts const& facts, Wanted const& wanted, Tried const& tried);
/// A wait for a node that runs and serves, by its log or for all that is known, though it did not answer its tools: one
/// that is overloaded must not be taken for dead. Stuck when neither tools nor log can be had. Nothing for another
/// node.
std::optional<Decision> wait_for_silent(Node const& node, Tried const& tried);
/// The same for the first such node, other than the one named so.
std::optional<Decision> wait_for_silent(Facts const& facts, std::string const& but, Tried const& tried);
/// What to do first about a node, other than those named so, whose host tells nothing: while no other serves, nobody
/// knows that this one does not. Nothing: there is none.
std::optional<Stuck> stuck_at_unreached(Facts const& facts, std::vector<std::string> const& but);
/// The node whose Erlang cookie the others should have: one of the largest group that agrees, of those that serve if
/// any does. Nodes without the cluster's data only break a tie. Null: no cookie is known, or two groups are as
/// large and may be separate clusters.
Node const* cookie_model(Facts const& facts);
/// What gives a node that does not run this Erlang cookie; `of` as Command::cookie_of.
void add_cookie(std::vector<Command>& commands, Node const& node, std::string const& of, std::string const& cookie);
/// When the node has another cookie than that one: to give it that.
std::optional<Step> cookie_step(Facts const& facts, Node const& node);

} // namespace rmqha::recover
