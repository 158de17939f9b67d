#include "support/cluster_model.hpp"

#include <algorithm>

namespace rmqha::test::model {
namespace {

using Words = std::vector<std::string>;

unsigned number_of(std::string const& name)
{
    return static_cast<unsigned>(name.back() - 'a');
}

Set only(unsigned node)
{
    return nodes_where([&](unsigned i) { return i == node; });
}

/// The members whose metadata store runs, and can talk to this node.
Set voters(Cluster const& cluster, unsigned node)
{
    return nodes_where([&](unsigned i) {
        auto const& host = cluster.hosts[i];
        return cluster.is_sound(i) && (host.run == Run::booting || host.run == Run::serving) &&
               cluster.are_connected(i, node);
    });
}

bool finds_cluster(Cluster const& cluster, unsigned node)
{
    return std::ranges::any_of(
        k_nodes, [&](unsigned i) { return voters(cluster, node).has(i) && cluster.hosts[i].run == Run::serving; });
}

bool can_write(Cluster const& cluster, unsigned node)
{
    return cluster.has_khepri ? 2 * voters(cluster, node).size() > cluster.members.size()
                              : finds_cluster(cluster, node);
}

bool has_quorum(Cluster const& cluster)
{
    return 2 * cluster.online().size() > cluster.replicas.size();
}

void require_named(Cluster const& cluster, unsigned queue)
{
    if (!cluster.named[queue]) {
        throw Violation("2: a queue is deleted or emptied without having been named");
    }
}

/// Its data is no longer that of a member.
void expel(Cluster& cluster, unsigned node)
{
    if (cluster.is_sound(node)) {
        if (std::ranges::none_of(k_nodes, [&](unsigned i) { return i != node && cluster.is_sound(i); })) {
            throw Violation("3: the last copy of the metadata is given up");
        }
        if (cluster.hosts[node].files.has_messages && !cluster.condemned.has(node)) {
            throw Violation("3: the last copy of a queue is given up, though its node could run");
        }
        cluster.hosts[node].files.disk = Disk::forgotten;
    }
}

void erase_files(Cluster& cluster, unsigned node)
{
    auto& files = cluster.hosts[node].files;
    if (files.disk == Disk::foreign && files.has_messages) {
        require_named(cluster, k_own + node);
    }
    expel(cluster, node);
    files = {};
}

void delete_queue(Cluster& cluster, unsigned queue)
{
    require_named(cluster, queue);
    cluster.homes[queue] = k_nowhere;
}

void become_member(Cluster& cluster, unsigned node)
{
    cluster.members.add(node);
    auto const peer = static_cast<unsigned>(
        std::countr_zero(nodes_where([&](unsigned i) { return i != node && voters(cluster, node).has(i); }).bits));
    cluster.hosts[node].files = {.disk = Disk::current,
                                 .members = cluster.members,
                                 .outlived_by = cluster.members,
                                 .is_new = true,
                                 .side = cluster.hosts.at(peer).files.side};
}

Boot boot_result(Cluster const& cluster, unsigned node)
{
    auto const& files = cluster.hosts[node].files;
    if (files.disk == Disk::corrupt || files.disk == Disk::foreign) {
        return files.disk == Disk::corrupt ? Boot::corrupt : Boot::fine;
    }
    if (can_write(cluster, node)) {
        return cluster.is_sound(node) ? Boot::fine : cluster.has_khepri ? Boot::waits : Boot::disagrees;
    }
    if (cluster.has_khepri) {
        return Boot::waits;
    }
    for (auto const i : k_nodes) {
        auto const& other = cluster.hosts[i];
        if (files.members.has(i) && other.run == Run::serving && cluster.are_connected(i, node)) {
            return Boot::disagrees;
        }
    }
    if (files.is_forced && !cluster.is_sound(node)) {
        throw Violation("3: a node that was removed is forced to boot");
    }
    return files.is_forced || (files.outlived_by.bits & ~voters(cluster, node).bits) == 0 ? Boot::fine : Boot::waits;
}

void require_newest(Cluster const& cluster, unsigned position)
{
    auto const is_newer = [&](unsigned i) {
        auto const& host = cluster.hosts[i];
        return cluster.is_sound(i) && host.files.position > position && host.power == Power::on &&
               !cluster.condemned.has(i);
    };
    if (!cluster.may_lose_newest && std::ranges::any_of(k_nodes, is_newer)) {
        throw Violation("3: older data wins over newer without a question");
    }
}

/// Mnesia takes the tables of any node that runs; here, that of its own side if there is one. If none does, and it is
/// not forced, it takes those of the oldest.
void load_tables(Cluster& cluster, unsigned node)
{
    auto& files = cluster.hosts[node].files;
    auto const peers = voters(cluster, node);
    auto const serving = nodes_where([&](unsigned i) { return peers.has(i) && cluster.hosts[i].run == Run::serving; });
    auto const own_side =
        nodes_where([&](unsigned i) { return serving.has(i) && cluster.hosts[i].files.side == files.side; });
    for (auto const i : k_nodes) {
        if (serving.has(i) && own_side.size() == 0) {
            files.side = cluster.hosts[i].files.side;
        } else if (serving.size() == 0 && (files.is_forced ? i == node : peers.has(i))) {
            require_newest(cluster, cluster.hosts[i].files.position);
        }
    }
}

void go_on_booting(Cluster& cluster, unsigned node)
{
    auto& host = cluster.hosts[node];
    if (host.files.disk == Disk::none) {
        host.files = {.disk = Disk::foreign, .members = only(node), .outlived_by = only(node), .is_new = true};
        if (cluster.has_discovery && !cluster.members.has(node) && can_write(cluster, node)) {
            become_member(cluster, node);
        }
    }
    host.boot = boot_result(cluster, node);
    if (host.boot == Boot::fine && !cluster.has_khepri && cluster.is_sound(node)) {
        load_tables(cluster, node);
    }
    host.run = host.boot == Boot::fine ? Run::serving : host.boot == Boot::waits ? Run::booting : Run::stopped;
    host.files.is_forced = host.files.is_forced && host.run != Run::serving;
}

/// As badly as Raft allows: the oldest member that a majority would vote for.
void elect(Cluster& cluster)
{
    std::vector<unsigned> positions;
    for (auto const i : k_nodes) {
        if (cluster.online().has(i)) {
            positions.push_back(cluster.hosts[i].files.position);
        }
    }
    std::ranges::sort(positions);
    require_newest(cluster, positions.at(static_cast<std::size_t>(cluster.replicas.size() / 2)));
    for (auto& host : cluster.hosts) {
        host.files.position = 0;
    }
}

/// What running members tell each other.
void replicate(Cluster& cluster)
{
    if (has_quorum(cluster)) {
        elect(cluster);
    }
    auto const serving = nodes_where([&](unsigned i) { return cluster.hosts[i].run == Run::serving; });
    for (auto const i : k_nodes) {
        auto& reported = cluster.hosts[i].partitioned_from; // it is forgotten only as a whole
        reported = serving.has(i) && (reported.bits & serving.bits) != 0 ? reported : Set{};
        auto& files = cluster.hosts[i].files;
        for (auto const other : k_nodes) {
            if (serving.has(i) && serving.has(other) && cluster.is_sound(i) && cluster.is_sound(other) &&
                files.side != cluster.hosts[other].files.side) {
                reported.add(other);
            }
        }
        if (cluster.is_sound(i) && serving.has(i)) {
            files.members = cluster.members;
            files.outlived_by = cluster.seen_by(i);
            files.disk = has_quorum(cluster) ? Disk::current : files.disk;
        }
        files.is_drawn_in = files.is_drawn_in && cluster.members.has(i);
    }
}

bool act(Cluster& cluster, unsigned node, runner::Act what)
{
    auto& host = cluster.hosts[node];
    if (what == runner::Act::stop || what == runner::Act::kill) {
        host.run = Run::stopped;
        host.boot = host.boot == Boot::waits ? Boot::fine : host.boot;
    } else if (what == runner::Act::resume) {
        host.run = Run::serving;
    } else if (host.run == Run::stopped) {
        if (host.files.disk == Disk::none && cluster.members.has(node)) {
            throw Violation("1: a node without data starts while a peer counts it");
        }
        host.run = Run::booting;
        host.boot = Boot::fine;
    }
    return true;
}

bool shrink(Cluster& cluster, unsigned node)
{
    if (cluster.replicas.has(node) && has_quorum(cluster)) {
        cluster.replicas.remove(node);
    }
    return !cluster.replicas.has(node);
}

bool forget(Cluster& cluster, unsigned peer, unsigned node)
{
    if (!cluster.is_sound(peer) || !can_write(cluster, peer) || !cluster.members.has(node) ||
        cluster.seen_by(peer).has(node)) {
        return false;
    }
    expel(cluster, node);
    cluster.members.remove(node);
    for (unsigned queue = 0; queue < k_quorum; ++queue) {
        if (cluster.homes[queue] == node) {
            delete_queue(cluster, queue);
        }
    }
    return shrink(cluster, node);
}

bool join(Cluster& cluster, unsigned node, unsigned peer)
{
    if (!cluster.is_sound(peer)) {
        throw Violation("3: a node joins one that does not have the cluster's data");
    }
    if (cluster.hosts[node].run != Run::app_stopped || cluster.members.has(node) || !can_write(cluster, node)) {
        return false;
    }
    erase_files(cluster, node);
    become_member(cluster, node);
    return true;
}

void force_metadata(Cluster& cluster, Set survivors)
{
    for (auto const i : k_nodes) {
        if (!survivors.has(i)) {
            expel(cluster, i);
        } else if (cluster.hosts[i].files.disk == Disk::forgotten) {
            cluster.hosts[i].files.disk = Disk::old;
        }
        cluster.hosts[i].files.members = survivors.has(i) ? survivors : cluster.hosts[i].files.members;
    }
    cluster.members = survivors;
}

/// Knows an evaluation by the functions of RabbitMQ that it calls.
bool evaluate(Cluster& cluster, unsigned node, Words const& argv)
{
    auto const calls = [&](char const* function) { return argv[2].contains(function); };
    if (calls("force_shrink") && argv[4] == "rabbitmq_metadata") {
        force_metadata(cluster, nodes_in(argv.back()));
    } else if (!cluster.is_sound(node) || !can_write(cluster, node)) {
        return false;
    } else if (calls("force_shrink")) {
        require_named(cluster, k_quorum);
        cluster.replicas = nodes_in(argv.back());
    } else if (calls("force_delete_server")) {
        cluster.hosts[number_of(argv.back())].files.has_replica = false;
    } else if (calls("shrink_all")) {
        shrink(cluster, number_of(argv.back()));
    } else if (calls("delete_member")) {
        if (!cluster.hosts[node].files.has_replica) {
            shrink(cluster, node);
        }
    } else if (calls("internal_delete")) {
        bool const declares = calls("rabbit_amqqueue:declare");
        for (unsigned queue = 0; queue < k_quorum; ++queue) {
            if (!argv.back().contains(k_queues[queue])) {
                continue;
            }
            if (!declares || nodes_in(argv[4]).has(cluster.homes[queue])) {
                delete_queue(cluster, queue);
            }
            if (declares && cluster.homes[queue] == k_nowhere) {
                cluster.homes[queue] = static_cast<std::uint8_t>(node);
            }
        }
    } else {
        throw Violation("the model does not know " + argv[2]);
    }
    return true;
}

bool run_tool(Cluster& cluster, unsigned node, Words const& argv)
{
    auto& host = cluster.hosts[node];
    auto const& verb = argv[1];
    if (verb == "force_boot") {
        host.files.is_forced = true;
    } else if (host.run == Run::stopped || host.run == Run::paused || host.run == Run::hung) {
        return false;
    } else if (verb == "stop_app") {
        host.run = Run::app_stopped;
    } else if (verb == "start_app") {
        go_on_booting(cluster, node);
    } else if (verb == "forget_cluster_node") {
        return forget(cluster, node, number_of(argv[2]));
    } else if (verb == "join_cluster") {
        return join(cluster, node, number_of(argv[2]));
    } else if (verb == "eval") {
        return evaluate(cluster, node, argv);
    } else if (verb == "delete_member") {
        return shrink(cluster, node);
    } else if (verb == "grow" && has_quorum(cluster) && !cluster.replicas.has(node)) {
        cluster.replicas.add(node);
        host.files.has_replica = true;
        host.files.is_damaged = false;
    } else if (verb != "rebalance" && verb != "grow") {
        throw Violation("the model does not know " + verb);
    }
    return true;
}

bool run_program(Cluster& cluster, unsigned node, Words const& argv, std::string const& input)
{
    auto& host = cluster.hosts[node];
    if (argv[0].starts_with("rabbitmq")) {
        return run_tool(cluster, node, argv);
    }
    bool const has_files = host.files.disk != Disk::none || host.run != Run::stopped;
    if (argv[0] == "mv" && argv[2] == "/data") {
        erase_files(cluster, node);
    } else if (argv[0] == "rm" || argv[1] == "of=/data/rmqha-given-up") {
        host.files.gave_up = nodes_in(input);
        return has_files;
    } else if (argv[0] == "dd") {
        host.cookie = input.front();
    }
    return true;
}

} // namespace

std::string name_of(unsigned node)
{
    return std::string("rabbit@") + static_cast<char>('a' + node);
}

Words names_of(Set nodes)
{
    Words names;
    for (auto const i : k_nodes) {
        if (nodes.has(i)) {
            names.push_back(name_of(i));
        }
    }
    return names;
}

Set nodes_in(std::string_view text)
{
    return nodes_where([&](unsigned i) { return text.contains(name_of(i)); });
}

bool Cluster::is_sound(unsigned node) const
{
    return hosts[node].power != Power::gone && hosts[node].files.disk <= Disk::old;
}

Set Cluster::nodes() const
{
    return nodes_where([&](unsigned i) { return hosts[i].power != Power::absent; });
}

bool Cluster::are_connected(unsigned one, unsigned other) const
{
    return one == other ||
           (hosts[one].cookie == hosts[other].cookie && !hosts[one].is_cut_off && !hosts[other].is_cut_off);
}

Set Cluster::seen_by(unsigned node) const
{
    auto const is_inside = [&](unsigned i) { return is_sound(i) || hosts[i].files.is_drawn_in; };
    return nodes_where([&](unsigned i) {
        return i == node || (is_inside(node) && is_inside(i) && hosts[i].run == Run::serving &&
                             are_connected(i, node) && hosts[i].files.side == hosts[node].files.side);
    });
}

Set Cluster::online() const
{
    return nodes_where([&](unsigned i) {
        return replicas.has(i) && hosts[i].files.has_replica && !hosts[i].files.is_damaged &&
               (!hosts[i].is_cut_off || replicas.size() == 1) && hosts[i].run == Run::serving;
    });
}

bool Cluster::obey(recover::Command const& command)
{
    auto const node = number_of(command.node);
    auto const* const argv = std::get_if<Words>(&command.what);
    bool const has_succeeded =
        hosts[node].power == Power::on && (argv != nullptr ? run_program(*this, node, *argv, command.input)
                                                           : act(*this, node, std::get<runner::Act>(command.what)));
    replicate(*this);
    return has_succeeded;
}

bool Cluster::pass_time()
{
    auto const before = *this;
    for (auto const i : k_nodes) {
        if (hosts[i].run == Run::booting) {
            go_on_booting(*this, i);
        }
        if (has_khepri && has_discovery && hosts[i].run == Run::serving && !is_sound(i) && can_write(*this, i)) {
            hosts[i].files.is_drawn_in = true;
        }
    }
    replicate(*this);
    return *this != before;
}

} // namespace rmqha::test::model
