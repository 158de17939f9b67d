#pragma once

#include "support/brokers.hpp"

#include <functional>
#include <memory>
#include <random>
#include <set>
#include <string>
#include <vector>

namespace rmqha::test {

struct OracleQueue {
    std::string name;
    std::string type; ///< "classic", "quorum", "stream"
    bool on_all_nodes = false;
};

/// A random state of the cluster under test: queues of all kinds in a vhost of their own, and then what befalls members
/// and nodes. The same seed and broker make the same state. Undone when it goes away.
class OracleState {
public:
    /// `install`, if given, makes nodes start as a newer release. The queues are declared before that, and then some
    /// or all nodes are upgraded.
    OracleState(LiveCluster& cluster, unsigned seed, std::function<void()> const& install = {});
    OracleState(OracleState const&) = delete;
    OracleState& operator=(OracleState const&) = delete;
    ~OracleState();

    std::string const& vhost() const { return m_vhost.name(); }
    std::vector<OracleQueue> const& queues() const { return m_queues; }
    /// Nodes, by number, that do not serve: killed, paused, drained, cut off.
    std::set<int> const& out() const { return m_out; }
    bool failed() const { return m_out.size() > m_drained; } ///< one of them did not stop in order
    bool blocked() const { return m_blocked; }               ///< an alarm holds all publishers back
    /// Nothing is broken: at most, the cluster was upgraded, or a node has recovered according to rmqha.
    bool intact() const { return m_intact; }
    std::string story() const; ///< what was done, for who has to repeat it
    /// A monitoring user that may see the vhost, or not, with the password "secret".
    std::string const& watcher() const { return m_watcher; }

    void kill(int node);

private:
    bool at_least(int major, int minor) const;
    int any_node();
    int any_serving_node();
    bool chance(int percent);
    void tell(std::string const& what);
    /// Has the node evaluate it now, and `undo` at the end, unless the node was killed since.
    void evaluate(int node, std::string const& expression, std::string const& undo = {});

    void declare_queues();
    void declare(std::string const& name, std::string const& type, std::string const& arguments, int node);
    void add_non_voter(std::string const& queue);
    void make_watcher();
    void upgrade(std::function<void()> const& install);
    void wipe_and_recover();
    void drop_deleted_queues(int witness);

    // Each says whether it did something.
    bool kill_members();
    bool stop_coordinators();
    bool split_and_reconnect();
    bool kill_node();
    bool pause_node();
    bool drain_node();
    bool raise_alarm();
    bool cut_off_node();
    bool empty_node();
    bool stop_statistics();
    bool stop_plugin();

    struct Undo {
        int node;
        std::function<void()> act;
    };

    /// A node that is emptied, or killed early, keeps its place among the members of the stream coordinator, and is
    /// none. That would still be so with the next seed, which repeated alone would show nothing.
    struct Coordinator {
        explicit Coordinator(LiveCluster& of) : cluster(of) {}
        Coordinator(Coordinator const&) = delete;
        Coordinator& operator=(Coordinator const&) = delete;
        ~Coordinator(); ///< lets the next stream begin a new one

        LiveCluster& cluster;
        bool exists = false;
    };

    LiveCluster& m_cluster;
    std::mt19937 m_random;
    Coordinator m_coordinator{m_cluster}; // outlives the vhost's streams
    TemporaryVhost m_vhost;
    std::string m_watcher = unique_name("watcher");
    std::vector<OracleQueue> m_queues;
    std::set<int> m_out;
    std::size_t m_drained = 0;
    std::set<int> m_killed;
    std::set<int> m_paused;
    bool m_blocked = false;
    bool m_intact = true;
    bool m_mixed = false; ///< nodes run different releases
    bool m_split = false;
    std::vector<std::string> m_story;
    std::vector<Undo> m_undo; ///< the last one first
};

} // namespace rmqha::test
