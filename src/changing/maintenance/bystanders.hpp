#pragma once

#include "safety/gate.hpp"
#include "safety/replicas.hpp"

#include <set>
#include <string>
#include <vector>

namespace rmqha::maintenance {

/// What taking nodes out of service, one after the other, costs other clients. Not thread-safe.
class Bystanders {
public:
    /// `accepted`: keys of --accept. `session` must outlive it.
    Bystanders(session::Session& session, std::set<std::string> accepted);

    safety::Gate& gate() noexcept { return m_gate; }
    safety::MirrorSync& mirrors() noexcept { return m_mirrors; }

    /// Right before a step: gives consumers time, warns of what the step newly costs, and returns the losses that are
    /// not accepted. `facts` have just been collected.
    safety::Harms unaccepted_losses(safety::StopFacts const& facts, safety::StopQuestion const& step);
    /// Notes that this is done to the nodes of the step that was allowed last.
    void record(safety::Disturbance disturbance);

private:
    session::Session& m_session;
    safety::Gate m_gate;
    safety::MirrorSync m_mirrors;
    std::set<std::string> m_accepted;
    safety::StopFacts m_facts;
    safety::StopQuestion m_step;
};

} // namespace rmqha::maintenance
