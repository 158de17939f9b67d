#pragma once

#include "safety/gate.hpp"
#include "safety/replicas.hpp"

#include <functional>
#include <string>
#include <vector>

namespace rmqha::maintenance {

/// What taking nodes out of service, one after the other, costs other clients. Not thread-safe.
class Bystanders {
public:
    /// `confirm` asks the user a question, and may throw. `session` must outlive it.
    Bystanders(session::Session& session, std::function<bool(std::string const& question)> confirm);

    safety::Gate& gate() noexcept { return m_gate; }
    safety::MirrorSync& mirrors() noexcept { return m_mirrors; }

    /// Right before a step: warns of what it newly costs, and asks if that is messages. `facts` have just been
    /// collected. `action` is the step in words: "stop rabbit@a".
    bool may_disturb(safety::StopFacts const& facts, safety::StopQuestion const& step, std::string const& action);
    /// Notes that this is done to the nodes of the step that was allowed last.
    void record(safety::Disturbance disturbance);

private:
    safety::Gate m_gate;
    safety::MirrorSync m_mirrors;
    std::function<bool(std::string const&)> m_confirm;
    safety::StopFacts m_facts;
    safety::StopQuestion m_step;
};

} // namespace rmqha::maintenance
