#pragma once

#include "membership/blueprint.hpp"
#include "membership/join.hpp"
#include "membership/running_settings.hpp"
#include "recover/decision.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace rmqha::membership {

/// The nodes that are to be a cluster, and what each has on its host.
struct FormFacts {
    recover::Facts nodes;
    std::map<std::string, std::string> versions;          ///< of RabbitMQ, running or not
    std::map<std::string, std::string> settings;          ///< the file's text; nothing: there is none
    std::map<std::string, std::set<std::string>> plugins; ///< that are enabled; of nodes that serve
    /// What nodes hold that are no members of a larger cluster; asked for when they run.
    std::map<std::string, Holdings> holdings;
    std::map<std::string, runner::Autostart> autostarts{}; ///< of nodes that a systemd unit starts
    std::map<std::string, RunningSettings> running{};      ///< see add_running_settings()
};

/// The node that the others join: one that has survived a rescue, else the first member of a larger cluster, else the
/// first of all. Pure.
recover::Node const& first_member(FormFacts const& facts, Blueprint const& cluster);

/// What undoes a half-done join (half_join_step). The cluster takes no change until then, so this goes first, and needs
/// only `facts.nodes`. Pure.
std::optional<procedure::Step> urgent_step(FormFacts const& facts, Blueprint const& cluster);

/// What to do next before nodes can join: "configure" a node that is by itself, which restarts it; write the "settings"
/// of a member or of a node in service, enable "plugins" and "enable" its service, which restarts none; start what does
/// not run. They share one Erlang cookie then: that of a cluster that exists, or of all of them, else `new_cookie`.
/// A joiner of another version, or with data that `wanted` does not let go, is refused before all that. Pure.
procedure::Decision prepare_step(FormFacts const& facts, Blueprint const& cluster, std::string const& new_cookie,
                                 recover::Tried const& tried, JoinWanted const& wanted = {});

/// The next node that has to join; empty: none has. Pure.
std::string next_joiner(FormFacts const& facts, Blueprint const& cluster);

/// Done once all are members, nobody else is, and no node has other settings than its file. Pure.
procedure::Decision final_step(FormFacts const& facts, Blueprint const& cluster);

/// All steps, as far as they can be foreseen: the last of them may be a Stuck. Pure.
std::vector<procedure::Decision> foreseen_steps(FormFacts facts, Blueprint const& cluster, JoinWanted const& wanted);

} // namespace rmqha::membership
