#include "queues/view.hpp"

#include "base/broker_tool.hpp"
#include "base/connection_options.hpp"
#include "base/error.hpp"
#include "base/not_found.hpp"
#include "health/detection.hpp"
#include "health/snapshots.hpp"
#include "health/unreached.hpp"
#include "output/console.hpp"
#include "queues/choice.hpp"
#include "session/session.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::queues {
namespace {

std::string way_to_queues(health::Snapshot const& snapshot)
{
    if (snapshot.queues_denied) {
        return "This requires a user with the tag monitoring.";
    }
    if (snapshot.queues_source.ends_with(http::k_too_large)) {
        return http::k_too_large_hint;
    }
    bool const any = std::ranges::any_of(snapshot.nodes, [](auto const& node) { return node.management.answered(); });
    return any ? "If a node hangs, allow more time with --deadline."
               : "Check that the plugin rabbitmq_management is enabled and which port it uses (--node "
                 "HOST,management=PORT).";
}

void warn_of_other_clusters(session::Session& session, health::Snapshot const& snapshot)
{
    if (std::ranges::any_of(snapshot.nodes,
                            [&](auto const& node) { return health::is_cluster_of_its_own(node, snapshot); })) {
        session.console.warn_incomplete(
            base::advice("the nodes belong to different clusters, and only the queues of one are seen here; see `{}`",
                         base::command("rmqha monitor status")));
    }
}

} // namespace

View view_of(health::Snapshot&& snapshot, health::Rules const& rules)
{
    fail_unless_reached(snapshot);
    if (!snapshot.queues) {
        throw base::Error(snapshot.queues_denied ? base::ExitCode::denied : base::ExitCode::unavailable,
                          fmt::format("no node returned its queue list: {}", snapshot.queues_source),
                          way_to_queues(snapshot));
    }
    View view{.queues = {},
              .running = snapshot.running,
              .drained = {},
              .members = snapshot.members,
              .hidden_vhosts = snapshot.hidden_vhosts};
    for (auto const& node : snapshot.nodes) {
        if (node.state == health::NodeState::draining) {
            view.drained.insert(node.name);
        }
    }
    view.queues = listed(std::move(snapshot), rules);
    return view;
}

bool is_yet_to_tell(health::Snapshot const& snapshot)
{
    return !snapshot.queues && !why_not_reached(snapshot);
}

std::set<std::string> const& members_of(View const& view)
{
    if (!view.members) {
        throw base::Error(
            base::ExitCode::unavailable, "no node returned the list of cluster nodes",
            "This requires a user with the tag monitoring. If a node hangs, allow more time with --deadline.");
    }
    return *view.members;
}

View read_view(session::Session& session, base::milliseconds default_deadline, Test stream_members,
               zones::Locator const& locate)
{
    auto snapshot = health::take_snapshot(
        session, {.default_deadline = default_deadline, .extends = true, .stream_members = std::move(stream_members)});
    warn_of_other_clusters(session, snapshot);
    auto layout = locate ? locate(snapshot) : zones::Layout{};
    auto view = view_of(std::move(snapshot), health::rules_of(session.settings()));
    view.zones = std::move(layout);
    return view;
}

View read_vhost_view(session::Session& session, Test stream_members)
{
    auto snapshot = health::take_snapshot(session, {.extends = true,
                                                    .traffic = false,
                                                    .stream_members = std::move(stream_members),
                                                    .only_vhost = session.settings().vhost});
    warn_of_other_clusters(session, snapshot);
    return view_of(std::move(snapshot), health::rules_of(session.settings()));
}

void check_visible(session::Session& session, View const& view)
{
    auto const& vhost = session.settings().vhost;
    if (view.hidden_vhosts.contains(vhost)) {
        throw base::Error(base::ExitCode::denied, fmt::format("vhost \"{}\": this user may not see its queues", vhost),
                          "Any permission in the vhost is enough. To see the user's permissions: " +
                              base::tool_line({"rabbitmqctl", "list_user_permissions"}, {session.credentials().user}));
    }
    if (std::ranges::none_of(view.queues, [&](Listed const& one) { return one.queue.vhost == vhost; })) {
        try { // the list of all queues leaves out a vhost without a word
            require_permission(session, vhost);
        } catch (base::NotFound const&) { // it has no queues, then
            return;
        }
    }
}

void check_all_visible(View const& view)
{
    if (!view.hidden_vhosts.empty()) {
        throw base::Error(
            base::ExitCode::denied,
            fmt::format("vhosts {}: this user may not see their queues", fmt::join(view.hidden_vhosts, ", ")),
            "Use a user with the tag administrator, or with any permission there.");
    }
}

std::string short_label(management::Queue const& queue)
{
    return queue.vhost == "/" ? queue.name : queue.vhost + "/" + queue.name;
}

std::string why_not_found(management::Queue const& queue, std::set<std::string> const& running)
{
    if (queue.leader.empty()) {
        return "deleted, or its node is down"; // which node that is was not reported
    }
    return running.contains(queue.leader) ? "" : fmt::format("its node {} is down", queue.leader);
}

} // namespace rmqha::queues
