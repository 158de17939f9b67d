#pragma once

#include "live/ssh_server.hpp"

#include "local/local_cluster.hpp"
#include "support/temporary_folder.hpp"

#include <string>
#include <vector>

namespace rmqha::test {

/// Local clusters as if their nodes had hosts of their own, mq1 to mq9 by their numbers, to be reached by ssh only:
/// with systemctl, sudo and RabbitMQ's tools, which do there what rmqha does to a cluster on this machine, and with a
/// node's files where packages have them. Needs root.
class RemoteHosts {
public:
    /// Several when nodes of several versions are to meet. The first one's user logs in.
    explicit RemoteHosts(std::vector<local::LocalCluster> clusters);

    /// What makes rmqha see the nodes so, whatever follows. No login gets through to the host with the number
    /// `gone`.
    std::vector<std::string> options(int gone = 0) const;

private:
    std::vector<local::LocalCluster> m_clusters;
    TemporaryFolder m_folder;
    SshServer m_server;
};

} // namespace rmqha::test
