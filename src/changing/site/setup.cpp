#include "site/setup.hpp"

#include "base/advice.hpp"
#include "base/random.hpp"
#include "flow/link_backlog.hpp"
#include "management/problem.hpp"
#include "policy/pattern.hpp"
#include "session/identity.hpp"
#include "setup/counts.hpp"
#include "site/cautions.hpp"
#include "site/fence.hpp"
#include "site/probe.hpp"

#include <algorithm>

namespace rmqha::site {
namespace {

using base::Error;
using base::ExitCode;

/// A cluster without a name gets one, and that restarts its federation links.
void add_link_losses(Site& site, SiteFacts const& facts, Plan& plan)
{
    for (auto const& vhost : facts.has_cluster_name ? std::set<std::string>{} : setup::federated_vhosts(facts.state)) {
        std::ranges::move(flow::link_losses(site.session(), site.api(), vhost, {.all_federation = true}),
                          std::back_inserter(plan.link_losses));
    }
}

/// A link copies only what comes after it.
void count_unlinked(Plan& plan)
{
    for (auto& queue : plan.queues) {
        auto const& vhost = plan.active.vhosts.at(queue.vhost);
        if (queue.is_covered() && (plan.replaces_standby || !has_inlet(*vhost.model, queue.name))) {
            queue.unlinked = total_of(vhost.readings, queue.name).value_or(0);
            queue.proof = queue.unlinked > 0 ? std::max(queue.proof, Proof::some_copied) : queue.proof;
        }
    }
}

void check_uris(std::string_view option, std::vector<std::string> const& uris)
{
    policy::Pattern const form(R"(^amqps?://([\w.-]+|\[[0-9A-Fa-f:.]+\])(:\d{1,5})?(\?\S+)?\z)");
    if (!std::ranges::all_of(uris, [&](auto const& uri) { return form.matches(uri); })) {
        throw Error(ExitCode::usage,
                    fmt::format("{}: expected amqp://HOST[:PORT] or amqps://HOST[:PORT][?PARAMETERS]", option),
                    "Leave out the login and the vhost: rmqha adds them.");
    }
}

void check_pattern(std::string_view option, std::optional<std::string> const& pattern)
{
    try {
        policy::Pattern const compiled(pattern.value_or(""));
    } catch (Error const& error) {
        throw Error(ExitCode::usage, fmt::format("{}: {}", option, error.what()), error.hint());
    }
}

void update_member(Member& member, Site& site, std::pair<char const*, std::vector<std::string>> const& given)
{
    auto const& [option, uris] = given;
    auto const& settings = site.session().settings();
    member.id = member.id.empty() ? base::random_name() : member.id;
    member.user = member.user.empty() ? site.user() : member.user;
    member.uris = uris.empty() ? member.uris : uris;
    if (!member.uris.empty()) {
        return;
    }
    for (auto const& node : settings.nodes) {
        if (settings.tls.enabled || node.tunnel) {
            throw Error(ExitCode::usage,
                        fmt::format("{}: its context uses {}, so it does not show how the other site reaches it",
                                    site.title(), node.tunnel ? "a tunnel" : "TLS"),
                        fmt::format("Give {} for each node, such as "
                                    "amqps://rabbit1?cacertfile=/etc/rabbitmq/ca.pem&verify=verify_peer.",
                                    option));
        }
        member.uris.push_back("amqp://" + config::label(node));
    }
}

Record wanted_record(Pair& pair, SetupOptions const& options)
{
    auto record = pair.has_record() ? pair.record() : Record{.decided = pair.session().clock.wall()};
    if (!pair.is_member(pair.standby())) {
        record.members.at(record.standby()) = {};
        record.phase = Phase::steady;
    }
    record.vhost_pattern = options.vhosts.value_or(record.vhost_pattern);
    record.queue_pattern = options.queues.value_or(record.queue_pattern);
    record.extra_bcc_pattern = options.extra_bcc.value_or(record.extra_bcc_pattern);
    update_member(record.members.at(record.active), pair.active(), {"--active-uri", options.active_uris});
    update_member(record.members.at(record.standby()), pair.standby(), {"--standby-uri", options.standby_uris});
    return record;
}

/// What suggests that these vhosts of the standby serve applications, even though none is connected. Empty if nothing
/// does.
std::string sign_of_use(Plan const& plan, std::set<std::string> const& vhosts)
{
    for (auto const& queue : coverage_of(plan.standby, {.vhosts = vhosts})) {
        if (total_of(plan.standby.vhosts.at(queue.vhost).readings, queue.name) != 0U) {
            return queue_title(queue.vhost, queue.name) + " is not empty";
        }
    }
    for (auto const& one : plan.revoked) {
        auto const is_same = [&](Permission const& other) {
            return other.vhost == one.vhost && other.user == one.user && gives_access(other);
        };
        if (vhosts.contains(one.vhost) && one.user != plan.active.user &&
            std::ranges::none_of(plan.record.permissions, is_same) &&
            setup::find_object(plan.active.state.setup.objects, {.kind = setup::Kind::user, .names = {one.user}}) !=
                nullptr) {
            return fmt::format(R"(user "{}" may use vhost "{}" only there, and would be locked out of both sites)",
                               one.user, one.vhost);
        }
    }
    return {};
}

void add_live_obstacles(Pair& pair, Plan& plan, SetupOptions const& options)
{
    for (auto* const site : {&pair.active(), &pair.standby()}) {
        if (auto const problem = management::problem_in(site->api().get(management::path::k_channels));
            problem && problem->cause == management::Problem::Cause::statistics_disabled) {
            plan.obstacles.push_back(
                {site->title(), "trimming and fencing need the management statistics, which are disabled",
                 "Remove management.disable_stats and management_agent.disable_metrics_collector from rabbitmq.conf."});
        }
        if (!get_links(*site, 0)) {
            plan.obstacles.push_back(
                {site->title(), "the federation plugins are not enabled",
                 base::advice(
                     "Run `{}` on each node.",
                     base::command("rabbitmq-plugins enable rabbitmq_federation rabbitmq_federation_management"))});
        }
    }
    if (!pair.has_record() &&
        (session::share_a_node(pair.active().session().settings(), pair.standby().session().settings()) ||
         (!plan.active.state.id.empty() && plan.active.state.id == plan.standby.state.id &&
          plan.active.cluster_name == plan.standby.cluster_name))) {
        plan.obstacles.push_back({pair.standby().title(), "it has the cluster ID and name of the active site",
                                  base::advice("Name another cluster. If it is one, rename it with `{}`.",
                                               base::command("rabbitmqctl set_cluster_name"))});
    }
    auto const unfenceable =
        get_clients(pair.active(), fence_scope(plan.record, plan.record.active, plan.active.user)).unfenceable;
    plan.unfenceable = {unfenceable.begin(), unfenceable.end()};
    auto scope = fence_scope(plan.record, plan.record.standby(), plan.standby.user);
    if (pair.is_member(pair.standby())) { // only the vhosts that are new to the pair
        std::erase_if(scope.vhosts, [&](auto const& vhost) { return pair.record().vhosts.contains(vhost); });
    }
    if (auto const clients = get_clients(pair.standby(), scope).with_access; !clients.empty()) {
        plan.obstacles.push_back(
            {pair.standby().title(), "it has clients: " + first_and_more({clients.begin(), clients.end()}),
             "A standby serves no clients. Check --active and --standby, or leave their vhosts out with --vhosts."});
    }
    if (auto const sign = sign_of_use(plan, scope.vhosts); !sign.empty() && !options.accepted.contains(k_in_use_key)) {
        plan.obstacles.push_back(
            {pair.standby().title(), sign,
             fmt::format("Check --active and --standby. If they are right, add --accept {}.", k_in_use_key)});
    }
    if (!plan.emptied_vhosts.empty() && !options.accepted.contains(k_lost_data_key)) {
        plan.obstacles.push_back(
            {fmt::format("vhost \"{}\"", plan.emptied_vhosts.front()),
             fmt::format("{} seems to have lost its messages, and the standby has copies", pair.active().title()),
             base::advice("Use the copies with `{}`, or give them up with --accept {}.",
                          pair.command("rmqha site switch --disaster --force"), k_lost_data_key)});
    }
}

void add_host_obstacles(Pair& pair, Plan& plan, HostsOf const& hosts_of)
{
    for (auto* const site : {&pair.active(), &pair.standby()}) {
        try {
            ExtraBcc const reachable(*site, hosts_of);
        } catch (Error const& error) {
            plan.obstacles.push_back({site->title(), error.what(), error.hint()});
        }
    }
}

/// Those that are not kept need --accept.
void add_only_copies(Pair& pair, Plan& plan, SetupOptions const& options)
{
    plan.may_give_up_copies = options.accepted.contains(k_only_copies_key);
    if (pair.is_member(pair.standby())) {
        for (auto const& [queue, routes] : read_unbound(pair.standby(), plan.record.epoch)) {
            if (plan.record.vhosts.contains(queue.first)) {
                plan.unbound[queue].insert_range(routes);
            }
        }
    }
    if (plan.may_give_up_copies) {
        return;
    }
    Deletions deletions{.sites = plan.link_question().sites, .links = plan.links, .kept = plan.unbound};
    for (auto const& change : plan.definitions.compared.plan.changes) {
        if (setup::is_deletion(change) && subject(change).kind == setup::Kind::vhost) {
            deletions.vhosts.insert(subject(change).vhost);
        }
    }
    for (auto const& one : only_copy_obstacles(pair, deletions)) {
        plan.obstacles.push_back(
            {"copies", one.text, base::advice("{} To give them up, add --accept {}.", one.remedy, one.key)});
    }
    for (auto& change : plan.links) {
        if (change.deletes_queue() && plan.unbound.contains({change.vhost, change.queue})) {
            change.messages = 0;
        }
    }
}

} // namespace

void require_no_switch(Pair& pair)
{
    auto const phase = pair.record().phase;
    if (phase == Phase::promoted && pair.is_member(pair.standby())) {
        throw Error(ExitCode::no, pair.standby().title() + " has not rejoined since the disaster",
                    base::advice("Run `{}`.", pair.command("rmqha site rejoin")));
    }
    if (phase != Phase::steady && phase != Phase::promoted) {
        throw Error(ExitCode::no, fmt::format("the switch to {} is not finished", pair.active().title()),
                    base::advice("Run `{}`.", pair.command("rmqha site switch --resume")));
    }
}

void require_no_late_messages(Pair& pair, SiteFacts const& active)
{
    if (pair.has_record() && pair.record().phase == Phase::promoted &&
        std::ranges::any_of(active.vhosts, [](auto const& vhost) { return copies_in(vhost.second) != 0U; })) {
        throw Error(ExitCode::no, pair.active().title() + " holds late messages from the lost site",
                    base::advice("Deliver them with `{}`.", pair.command("rmqha site switch --resume")));
    }
}

bool involves_extra_bcc(Pair const& pair, Record const& wanted)
{
    return !wanted.extra_bcc_pattern.empty() || (pair.has_record() && !pair.record().extra_bcc_pattern.empty());
}

void check(SetupOptions const& options)
{
    check_pattern("--vhosts", options.vhosts);
    check_pattern("--queues", options.queues);
    check_pattern("--extra-bcc", options.extra_bcc);
    check_uris("--active-uri", options.active_uris);
    check_uris("--standby-uri", options.standby_uris);
}

Plan plan_setup(Pair& pair, SetupOptions const& options)
{
    for (auto const* const site : {&pair.active(), &pair.standby()}) {
        if (auto const& failure = pair.failure(*site)) {
            throw Error(*failure);
        }
    }
    if (pair.has_record()) {
        pair.require_member(pair.active());
        require_no_switch(pair);
    }
    auto const record = wanted_record(pair, options);
    auto const time = pair.session().clock.wall();
    auto active = inspect(pair.active(), record);
    add_traffic(pair.active(), active);
    auto plan = plan_of(record, std::move(active), inspect(pair.standby(), record));
    plan.time = time;
    require_no_late_messages(pair, plan.active);
    plan.replaces_standby = pair.has_record() && !pair.is_member(pair.standby());
    count_unlinked(plan);
    add_link_losses(pair.active(), plan.active, plan);
    add_link_losses(pair.standby(), plan.standby, plan);
    plan.changes_record =
        !pair.has_record() || pair.has_stale_record() || record_json({plan.record}) != record_json({pair.record()});
    setup::count_deletions(pair.standby().session(), pair.standby().api(), plan.definitions.compared.plan,
                           plan.standby.state.version);
    add_live_obstacles(pair, plan, options);
    add_only_copies(pair, plan, options);
    add_cautions(plan, setup::get_usage(pair.active().api()));
    if (involves_extra_bcc(pair, plan.record)) {
        add_host_obstacles(pair, plan, options.hosts_of);
    }
    return plan;
}

} // namespace rmqha::site
