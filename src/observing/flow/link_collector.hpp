#pragma once

// Internal to flow.

#include "flow/behaviors.hpp"
#include "flow/rounds.hpp"

#include <vector>

namespace rmqha::flow {

/// Collects the shovels and federation links into `facts`, in two rounds.
class LinkCollector {
public:
    LinkCollector(Cluster const& cluster, Behaviors& behaviors, Rounds& rounds, Facts& facts)
        : m_cluster(cluster), m_behaviors(behaviors), m_rounds(rounds), m_facts(facts)
    {
    }

    void ask_for_links();
    /// In the second round. Without its management plugin, shovels run unseen by a user who may not read their
    /// definitions.
    void ask_for_shovel_plugin();
    /// After the second round: adds the links that should be there, and leaves out those that the user cannot judge.
    void complete(Ask const& ask);

    bool knows_federation() const noexcept { return m_knows_federation; }

private:
    Cluster const& m_cluster;
    Behaviors& m_behaviors;
    Rounds& m_rounds;
    Facts& m_facts;
    std::vector<Link> m_defined_shovels;
    bool m_may_hide_shovels = false;
    bool m_knows_federation = false;
};

} // namespace rmqha::flow
