#pragma once

#include "base/told.hpp"
#include "membership/holdings.hpp"
#include "recover/decision.hpp"

#include <string>

/// Nodes that join a cluster or leave it: facts -> the next step (pure) -> taking it.
namespace rmqha::membership {

struct JoinFacts {
    recover::Node joiner;
    recover::Node peer;            ///< the member of the cluster that it is to join
    base::Told<Holdings> holdings; ///< of the joiner; asked for when it runs and is no member
    std::string no_holdings;       ///< why they are not known
    base::Told<bool> reached;      ///< whether the joiner's Erlang node reaches the peer's; asked for last
    std::string stamp;             ///< as that of recover::Facts
};

struct JoinWanted {
    bool discard_data = false; ///< what the joiner holds may go
};

/// What to do next so that the joiner is a member: "start" when RabbitMQ does not run there, then "join". `tried`: the
/// steps taken so far. Pure.
procedure::Decision join_step(JoinFacts const& facts, JoinWanted const& wanted, recover::Tried const& tried);

/// After a join that failed half-way: the joiner leaves again, so that the cluster does not count it in, and starts
/// empty. Pure.
procedure::Step undo_step(std::string const& joiner, std::string const& peer);

/// For the second node of a Khepri cluster that died while it joined. The first has no majority without it, and does
/// not always get one when it starts again: the two may wait for each other, and forget_cluster_node then times out.
/// So the first goes on alone, which loses nothing: it took part in every decision. Nothing in any other case. Pure.
std::optional<procedure::Step> half_join_step(recover::Node const& joiner, recover::Node const& peer,
                                              std::string const& stamp);

/// The refusal of a joiner whose series of RabbitMQ or release of Erlang is not known to be the peer's. Pure.
std::optional<procedure::Stuck> unlike_versions(recover::Node const& joiner, recover::Node const& peer);

/// The refusal of a joiner with data, without JoinWanted::discard_data. `held`: that data, as text. Pure.
procedure::Stuck refusal_to_discard(std::string const& joiner, std::string const& held);

} // namespace rmqha::membership
