#pragma once

#include "flow/collect.hpp"
#include "topology/model.hpp"

#include <memory>

namespace rmqha::flow {

/// The routing of vhosts, each read at its first use. What it is made of must outlive it. Not thread-safe.
class Routes {
public:
    struct Vhost {
        std::unique_ptr<topology::Model> model{};
        std::set<std::string> consumed{}; ///< the queues with consumers, as far as the broker says
    };

    Routes(Cluster const& cluster, Request const& request, Ask const& ask)
        : m_cluster(cluster), m_request(request), m_ask(ask)
    {
    }

    /// Null if the broker does not list it, or that would take too long. Throws what `ask` throws.
    Vhost const* of(std::string const& vhost);

private:
    Vhost read(std::string const& vhost) const;

    Cluster const& m_cluster;
    Request const& m_request;
    Ask const& m_ask;
    std::map<std::string, Vhost> m_vhosts;
};

} // namespace rmqha::flow
