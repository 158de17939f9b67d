#include "cmd/cluster/commands.hpp"
#include "cmd/cluster/local.hpp"

namespace rmqha::cmd {

void add_cluster(Command root)
{
    auto const cluster =
        root.add_command("cluster", "Form, secure, restart and upgrade clusters, and run one on this machine");
    LocalGroup const local{.cluster = cluster.under("Commands for local clusters, on this machine")};
    add_local_clusters(local);
    add_local_nodes(local);

    auto const deploying = cluster.under("Commands to deploy a cluster");
    add_cluster_init(deploying);
    add_cluster_form(deploying);

    auto const securing = cluster.under("Commands to secure a cluster");
    add_cluster_secure(securing);
    add_cluster_tls(securing);

    auto const members = cluster.under("Commands to change the members of a cluster");
    add_cluster_join(members);
    add_cluster_forget(members);
    add_cluster_dissolve(members);

    auto const maintaining = cluster.under("Commands to maintain and upgrade a cluster");
    add_cluster_status({.cluster = maintaining});
    add_cluster_drain(maintaining);
    add_cluster_upgrade_check(maintaining);
    add_cluster_rolling(maintaining);
    add_cluster_enable_flags(maintaining);
}

} // namespace rmqha::cmd
