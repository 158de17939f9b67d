#include "membership/blueprint.hpp"

#include "deploy/broker_conf.hpp"
#include "release/features.hpp"

#include <fmt/format.h>

namespace rmqha::membership {

std::string settings_text(Blueprint const& cluster, std::string const& version)
{
    auto const series = release::version_or_newest(version).series;
    auto const peers = deploy::peer_settings(cluster.nodes, release::version_or_newest(version));
    std::map<std::string, std::string> settings(peers.begin(), peers.end());
    settings["cluster_name"] = cluster.name;
    if (deploy::handles_partitions(series)) {
        settings["cluster_partition_handling"] = cluster.partition_handling;
    }
    for (auto const& [key, value] : cluster.settings) {
        settings[key] = value;
    }
    std::string text = "# Written by rmqha cluster form, which overwrites changes: edit the file that it is given.\n";
    for (auto const& [key, value] : settings) {
        text += fmt::format("{} = {}\n", key, value);
    }
    return text;
}

} // namespace rmqha::membership
