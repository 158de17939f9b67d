#pragma once

#include "health/findings.hpp"
#include "management/types.hpp"
#include "policy/pattern.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

/// Queues as an operator asks for them: which are meant, in what order, and what is to be done about their replicas.
/// Pure.
namespace rmqha::queues {

/// A queue with what there is to say about it, the worst first.
struct Listed {
    health::Queue queue;
    std::vector<health::Finding> findings;

    bool has(std::string_view code) const;
    /// Messages may be lost, or are out of reach, or nobody tells: any finding but about its depth or its consumers.
    bool at_risk() const;
};

/// All these queues, each with those of the findings that are about it.
std::vector<Listed> listed(std::vector<health::Queue> queues, std::vector<health::Finding> findings);
/// All queues of the snapshot, which gives them away; empty when nobody told any. A stream of which nobody told the
/// members while a node is down is at risk for all that is known, and has a finding that says so.
std::vector<Listed> listed(health::Snapshot&& snapshot, health::Rules const& rules);

/// What a queue must be to be meant; what is not given does not matter.
struct Filter {
    std::optional<std::string> vhost;
    std::optional<policy::Pattern> pattern; ///< of the name
    std::string type;                       ///< "classic", "quorum", "stream"
    std::string node;                       ///< its leader, a member or a mirror is there
    bool at_risk = false;
    bool under_replicated = false;
    bool unsynchronised = false;          ///< a mirror is not
    bool leaderless = false;              ///< nobody serves it
    std::optional<std::uint64_t> backlog; ///< so many messages or more
    bool unused = false;                  ///< it is known to have no consumer, and is no stream
};
bool matches(Listed const& one, Filter const& filter);
/// The same by vhost, name and type alone: what is known of a queue from the start.
bool is_named_by(management::Queue const& queue, Filter const& filter);
/// Whether it takes a queue's members to know if it matches.
bool needs_members(Filter const& filter);
/// A stream whose members nobody told.
bool lacks_members(management::Queue const& queue);
/// Adds to each such stream that it is not known whether it is at risk: where its members should have been told, or a
/// node is down.
void add_unknown(std::vector<Listed>& list);
/// Corrects a quorum queue by what its members say of themselves, if they do: RabbitMQ 4 lists all as online whose
/// nodes run, also where the member itself has died. Without a leader or a majority it is down. Pure.
void correct_by_raft(Listed& one, std::vector<management::RaftMember> const& raft);
/// Whether it may have as many messages as the filter asks for: nobody told how many it has.
bool may_have_backlog(management::Queue const& queue, Filter const& filter);

/// By vhost, and then by name.
void sort_by_name(std::vector<Listed>& list);

/// Copies that are of use, and all there are, the leader's own included. None at all of a stream means that the broker
/// does not tell (RabbitMQ up to 3.10 in a listing).
struct Copies {
    std::size_t online = 0; ///< on running nodes, and online or synchronised
    std::size_t all = 0;
};
Copies copies_of(health::Queue const& queue, std::set<std::string> const& running);

/// Whether every copy is of use, there are as many as asked for, and dead letters do not fill it. A queue of two
/// members may be whole and at risk: it cannot lose either.
bool is_whole(Listed const& one, std::set<std::string> const& running);

} // namespace rmqha::queues
