#pragma once

#include "cmd/cluster/upgrade_page.hpp"

#include <set>
#include <string>

namespace rmqha::cmd {

class Command;
class Context;

/// The version given as --to. Throws Error(usage) for one that is none, or that is older than all that rmqha knows.
release::Version version_wanted(std::string const& text);

struct UpgradeQuestion {
    release::Version to;
    std::string conf{};              ///< a node's rabbitmq.conf to judge by instead of reading those of the nodes
    std::set<std::string> without{}; ///< nodes that are down for this very upgrade
    std::vector<std::string> accepted{};
};

/// --conf and --accept, which stand in for what rmqha cannot find out.
void add_upgrade_options(Command command, UpgradeQuestion& question);

/// Asks the cluster, and the nodes' hosts where that matters, whether it can be upgraded. Throws Error when no node
/// answers.
UpgradeReport ask_for_upgrade(Context& context, UpgradeQuestion const& question);

} // namespace rmqha::cmd
