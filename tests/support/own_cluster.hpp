#pragma once

#include "local/local_cluster.hpp"

#include <string>
#include <vector>

namespace rmqha::test {

/// Runs one of the broker's tools against a node of a local cluster; returns its output. Fails the test when the tool
/// fails.
std::string run_tool(std::string const& cluster, std::string const& node, std::vector<std::string> const& argv);

/// A cluster of the test's own, of one node unless `options` say otherwise: what is done to it disturbs nobody.
/// Starting a node takes seconds. Taken down at the end whatever happens. Fails the test when it does not start.
class OwnCluster {
public:
    /// `options`: further ones of `cluster up`.
    explicit OwnCluster(local::Server const& server, std::vector<std::string> const& options = {});
    OwnCluster(OwnCluster const&) = delete;
    OwnCluster& operator=(OwnCluster const&) = delete;
    ~OwnCluster();

    std::string const& name() const { return m_name; } ///< of the cluster, and of its context
    local::LocalCluster const& cluster() const { return m_cluster; }
    local::NodePorts const& ports() const { return m_cluster.nodes.front().ports; }

    /// run_tool() against the first node.
    void tool(std::vector<std::string> const& argv) const { run_tool(m_name, "1", argv); }

    /// From its next start on, this node ("rabbit2@localhost") finds no peers by itself: one that begins anew is a
    /// cluster of its own.
    void isolate(std::string const& node) const;
    /// What a package's upgrade does on a host: from now on nodes start as `next`.
    std::string install_command(local::Server const& next) const;
    /// Runs that command.
    void install(local::Server const& next) const;
    /// Deletes what a stopped node has stored.
    void wipe(std::string const& node) const;
    /// Starts a node, and waits until it serves, with or without the others.
    void start_alone(std::string const& node) const;
    /// Makes each node empty and a cluster of its own, with an Erlang cookie of its own, as packages leave hosts.
    void separate() const;

private:
    void await_startup(std::string const& node) const;

    std::string m_name;
    local::LocalCluster m_cluster;
};

} // namespace rmqha::test
