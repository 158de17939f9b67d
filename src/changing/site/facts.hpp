#pragma once

#include "setup/state.hpp"
#include "site/coverage.hpp"
#include "site/readings.hpp"
#include "site/record.hpp"
#include "site/traffic.hpp"

#include <map>
#include <memory>

namespace rmqha::site {

struct VhostFacts {
    std::shared_ptr<topology::Model const> model;
    Readings readings{};
    bool is_anchored = false;         ///< see k_anchor
    std::optional<Traffic> traffic{}; ///< see add_traffic()
};

/// What one site has.
struct SiteFacts {
    std::string name; ///< of its context
    std::string user{};
    std::string cluster_name{};
    bool has_cluster_name = false; ///< else each node uses a name of its own
    bool has_mqtt = false;
    setup::ClusterState state{};
    std::map<std::string, VhostFacts> vhosts{}; ///< only those in which `user` has all permissions
};

/// The vhosts of these definitions that the record's pattern matches. Pure.
std::set<std::string> matching_vhosts(setup::Desired const& definitions, Record const& record);

bool has_user(setup::Desired const& definitions, std::string const& name);

/// Null if the site has no such queue, or the vhost was not inspected.
topology::Queue const* find_queue(SiteFacts const& site, std::string const& vhost, std::string const& queue);

/// Replaces the readings. Throws Error.
void read_lengths(Site& site, VhostFacts& vhost);

/// Needs no permission in the vhost, and so cannot tell whether it is anchored. Throws Error.
VhostFacts inspect_vhost(Site& site, std::string const& name);

/// Looks into the vhosts of the record, and those that its pattern matches. Throws Error.
SiteFacts inspect(Site& site, Record const& record);

/// inspect(), which must reach every vhost of the record that the site has. Throws Error.
SiteFacts inspect_all(Site& site, Record const& record);

/// For a coverage that is proved. Throws Error.
void add_traffic(Site& site, SiteFacts& facts);

/// The queues of the record's vhosts, as far as the site has them. Pure.
std::vector<QueueCoverage> coverage_of(SiteFacts const& site, Record const& record);

/// The copies that a site holds in a vhost; nothing if a copy queue does not answer. Pure.
std::optional<std::uint64_t> copies_in(VhostFacts const& vhost);

} // namespace rmqha::site
