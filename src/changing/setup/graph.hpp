#pragma once

#include "flow/links.hpp"
#include "output/graph.hpp"
#include "topology/model.hpp"

#include <optional>
#include <string>
#include <vector>

namespace rmqha::setup {

/// One end of a shovel.
struct ShovelEnd {
    topology::Object object{};          ///< without a name: the default exchange, or the message's own
    std::optional<std::string> vhost{}; ///< nothing: it is in another cluster
    std::string address{};              ///< of that cluster, without the login
    std::string key{};
};

struct DrawnShovel {
    std::string name;
    ShovelEnd source;
    ShovelEnd destination;
};

/// Reads flow::k_shovel_parameters_path. Pure.
management::Answer<std::vector<DrawnShovel>> read_drawn_shovels(http::Result const& result,
                                                                flow::Addresses const& local);

/// The ways of messages through a vhost: its exchanges, queues, bindings, dead-letter routes, alternate exchanges,
/// federation, and the shovels that have an end in it. Dead ends are marked. Pure.
output::Graph graph_of(topology::Model const& model, std::vector<DrawnShovel> const& shovels);

} // namespace rmqha::setup
