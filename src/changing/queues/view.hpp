#pragma once

#include "base/clock.hpp"
#include "queues/listing.hpp"
#include "zones/layout.hpp"

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::session {
class Session;
}

namespace rmqha::queues {

using Test = std::function<bool(management::Queue const&)>;

/// The queues of the cluster, and what runs.
struct View {
    std::vector<Listed> queues;
    std::set<std::string> running;                ///< Erlang names of all nodes that run
    std::set<std::string> drained;                ///< and of those among them that are in maintenance
    std::optional<std::set<std::string>> members; ///< and of all members of the cluster; nothing: not known
    std::set<std::string> hidden_vhosts;          ///< whose queues this user may not see
    zones::Layout zones{};                        ///< only if a locator was given
};

/// Asks the nodes as `monitor status` does, so that a node that hangs costs no more than half of the time. Throws Error
/// when nobody could be asked, or no node reported queues. `stream_members`: see health::CollectOptions.
View read_view(session::Session& session, base::milliseconds default_deadline = std::chrono::seconds(10),
               Test stream_members = {}, zones::Locator const& locate = {});
/// The same of the session's vhost. It may have the queues of others, too.
View read_vhost_view(session::Session& session, Test stream_members = {});
/// The same from a snapshot taken.
View view_of(health::Snapshot&& snapshot, health::Rules const& rules);
/// Whether nodes answer and do not report queues yet, as while they start: a refusal is not final then. Pure.
bool is_yet_to_tell(health::Snapshot const& snapshot);
/// For what treats nodes that have left the cluster unlike those that are down. Throws Error when no node reports them.
std::set<std::string> const& members_of(View const& view);

/// Throws Error(denied) when the user may not see the queues of the vhost in force.
void check_visible(session::Session& session, View const& view);
/// The same for what is about all queues of the cluster, when there are some that the user may not see.
void check_all_visible(View const& view);

/// The name, behind its vhost and a slash unless that is "/".
std::string short_label(management::Queue const& queue);

/// Why a queue that the broker says it does not find is there all the same; empty when it is gone. RabbitMQ 3.8
/// and 3.10 find none whose node is down, and have it back with the node. `running`: nodes that run. Of a queue without
/// a leader it is not known. Pure.
std::string why_not_found(management::Queue const& queue, std::set<std::string> const& running);

} // namespace rmqha::queues
