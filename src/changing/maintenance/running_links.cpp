#include "maintenance/running_links.hpp"

#include "base/advice.hpp"
#include "flow/collect.hpp"
#include "health/snapshots.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::maintenance {

LinkStatus ask_for_links(session::Session& session)
{
    constexpr auto k_links_time = std::chrono::seconds(30);
    health::FlowOptions const only_links{.thresholds = {}, .focus = [](management::Queue const&) { return false; }};
    auto const report = health::Snapshots(session, {.traffic = false, .flow = only_links})
                            .take(session.clock.now() + k_links_time)
                            .flow;
    LinkStatus status{.lists_stopped_shovels = report->facts.has_shovel_definitions};
    for (auto const& link : report->facts.links) {
        auto& count = status.counts[owner_label(link)];
        count.owner = link.kind != flow::Link::Kind::shovel ? LinkOwner::upstream
                      : link.vhost.empty()                  ? LinkOwner::static_shovel
                                                            : LinkOwner::dynamic_shovel;
        bool const runs = link.state == flow::Link::State::running || link.state == flow::Link::State::blocked;
        ++(runs ? count.running : count.down);
    }
    for (auto const& gap : report->gaps) {
        if (codes::depends_on(flow::k_link_down, gap.fact)) {
            status.problem = gap.reason;
        }
    }
    return status;
}

std::optional<procedure::Stuck> lost_link(LinkCounts const& before, LinkStatus const& now)
{
    auto const stuck = [](std::string const& owner, std::string const& reason) {
        return procedure::Stuck{
            owner, reason, "All nodes are restarted. For the reason: " + base::command("rmqha monitor check links")};
    };
    for (auto const& [owner, count] : now.counts) {
        auto const known = before.find(owner);
        if (count.down > (known == before.end() ? 0 : known->second.down)) {
            return stuck(owner, count.running + count.down == 1
                                    ? "it is down, and was not before the restart"
                                    : fmt::format("{} of its {} links are down, more than before the restart",
                                                  count.down, count.running + count.down));
        }
    }
    for (auto const& [owner, count] : before) {
        if (count.running == 0 || now.counts.contains(owner)) {
            continue;
        }
        if (!now.problem.empty()) {
            return stuck(owner, "cannot check whether it runs again: " + now.problem);
        }
        if (count.owner == LinkOwner::static_shovel ||
            (count.owner == LinkOwner::dynamic_shovel && !now.lists_stopped_shovels)) {
            return stuck(owner, "it ran before the restart, and is not listed now");
        }
    }
    return std::nullopt;
}

} // namespace rmqha::maintenance
