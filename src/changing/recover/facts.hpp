#pragma once

#include "base/told.hpp"
#include "incident/peers.hpp"
#include "orchestrator/facts.hpp"
#include "recover/census.hpp"
#include "recover/life.hpp"
#include "runner/runner.hpp"

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

/// Nodes that do not come back by themselves: what each has on its host -> what is to be done next -> doing it.
namespace rmqha::recover {

/// A resource that a node is short of, so that publishers in the whole cluster are blocked.
struct Alarm {
    std::string node;
    std::string resource; ///< "memory", "disk"

    bool operator==(Alarm const&) const = default;
};

/// A node is named after its host, and its data directory after the node: on a renamed host it starts empty.
struct Renaming {
    std::string from; ///< "rabbit@a"
    std::string to;
};

/// A node as it was found.
struct Node {
    std::string name;      ///< "rabbit@a"
    std::string unreached; ///< why its host tells nothing; empty: it does
    runner::Places places;
    runner::ProcessState process = runner::ProcessState::stopped;
    bool serves = false;                          ///< RabbitMQ runs there and answers the node's own tools
    std::vector<std::string> members;             ///< of its cluster, by its own account; empty: it cannot tell
    std::vector<std::string> running;             ///< of these, those it sees running; when it serves
    bool partitioned = false;                     ///< it knows of a partition
    base::Told<std::vector<Alarm>> alarms;        ///< in all of the cluster; when it serves
    base::Told<std::vector<std::string>> drained; ///< nodes in maintenance; when it serves
    std::string version;                          ///< of RabbitMQ, "4.3.6"; when it serves
    std::string erlang;                           ///< "27.3.4"; when it serves
    std::map<std::string, bool> feature_flags;    ///< whether each that it knows is on; when it serves
    Life life;                                    ///< by its log; that a running one is stopped, by its own word
    /// Why its own tools tell nothing of it; empty: they do, or were not asked.
    std::string no_answer;
    bool lacks_room = false; ///< that is why: see runner::NoRoom
    std::string no_log;      ///< why its log cannot be read; empty: it can
    std::string output{};    ///< of its last start, outside its log; read when that may have failed
    std::string last_words;  ///< of that output
    std::string cookie;      ///< a secret; empty: could not be read
    /// Nodes that ran when it last saw its cluster change, itself included. Those are the ones that may have stopped
    /// after it. Nothing: it has no database, or one (Khepri) that does not need to know.
    std::optional<std::vector<std::string>> outlived_by;
    std::string no_database; ///< why its data directory cannot be read; empty: it can, or there is none
    bool has_data = false;   ///< its data directory exists and is not empty; checked when its process does not run
    std::vector<std::string> partitioned_from;  ///< the nodes that it reports a partition from; when it serves
    std::vector<std::string> gave_up;           ///< nodes that it went on without: see given_up.hpp
    std::optional<runner::Container> container; ///< nothing on a host
    std::optional<runner::Supervision> supervision{};
    bool crash_loop = false; ///< it has exited, and its supervisor goes on restarting it: see Lookout
    /// By its host's clock: of its record of given-up nodes; of its database, if it serves although it was given up,
    /// or the nodes are not all one cluster.
    base::Told<std::chrono::seconds> record_age{};
    base::Told<std::chrono::seconds> data_age{};
    bool may_have_mirrors = false; ///< of classic queues, on its disk; looked for by a rescue while it does not serve
    /// The durable queues of its cluster; asked of one node of each while the nodes are not all one cluster.
    base::Told<std::vector<ReplicaGroup>> queues{};
    base::Told<std::string> cluster_id{};      ///< in its own copy of the metadata store; see look_around()
    base::Told<std::string> reported_id{};     ///< the same, whether or not it is needed; when it serves
    std::vector<ReplicaGroup> stored_queues{}; ///< in its data directory; read if no peer can list its queues
    /// Its files and directories in which something belongs to root, and not to `owner`; checked after "eacces".
    std::vector<std::string> files_of_root{};
    std::string owner{}; ///< of its home; looked up for those files, and if it has no cookie
    std::optional<Renaming> renaming{};
    bool lacks_cookie = false; ///< there is no such file
    std::string read_only{};   ///< its directory that is on a read-only file system; checked after "erofs"
    /// When it last wrote replicated data, on a scale that all nodes share; read while no node serves.
    base::Told<std::chrono::seconds> last_write{};
    // See Lookout::inquire():
    std::vector<incident::Blockage> blockages{};
    bool is_unresponsive = false;
    std::uint64_t io_bytes = 0;

    /// Whether it needs the Erlang cookie of `peer`. A node on a host that has none would make up its own.
    bool needs_cookie_of(Node const& peer) const;
    /// Its process has ended, and systemd or Docker is about to start it again.
    bool is_backing_off() const;
    /// It has a process, or is about to get one: it must be stopped before its files are changed.
    bool is_active() const { return process != runner::ProcessState::stopped || is_backing_off(); }
    /// By its own account, so only when it serves.
    bool uses_khepri() const;
};

struct Facts {
    std::vector<Node> nodes;        ///< all of the cluster
    std::string stamp;              ///< when: "20260131T120000Z", for names of files
    base::Told<Census> census = {}; ///< taken when the nodes are up
    std::string no_census = {};     ///< why it could not be taken
    bool settled = false;           ///< the cluster has had the time to mend what it mends by itself
    orchestrator::Facts orchestrator = {};
    std::string no_cluster_id = {};            ///< a member of a cluster with Khepri that did not tell Node::cluster_id
    std::vector<ReplicaGroup> undeclared = {}; ///< queues that a step has deleted, and that are not back in full

    Node const& node(std::string const& name) const; ///< throws std::out_of_range
    Node& node(std::string const& name);
    /// The nodes that serve, but for the one named so.
    std::vector<Node const*> serving(std::string const& but = {}) const;
    /// Whether a node that serves lists this one as running.
    bool is_seen_running(std::string const& name) const;
    /// The first of these names that no node here has; empty: there is none.
    std::string missing(std::vector<std::string> const& names) const;
};

bool contains(std::vector<std::string> const& names, std::string const& name);

} // namespace rmqha::recover
