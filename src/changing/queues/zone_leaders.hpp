#pragma once

#include "queues/balance.hpp"
#include "zones/layout.hpp"

#include <map>
#include <string>
#include <vector>

namespace rmqha::queues {

/// The leaders in a zone, and its share of all, rounded down and up. The share goes by its number of nodes, so that
/// even zones and even nodes do not exclude each other.
struct ZoneLeaders {
    std::size_t leads = 0;
    std::size_t least = 0;
    std::size_t most = 0;
};

/// By zone; empty unless the layout allows spreading. Pure.
std::map<std::string, ZoneLeaders> leaders_by_zone(Leaders const& leaders, zones::Layout const& layout);

/// How far the zones are from their shares, summed up; 0: each has its share. Pure.
std::size_t zone_skew(Leaders const& leaders, zones::Layout const& layout);

/// Leaders::balanced(), with each zone at its share: the result if every leader could move anywhere. Pure.
Leaders balanced_over_zones(Leaders leaders, zones::Layout const& layout);

struct LeaderTransfer {
    std::string vhost;
    std::string queue;
    std::string from;
    std::string to;
};

/// Transfers of quorum queue leaders to online members, each of which lowers zone_skew(). Pure.
std::vector<LeaderTransfer> zone_transfers(std::vector<health::Queue const*> const& queues, Leaders leaders,
                                           zones::Layout const& layout);

/// The command for a node's host: neither the management API nor a tool moves a single leader. Pure.
std::vector<std::string> command_of(LeaderTransfer const& transfer);

} // namespace rmqha::queues
