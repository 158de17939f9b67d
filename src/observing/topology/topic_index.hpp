#pragma once

#include "topology/topology.hpp"

#include <map>
#include <string_view>
#include <vector>

namespace rmqha::topology {

/// Whether a topic exchange's binding key matches a routing key.
bool topic_matches(std::string_view pattern, std::string_view routing_key);

/// The bindings of a topic exchange as a tree of their words, so that a key meets only those that fit it so far. The
/// bindings must outlive it.
class TopicIndex {
public:
    void add(Binding const& binding);
    std::vector<Binding const*> matching(std::string_view routing_key) const;

private:
    struct Node {
        std::map<std::string_view, std::size_t> next{};
        std::vector<Binding const*> bindings{};
        bool repeats = false; ///< its word is "#"
    };

    std::vector<Node> m_nodes{1};
};

} // namespace rmqha::topology
