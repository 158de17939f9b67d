#pragma once

#include "recover/decision.hpp"

#include <string>
#include <vector>

namespace rmqha::test {

inline constexpr char const* k_a = "rabbit@a";
inline constexpr char const* k_b = "rabbit@b";
inline constexpr char const* k_c = "rabbit@c";

/// Its first member leads, and all have the same ten messages.
inline recover::ReplicaGroup group_on(recover::ReplicaGroup::Kind kind, std::vector<std::string> const& nodes,
                                      std::string const& name = "q")
{
    using State = recover::Replica::State;
    recover::ReplicaGroup group{.kind = kind, .vhost = "/", .name = name};
    for (auto const& node : nodes) {
        group.members.push_back({.node = node,
                                 .state = group.members.empty() ? State::leader : State::follower,
                                 .position = std::pair(1U, 10U),
                                 .messages = 10U});
    }
    return group;
}

/// A cluster of rabbit@a, @b and @c in which all is well.
inline recover::Facts well_cluster()
{
    recover::Facts facts{.nodes = {}, .stamp = "NOW"};
    std::vector<std::string> const names{k_a, k_b, k_c};
    for (auto const& name : names) {
        recover::Node node;
        node.name = name;
        node.places = {.log = "/log/" + name, .data = "/data/" + name, .cookie = "/home/cookie"};
        node.process = runner::ProcessState::running;
        node.serves = true;
        node.members = node.running = names;
        node.alarms.emplace();
        node.drained.emplace();
        node.life.booted = logs::Time{};
        node.life.state = recover::Life::State::serves;
        node.cookie = "secret";
        node.outlived_by = names;
        facts.nodes.push_back(node);
    }
    facts.census.emplace().groups = {group_on(recover::ReplicaGroup::Kind::quorum, names)};
    return facts;
}

/// Its process is gone, and the others have noticed.
inline void kill(recover::Facts& facts, std::string const& name)
{
    auto& node = facts.node(name);
    node.process = runner::ProcessState::stopped;
    node.serves = false;
    node.has_data = true;
    node.running.clear();
    for (auto& other : facts.nodes) {
        std::erase(other.running, name);
        if (other.serves) {
            other.outlived_by = other.running;
        }
    }
}

/// Its process and its data directory are gone.
inline void wipe(recover::Facts& facts, std::string const& name)
{
    kill(facts, name);
    auto& node = facts.node(name);
    node.has_data = false;
    node.members.clear();
    node.outlived_by.reset();
}

/// It failed to boot, for that reason.
inline void fail_boot(recover::Facts& facts, std::string const& name, logs::Kind reason)
{
    kill(facts, name);
    auto& life = facts.node(name).life;
    life.booted = logs::Time(std::chrono::seconds(1));
    life.state = recover::Life::State::failed;
    life.trouble = logs::Event{};
    life.trouble->kind = reason;
    life.trouble->subject = "5672";
}

} // namespace rmqha::test
