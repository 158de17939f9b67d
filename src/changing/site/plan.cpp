#include "site/plan.hpp"

#include "base/advice.hpp"
#include "base/random.hpp"
#include "base/units.hpp"
#include "policy/pattern.hpp"
#include "policy/requests.hpp"
#include "release/features.hpp"
#include "release/version.hpp"
#include "site/fence.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::site {
namespace {

void add_site_obstacles(SiteFacts const& site, Plan& plan)
{
    auto& obstacles = plan.obstacles;
    auto const title = fmt::format("site \"{}\"", site.name);
    if (!release::has(site.state.version, release::Feature::federation_queue_type)) {
        obstacles.push_back(
            {title, fmt::format("the federation of RabbitMQ {} cannot use a replicated buffer", site.state.version),
             "Upgrade it to 3.13.1 or later."});
    }
    if (!plan.record.extra_bcc_pattern.empty() &&
        std::ranges::count(management::k_extra_bcc_series, release::series_text(site.state.version)) == 0) {
        obstacles.push_back({title,
                             fmt::format("extra_bcc was tested on RabbitMQ {}, not on {}",
                                         fmt::join(management::k_extra_bcc_series, ", "), site.state.version),
                             "Switch it off with --extra-bcc ''."});
    }
    if (site.cluster_name.size() > k_longest_cluster_name) {
        obstacles.push_back(
            {title, fmt::format("its cluster name is longer than {} bytes", k_longest_cluster_name),
             base::advice("Set a shorter one with `{}`.", base::command("rabbitmqctl set_cluster_name"))});
    }
}

void add_scope_obstacles(Plan& plan)
{
    if (plan.record.vhosts.empty()) {
        plan.obstacles.push_back(
            {"--vhosts", fmt::format("no vhost of site \"{}\" matches", plan.active.name), "Correct the pattern."});
    }
    for (auto const& vhost : plan.record.vhosts) {
        if (!plan.active.vhosts.contains(vhost)) {
            plan.obstacles.push_back({fmt::format("vhost \"{}\"", vhost),
                                      fmt::format(R"(user "{}" does not have all permissions at site "{}")",
                                                  plan.active.user, plan.active.name),
                                      base::advice("Leave it out with --vhosts, or run `{}` there.",
                                                   grant_command(all_permissions(vhost, plan.active.user)))});
        }
    }
    auto const covered = static_cast<std::size_t>(std::ranges::count_if(plan.queues, &QueueCoverage::is_covered));
    if (covered > k_most_covered_queues) {
        plan.obstacles.push_back({base::counted(covered, "queue"),
                                  fmt::format("at most {} can be covered", k_most_covered_queues),
                                  "Choose the ones that matter with --vhosts and --queues."});
    }
}

void add_policy_obstacles(Plan& plan)
{
    for (auto const& one : plan.active.state.setup.policies.policies) {
        if (!plan.record.vhosts.contains(one.vhost) || management::is_site_object(one.name)) {
            continue;
        }
        auto const text = [&](char const* key) {
            auto const found = one.definition.find(key);
            return found == one.definition.end() ? std::string() : topology::string_in(found->second);
        };
        auto const upstreams = text("federation-upstream-pattern");
        if (text("federation-upstream-set") == "all" ||
            (!upstreams.empty() && policy::Pattern(upstreams).matches(k_site_name))) {
            plan.obstacles.push_back({policy::title_of(one), "it would also use rmqha's federation upstream",
                                      "Name its upstreams in the policy."});
        }
        if (one.priority >= k_policy_priority) {
            plan.obstacles.push_back({policy::title_of(one), "it could outrank the policies that protect the copies",
                                      fmt::format("Give it a priority below {}.", k_policy_priority)});
        }
    }
}

void add_drift(Plan& plan, Record const& previous)
{
    for (auto const& change : plan.links) {
        if (!change.is_orphan && !change.is_upgrade) {
            plan.drift.push_back(fmt::format("{} at site \"{}\"", change.title, plan.site_name(change.slot)));
        }
    }
    std::vector<Permission> changed;
    std::ranges::set_symmetric_difference(plan.record.permissions, previous.permissions, std::back_inserter(changed));
    for (auto const& one : changed) {
        plan.drift.push_back(fmt::format(R"(permissions of "{}" in vhost "{}")", one.user, one.vhost));
    }
}

} // namespace

LinkQuestion Plan::link_question() const
{
    LinkQuestion question{.record = record, .queues = queues, .sites = {}, .passwords = passwords};
    question.sites.at(record.active) = &active;
    question.sites.at(record.standby()) = &standby;
    return question;
}

Plan plan_of(Record const& record, SiteFacts active, SiteFacts standby)
{
    Plan plan{.record = record, .active = std::move(active), .standby = std::move(standby)};
    plan.record.vhosts = matching_vhosts(plan.active.state.setup, record);
    set_permissions(plan.record,
                    permissions_in(plan.active.state.setup, fence_scope(plan.record, record.active, plan.active.user)));
    std::erase_if(plan.record.other_users, [&](auto const& user) { return !has_user(plan.active.state.setup, user); });
    plan.revoked =
        permissions_in(plan.standby.state.setup, fence_scope(plan.record, record.standby(), plan.standby.user));
    std::erase_if(plan.revoked, std::not_fn(gives_access));
    plan.queues = coverage_of(plan.active, plan.record);

    DefinitionQuestion const question{plan.active, plan.standby, plan.record, &record};
    plan.definitions = plan_definitions(question);
    plan.drift = lasting_differences(plan.definitions, question);
    for (auto const& vhost : plan.record.vhosts) {
        auto& password = plan.passwords[vhost];
        for (auto const& one :
             {link_password(plan.standby, vhost), link_password(plan.active, vhost), base::random_word(32)}) {
            password = password.empty() ? one : password;
        }
    }
    plan.links = plan_links(plan.link_question());
    plan.unbound = unbound_links(plan.active, plan.standby, plan.record);
    add_drift(plan, record);

    for (auto const& object : plan.active.state.setup.objects) {
        if (object.id.kind == setup::Kind::parameter && plan.record.vhosts.contains(object.id.vhost)) {
            plan.foreign_links.push_back(title_of(object.id));
        }
    }
    for (auto const& [name, vhost] : plan.active.vhosts) {
        auto const there = plan.standby.vhosts.find(name);
        if (!vhost.is_anchored && there != plan.standby.vhosts.end() && copies_in(there->second) != 0U) {
            plan.emptied_vhosts.push_back(name);
        }
    }
    add_site_obstacles(plan.active, plan);
    add_site_obstacles(plan.standby, plan);
    add_scope_obstacles(plan);
    add_policy_obstacles(plan);
    return plan;
}

std::string first_and_more(std::vector<std::string> const& titles)
{
    return titles.size() < 2 ? fmt::format("{}", fmt::join(titles, ""))
                             : fmt::format("{} and {} more", titles.front(), base::format_count(titles.size() - 1));
}

} // namespace rmqha::site
