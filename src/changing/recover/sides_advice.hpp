#pragma once

#include "base/advice.hpp"
#include "recover/sides.hpp"

// What to tell the operator when nodes have lost their data, or run as a separate cluster. All of it is pure.
namespace rmqha::recover {

/// Advice for a node that serves clients as a separate cluster. Empty if it is known to have no queues.
base::Advice advice_to_save(Facts const& facts, Node const& node);

/// What to do before the nodes of `side` join `keeper`. Empty if none of their queues is known to need saving.
base::Advice before_joining(Facts const& facts, Wanted const& wanted, Side const& side, Side const& keeper);

/// What to do before `keeper` goes on without the other sides. A survivor without a majority still looks for the leader
/// of a quorum queue on the node that had it. If the new cluster has a queue of that name, that one confirms a
/// channel's first messages, and then never answers it again.
base::Advice before_giving_up(Facts const& facts, Wanted const& wanted, std::vector<Side> const& sides,
                              Side const& keeper);

/// How to go on without nodes that are the majority, and have lost their data. `before`: what to do first. `lost`: as
/// in Wanted.
Stuck without_emptied(Facts const& facts, std::vector<std::string> const& emptied, std::string const& reason,
                      base::Advice const& before = {}, std::vector<std::string> const& lost = {});

/// For nodes that have lost their data, and could join again if the `absent` members were back. `before`: what to do
/// before giving them up.
Stuck without_absent(Facts const& facts, std::vector<std::string> const& emptied,
                     std::vector<std::string> const& absent, base::Advice const& before = {});

} // namespace rmqha::recover
