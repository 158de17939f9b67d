#include "maintenance/rolling_journal.hpp"

#include <fmt/format.h>

#include <sstream>

namespace rmqha::maintenance {
namespace {

constexpr auto* k_begun = "begun";
constexpr auto* k_links = "links"; ///< of one shovel or upstream at the beginning; its state is "RUNNING/DOWN/OWNER"

LinkCount link_count_in(procedure::Journal::Line const& line)
{
    LinkCount count;
    char slash = 0;
    int owner = 0;
    if (std::istringstream(line.state) >> count.running >> slash >> count.down >> slash >> owner) {
        count.owner = static_cast<LinkOwner>(owner);
    } else if (!line.reason.starts_with("shovel ")) { // older files have the owner only in its label
        count.owner = LinkOwner::upstream;
    } else if (!line.reason.contains(" in vhost ")) {
        count.owner = LinkOwner::static_shovel;
    }
    return count;
}

} // namespace

void begin_restart(procedure::Journal const& journal, Wall now, LinkCounts const& links)
{
    journal.write({.node = {}, .to = k_begun, .state = "begun"}, now);
    for (auto const& [owner, count] : links) {
        journal.write({.node = {},
                       .to = k_links,
                       .reason = owner,
                       .state = fmt::format("{}/{}/{}", count.running, count.down, static_cast<int>(count.owner))},
                      now);
    }
}

std::optional<Unfinished> unfinished(procedure::Journal const& journal, Wall now)
{
    constexpr auto k_still_meant = std::chrono::hours(24);
    std::optional<Unfinished> last;
    bool has_step = false;
    journal.read([&](procedure::Journal::Line const& line, Wall time) {
        if (line.to == k_begun) {
            last = Unfinished{.since = time};
            has_step = false;
        } else if (line.to == k_finished) {
            last.reset();
        } else if (last && line.to == k_links) {
            last->links[line.reason] = link_count_in(line);
        } else if (last && line.to == k_serves) {
            last->stopped.erase(line.node);
        } else if (last && (line.state == "begun" || line.to == "stopped")) { // the latter in older files
            last->stopped.insert(line.node);
            has_step = true;
        } else if (last && line.state == "done") { // "restart" or "start"
            last->started.insert(line.node);
        }
    });
    return last && has_step && now - last->since < k_still_meant ? last : std::nullopt;
}

} // namespace rmqha::maintenance
