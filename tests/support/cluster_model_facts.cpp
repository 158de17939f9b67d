#include "recover/sides.hpp"
#include "recover/stall.hpp"
#include "support/cluster_model.hpp"

#include <ranges>

namespace rmqha::test::model {
namespace {

using namespace std::chrono_literals;
using recover::ReplicaGroup;
using MemberState = recover::Replica::State;

recover::Life life_on(Cluster const& cluster, Machine const& host)
{
    using State = recover::Life::State;
    recover::Life life;
    life.booted = logs::Time{};
    life.served = host.run != Run::booting && host.boot == Boot::fine ? life.booted : std::nullopt;
    life.state = host.run == Run::booting       ? State::boots
                 : host.run == Run::app_stopped ? State::stopped
                                                : State::serves;
    life.awaits = host.boot == Boot::waits && !cluster.has_khepri; // RabbitMQ 4.2 waits in silence
    life.began_empty = host.run == Run::booting && host.files.disk == Disk::none;
    if (host.boot > Boot::waits) {
        life.state = State::failed;
        life.trouble.emplace().kind = host.boot == Boot::corrupt     ? logs::Kind::database_corrupt
                                      : host.boot == Boot::disagrees ? logs::Kind::cluster_disagrees
                                                                     : logs::Kind::peers_timeout;
    }
    return life;
}

ReplicaGroup classic_queue(unsigned queue, unsigned home)
{
    return {.kind = ReplicaGroup::Kind::classic,
            .vhost = "/",
            .name = k_queues[queue],
            .members = {{.node = name_of(home)}},
            .details = {.definition = "D"}};
}

recover::Node node_on(Cluster const& cluster, unsigned i)
{
    auto const& host = cluster.hosts[i];
    auto const& files = host.files;
    recover::Node node;
    node.name = name_of(i);
    node.places = {.log = "/log", .data = "/data", .cookie = "/cookie"};
    if (host.power != Power::on) {
        node.unreached = "no route";
        return node;
    }
    node.process = host.run == Run::stopped  ? runner::ProcessState::stopped
                   : host.run == Run::paused ? runner::ProcessState::paused
                                             : runner::ProcessState::running;
    node.serves = host.run == Run::serving;
    node.no_answer = host.run == Run::hung ? "no answer in time" : "";
    node.life = life_on(cluster, host);
    node.cookie = host.cookie;
    node.has_data = host.run == Run::stopped && files.disk != Disk::none;
    node.gave_up = names_of(files.gave_up);
    if (!cluster.has_khepri && files.disk != Disk::none) {
        node.outlived_by = names_of(files.outlived_by);
    }
    if (node.serves || node.outlived_by || (host.run == Run::booting && !node.gave_up.empty())) {
        node.members = names_of(files.is_drawn_in ? cluster.members : files.members);
    }
    if (node.serves) {
        node.running = names_of(cluster.seen_by(i));
        node.partitioned_from = names_of(host.partitioned_from);
        node.partitioned = !node.partitioned_from.empty();
        node.alarms.emplace();
        node.drained.emplace();
        node.feature_flags["khepri_db"] = cluster.has_khepri;
        node.record_age = 1min;
    } else if (files.has_messages) {
        node.stored_queues = {classic_queue(files.disk == Disk::foreign ? k_own + i : i, i)};
    }
    return node;
}

ReplicaGroup raft_group(Cluster const& cluster, ReplicaGroup group, Set members, Set asked, Set running)
{
    running.bits &= asked.bits;
    auto const votes = nodes_where([&](unsigned i) { return running.has(i) && cluster.is_sound(i); }).size();
    for (auto const i : k_nodes) {
        if (!members.has(i)) {
            continue;
        }
        recover::Replica member{.node = name_of(i)};
        if (running.has(i)) {
            member.state = 2 * votes <= members.size() ? MemberState::electing
                           : group.has_leader()        ? MemberState::follower
                                                       : MemberState::leader;
            member.position.emplace(1, cluster.hosts[i].files.disk == Disk::current ? 2 : 1);
        } else if (asked.has(i)) {
            member.state = MemberState::stopped;
            member.is_lost = !cluster.hosts[i].files.has_replica;
        }
        group.members.push_back(member);
    }
    return group;
}

} // namespace

recover::Census census_of(Cluster const& cluster, std::vector<std::string> const& nodes)
{
    auto const speaker = static_cast<unsigned>(nodes.front().back() - 'a');
    auto const& host = cluster.hosts[speaker];
    auto const asked = nodes_where([&](unsigned i) {
        return recover::contains(nodes, name_of(i)) && cluster.are_connected(i, speaker) &&
               cluster.hosts[i].run != Run::hung;
    });
    recover::Census census{
        .groups = {}, .has_queues = host.run == Run::serving, .members = names_of(host.files.members)};
    auto const has_store = nodes_where([&](unsigned i) {
        auto const& one = cluster.hosts[i];
        return one.run != Run::app_stopped && one.files.disk != Disk::corrupt && one.files.disk != Disk::none;
    });
    if (cluster.has_khepri && has_store.has(speaker)) {
        census.groups.push_back(
            raft_group(cluster, {.kind = ReplicaGroup::Kind::metadata}, host.files.members, asked, has_store));
    }
    auto const add_classic = [&](unsigned queue, unsigned home) {
        auto& group = census.groups.emplace_back(classic_queue(queue, home));
        if (asked.has(home) && cluster.seen_by(speaker).has(home)) {
            group.members.front().state = MemberState::leader;
            group.details.messages = queue % k_own == home && cluster.hosts[home].files.has_messages ? 10U : 0U;
        }
    };
    if (census.has_queues && cluster.is_sound(speaker)) {
        census.groups.push_back(raft_group(cluster, {.vhost = "/", .name = "q", .details = {.definition = "D"}},
                                           cluster.replicas, asked, cluster.online()));
        for (unsigned queue = 0; queue < k_quorum; ++queue) {
            if (cluster.homes[queue] != k_nowhere) {
                add_classic(queue, cluster.homes[queue]);
            }
        }
    } else if (census.has_queues && host.files.has_messages) {
        add_classic(k_own + speaker, speaker);
    }
    return census;
}

void inquire(Cluster const& cluster, recover::Facts& facts)
{
    for (auto& node : facts.nodes) {
        auto const& host = cluster.hosts[static_cast<unsigned>(node.name.back() - 'a')];
        node.is_unresponsive = host.run == Run::hung;
        if (node.process != runner::ProcessState::running || node.is_unresponsive) {
            continue;
        }
        for (auto const& peer : recover::peers_to_try(facts, node)) {
            if (host.is_cut_off || cluster.hosts[static_cast<unsigned>(peer.back() - 'a')].is_cut_off) {
                node.blockages.push_back({.node = node.name, .peer = peer, .port = 25672, .error = "timeout"});
            }
        }
    }
}

recover::Facts observe(Cluster const& cluster)
{
    recover::Facts facts{.nodes = {}, .stamp = "NOW", .settled = true};
    auto const nodes = k_nodes | std::views::take(cluster.nodes().size());
    for (auto const i : nodes) {
        facts.nodes.push_back(node_on(cluster, i));
    }
    bool const reads_ids = recover::needs_cluster_ids(facts);
    for (auto const i : nodes) {
        auto& node = facts.nodes[i];
        auto const& files = cluster.hosts[i].files;
        if (node.unreached.empty() && files.disk != Disk::none) {
            node.data_age = files.is_new ? 1s : files.disk == Disk::foreign ? 3600s : 86400s;
            if (reads_ids || node.uses_khepri()) {
                node.cluster_id = files.disk == Disk::foreign ? node.name : "first";
            }
            if (files.disk != Disk::foreign && (files.position > 0 || facts.serving().empty())) {
                node.last_write = files.position * 1h + (files.disk == Disk::current ? 1h : 0h);
            }
        }
    }
    for (auto const& side : recover::is_divided(facts) ? recover::sides_of(facts) : std::vector<recover::Side>{}) {
        auto queues = census_of(cluster, recover::names_in(side)).groups;
        std::erase_if(queues, [](ReplicaGroup const& group) { return !group.is_queue(); });
        for (auto const* const node : side) {
            facts.node(node->name).queues = queues;
        }
    }
    return facts;
}

} // namespace rmqha::test::model
