#include "cmd/site/plan_page.hpp"

#include "cmd/page/setup.hpp"
#include "cmd/site/commands.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "output/json.hpp"
#include "output/or_null.hpp"
#include "output/table.hpp"
#include "site/cautions.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {
namespace {

using nlohmann::ordered_json;

constexpr std::size_t k_most_plan_rows = 50;

std::string_view verdict_of(site::QueueCoverage const& queue)
{
    return site::verdict_on(queue.is_covered(), queue.gap, queue.proof);
}

std::string note_with_remedy(site::QueueCoverage const& queue)
{
    bool const is_unproved = verdict_of(queue) == "unproved";
    std::vector<std::string> parts{
        queue.unlinked > 0 ? fmt::format("no copy of the {} already in it", base::counted(queue.unlinked, "message"))
                           : "",
        queue.note, queue.remedy.text(), queue.uses_extra_bcc ? "by extra_bcc" : ""};
    if (is_unproved) {
        parts.emplace_back(queue.proof == site::Proof::none
                               ? "no traffic seen; check with site status once there is some"
                               : "it may hold messages that are older than its link; check with site status");
    }
    std::erase(parts, "");
    return fmt::format("{}", fmt::join(parts, "; "));
}

std::string coverage_table(site::Plan const& plan, output::Layout layout)
{
    output::Table table({output::Table::shared("VHOST"),
                         {.heading = "QUEUE", .shrinkable = true},
                         {"COVERED"},
                         {.heading = "NOTE", .wraps = true}});
    auto queues = plan.queues;
    std::ranges::stable_sort(queues, {}, [](auto const& queue) { // what may surprise comes first
        return queue.gap == site::Gap::transient || queue.gap == site::Gap::excluded
                   ? 2
                   : static_cast<int>(queue.gap == site::Gap::none && queue.proof < site::Proof::some_copied);
    });
    queues.resize(std::min(queues.size(), k_most_plan_rows));
    for (auto const& queue : queues) {
        table.add({queue.vhost, queue.name, coverage_cell(verdict_of(queue)), note_with_remedy(queue)});
    }
    auto const more = plan.queues.size() - queues.size();
    return table.empty() ? "no queues\n"
                         : table.render(layout) +
                               (more > 0 ? fmt::format("… and {} more (--format json lists all)\n", more) : "");
}

/// What is not covered, besides whole queues.
std::vector<std::string> limits_of(site::Plan const& plan)
{
    auto limits = site::kept_by_plugins(plan);
    limits.insert(limits.begin(), std::string("messages published to the default exchange") +
                                      (plan.record.extra_bcc_pattern.empty() ? "" : ", for queues without extra_bcc"));
    if (auto const users = site::users_left_out(plan); !users.empty()) {
        limits.push_back("users without permissions in these vhosts: " + site::first_and_more(users));
    }
    std::uint64_t backlog = 0;
    for (auto const& queue : plan.queues) {
        backlog += queue.unlinked;
    }
    if (backlog > 0) {
        limits.push_back(
            fmt::format("the {} already in the queues that get a link now", base::counted(backlog, "message")));
    }
    if (!plan.foreign_links.empty()) {
        limits.push_back("shovels and federation upstreams: " + site::first_and_more(plan.foreign_links));
    }
    if (!plan.unfenceable.empty()) {
        limits.push_back("clients that cannot be fenced, as they use rmqha's login, LDAP or a token: " +
                         site::first_and_more(plan.unfenceable));
    }
    return limits;
}

std::string link_lines(site::Plan const& plan, output::Layout layout)
{
    std::string text;
    for (auto const slot : {plan.record.active, plan.record.standby()}) {
        std::vector<site::LinkChange> changes;
        std::ranges::copy_if(plan.links, std::back_inserter(changes),
                             [&](auto const& change) { return change.slot == slot; });
        auto const deletions = std::ranges::count_if(changes, &site::LinkChange::deletes);
        auto const queues = deleted_queues_text(changes);
        text +=
            site_paragraph(fmt::format("{} ({}): {} to create, {} to delete{}", plan.site_name(slot),
                                       fmt::join(plan.record.members.at(slot).uris, ", "),
                                       base::counted(changes.size() - static_cast<std::size_t>(deletions), "object"),
                                       deletions, queues.empty() ? "" : ", including " + queues),
                           layout, 2);
    }
    return text;
}

} // namespace

std::string deleted_queues_text(std::vector<site::LinkChange> const& changes)
{
    std::uint64_t queues = 0;
    std::optional<std::uint64_t> messages = 0;
    for (auto const& change : changes) {
        if (change.deletes_queue()) {
            ++queues;
            messages = messages && change.messages ? std::optional(*messages + *change.messages) : std::nullopt;
        }
    }
    return queues == 0 ? ""
                       : fmt::format("{} of copies with {}", base::counted(queues, "queue"),
                                     messages ? "about " + base::counted(*messages, "message")
                                              : "an unknown number of messages");
}

std::string site_plan_page(site::Plan const& plan, std::vector<topology::Difference> const& objections,
                           output::Layout layout)
{
    auto page = site_paragraph(fmt::format("active: {} (RabbitMQ {}), standby: {} (RabbitMQ {})", plan.active.name,
                                           plan.active.state.version, plan.standby.name, plan.standby.state.version),
                               layout);
    page += "\n" + coverage_table(plan, layout) + "\nAlso not covered:\n";
    for (auto const& limit : limits_of(plan)) {
        page += site_paragraph("- " + limit, layout, 2);
    }
    for (auto const& caution : plan.cautions) {
        page += "\n" + site_paragraph("caution: " + caution, layout, 2);
    }
    auto const& compared = plan.definitions.compared;
    if (!compared.empty() || !compared.plan.obstacles.empty()) {
        page += "\nDefinitions at the standby:\n";
        for (auto const& note : plan.definitions.notes) {
            page += site_paragraph("note: " + note, layout, 2);
        }
        page += setup_page(compared, objections, layout);
    }
    page += plan.revoked.empty() ? "" : "\nPermissions to revoke at the standby:\n";
    for (auto const& permission : plan.revoked) {
        page +=
            site_paragraph(fmt::format(R"(- user "{}" in vhost "{}")", permission.user, permission.vhost), layout, 2);
    }
    if (!plan.links.empty()) {
        page += "\nLinks, buffers and copy queues:\n" + link_lines(plan, layout);
    } else if (plan.changes_record) {
        page += "\nThe permissions and settings that are stored for a switch need an update.\n";
    }
    for (auto const& entry : plan.unbound) {
        page += site_paragraph(
            fmt::format("{} or a binding of it was deleted. Copies that may have no original are kept in {}.",
                        site::queue_title(entry.first.first, entry.first.second),
                        site::unrouted_queue(entry.first.second)),
            layout, 2);
    }
    for (auto const& obstacle : plan.obstacles) {
        page += "\n" +
                site_paragraph(base::advice("not possible: {}: {}. {}", obstacle.object, obstacle.reason, obstacle.way),
                               layout, 2);
    }
    return page + (plan.empty() && plan.obstacles.empty() ? "\nnothing to change\n" : "");
}

ordered_json site_plan_json(site::Plan const& plan, std::vector<topology::Difference> const& objections)
{
    auto queues = ordered_json::array();
    for (auto const& queue : plan.queues) {
        queues.push_back({{"vhost", queue.vhost},
                          {"name", queue.name},
                          {"covered", verdict_of(queue) != "no"},
                          {"coverage", verdict_of(queue)},
                          {"extra_bcc", queue.uses_extra_bcc},
                          {"gap", to_string(queue.gap)},
                          {"note", queue.note},
                          {"remedy", queue.remedy}});
    }
    auto links = ordered_json::array();
    for (auto const& change : plan.links) {
        links.push_back({{"site", plan.site_name(change.slot)},
                         {"action", change.deletes ? "delete" : "make"},
                         {"object", change.title},
                         {"messages", output::or_null<ordered_json>(change.messages)}});
    }
    auto revoked = ordered_json::array();
    for (auto const& permission : plan.revoked) {
        revoked.push_back({{"vhost", permission.vhost}, {"user", permission.user}});
    }
    auto obstacles = ordered_json::array();
    for (auto const& obstacle : plan.obstacles) {
        obstacles.push_back({{"object", obstacle.object}, {"reason", obstacle.reason}, {"remedy", obstacle.way}});
    }
    return output::document({{"active", plan.active.name},
                             {"standby", plan.standby.name},
                             {"has_changes", !plan.empty()},
                             {"vhosts", plan.record.vhosts},
                             {"queues", queues},
                             {"not_covered", limits_of(plan)},
                             {"cautions", plan.cautions},
                             {"notes", plan.definitions.notes},
                             {"definitions", setup_json(plan.definitions.compared, objections)},
                             {"links", links},
                             {"revoked", revoked},
                             {"obstacles", obstacles}});
}

} // namespace rmqha::cmd
