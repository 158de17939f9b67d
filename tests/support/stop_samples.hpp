#pragma once

#include "safety/stop_answer.hpp"
#include "support/health_samples.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace rmqha::test {

/// Three nodes that run, one quorum queue on all of them, Mnesia, and everything could be asked.
inline safety::StopFacts stop_facts()
{
    safety::StopFacts facts;
    facts.user = "ops";
    facts.snapshot = healthy_snapshot();
    facts.members = std::set<std::string>{"r1@h1", "r2@h2", "r3@h3"};
    facts.snapshot.khepri = false;
    facts.hidden_vhosts = std::set<std::string>{};
    facts.partition_handling = "ignore";
    return facts;
}

/// A classic queue on r1.
inline health::Queue classic_queue(std::string const& name)
{
    auto queue = healthy_queue(name);
    queue.type = "classic";
    queue.members.clear();
    queue.online.reset();
    queue.messages = 7;
    return queue;
}

/// Adds that queue, and that all its messages are persistent.
inline void add_persistent_queue(safety::StopFacts& facts, std::string const& name)
{
    facts.snapshot.queues->push_back(classic_queue(name));
    facts.uses[{"/", name}] = {.messages = 7U, .transient = 0U};
}

/// The one objection of this code, if there is exactly one.
inline safety::Objection const* only(std::vector<safety::Objection> const& objections, std::string const& code)
{
    auto const is = [&](safety::Objection const& objection) { return objection.code == code; };
    auto const found = std::ranges::find_if(objections, is);
    return std::ranges::count_if(objections, is) == 1 ? &*found : nullptr;
}

} // namespace rmqha::test
