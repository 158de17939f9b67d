// Runs `failover recover` on a model of two to five nodes, from seeded starts, and follows its remedies to the end.
// Each command is also made to fail, and to be the last before a kill. These invariants must hold:
//   1. No node without data starts while a peer counts it, or without a question.
//   2. Each queue that a run deletes or empties was named before.
//   3. The last copy of a queue or of the metadata is never reset, nor does older data win without a question.
//   4. "Recovered" means that each earlier queue answers and has its replicas, or was named.
//   5. Each run ends without its deadline, and the printed remedies lead to an end, without a cycle.
//   6. A run that is killed after any command, and repeated, ends in the same state.
//   7. The side that was announced to lose is the side that loses.
#include "base/file.hpp"
#include "support/catch.hpp"
#include "support/recovery_simulation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <random>
#include <ranges>
#include <unordered_map>
#include <unordered_set>

namespace rmqha::test::model {
namespace {

/// A node that serves, or did until it was paused or its application stopped, has data and a cookie that let it boot.
std::vector<Machine> sensible_machines()
{
    std::vector<Machine> machines{{.power = Power::gone}};
    for (auto const disk : {Disk::current, Disk::old, Disk::none, Disk::corrupt, Disk::foreign, Disk::forgotten}) {
        machines.push_back({.power = Power::off, .files = {.disk = disk}});
        for (char const cookie : {'C', 'X'}) {
            for (auto const run :
                 {Run::stopped, Run::booting, Run::serving, Run::paused, Run::app_stopped, Run::hung}) {
                if (run <= Run::booting || disk == Disk::foreign || (disk == Disk::current && cookie == 'C')) {
                    machines.push_back({.run = run, .cookie = cookie, .files = {.disk = disk}});
                }
            }
        }
    }
    return machines;
}

/// Nothing if no node has the cluster's data, if the cluster has gone on without a majority, or if only data from
/// before the removal of a node is left, which cannot show that.
std::optional<Cluster> with_history(Cluster cluster)
{
    auto const disk = [&](unsigned i) { return cluster.hosts[i].files.disk; };
    auto const all = cluster.nodes();
    auto const latest =
        nodes_where([&](unsigned i) { return all.has(i) && disk(i) != Disk::old && disk(i) != Disk::forgotten; });
    cluster.members = cluster.replicas =
        nodes_where([&](unsigned i) { return all.has(i) && disk(i) != Disk::forgotten; });
    cluster.deleted_before = nodes_where([&](unsigned i) { return !cluster.members.has(i); });
    cluster.homes.fill(k_nowhere);
    for (auto const i : k_nodes) {
        auto& host = cluster.hosts[i];
        auto& files = host.files;
        host.cookie = host.cookie == 'C' ? 'C' : static_cast<char>('X' + i);
        cluster.homes[i] = cluster.members.has(i) ? static_cast<std::uint8_t>(i) : k_nowhere;
        files.has_messages = disk(i) != Disk::none;
        if (disk(i) == Disk::foreign) {
            files.members.add(i);
            files.outlived_by.add(i);
        } else if (disk(i) != Disk::none) {
            files.members = latest.has(i) ? cluster.members : all;
            files.outlived_by = latest.has(i) ? latest : all;
            files.has_replica = true;
        }
    }
    bool const has_data = std::ranges::any_of(k_nodes, [&](unsigned i) { return cluster.is_sound(i); });
    bool const hides_removal =
        cluster.members != all && nodes_where([&](unsigned i) { return disk(i) == Disk::current; }).size() == 0;
    return has_data && !hides_removal && 2 * latest.size() > all.size() ? std::optional(cluster) : std::nullopt;
}

bool has_other_copy(Cluster const& cluster)
{
    return std::ranges::any_of(k_nodes, [&](unsigned i) { return i != 1 && cluster.is_sound(i); });
}

/// The user calls the only node with the cluster's data lost, and nothing can show it: its host is off, or a node that
/// the cluster had removed passes for a survivor.
bool is_hidden_mistake(Cluster const& cluster, Request const& request)
{
    return request.lost.has(1) && !has_other_copy(cluster) &&
           (cluster.hosts[1].power == Power::off || cluster.members != cluster.nodes());
}

/// A known limit: a rescue does not go on without a surviving replica that it cannot read.
bool loses_sound_replica(Cluster const& cluster, Request const& request)
{
    return (request.replace || request.lost.size() > 0) &&
           std::ranges::any_of(k_nodes, [&](unsigned i) { return i != 1 && cluster.hosts[i].files.is_damaged; });
}

struct Start {
    Cluster cluster;
    char const* arguments = nullptr;
};

/// Any faults of single hosts, or one incident of the whole cluster beside a node that is down.
Cluster drawn_cluster(std::mt19937& random)
{
    static auto const machines = sensible_machines();
    auto const draw = [&](std::size_t count) { return static_cast<std::uint8_t>(random() % count); };
    enum class Incident : std::uint8_t { partition, snapshots, firewall, damaged_queue };
    using enum Incident;
    auto const incident = static_cast<Incident>(draw(10));
    auto const size = 2U + draw(4);
    auto const victim = draw(size);
    auto const most_faults = 1U + draw(size);
    Cluster cluster{.has_khepri = incident != partition && draw(2) == 1, .has_discovery = draw(2) == 1};
    for (auto const i : k_nodes) {
        auto& host = cluster.hosts[i];
        host = {.run = i == victim || draw(5) > 0 ? Run::serving : Run::stopped, .files = {.disk = Disk::current}};
        if (i >= size) {
            host = {.power = Power::absent};
        } else if (incident == partition) {
            host.files.side = host.run == Run::serving ? draw(2) : 0;
        } else if (incident == snapshots) {
            host.run = Run::stopped;
            host.files.position = static_cast<std::uint8_t>(1 + draw(3));
        } else if (incident == firewall) {
            host.is_cut_off = i == victim;
        } else if (incident == damaged_queue) {
            host.files.is_damaged = i == victim;
        } else if (draw(size) < most_faults) {
            host = machines[draw(machines.size())];
        }
    }
    return cluster;
}

Start drawn_start(std::mt19937& random)
{
    constexpr std::array k_requests{"--cluster", "--cluster --force-boot", "rabbit@b", "rabbit@b --replace",
                                    "--lost rabbit@b"};
    for (;;) {
        auto cluster = with_history(drawn_cluster(random));
        auto const* const arguments = k_requests.at(random() % k_requests.size());
        if (cluster && !is_hidden_mistake(*cluster, request_in(arguments)) &&
            !loses_sound_replica(*cluster, request_in(arguments))) {
            return {*cluster, arguments};
        }
    }
}

std::string described(Cluster const& cluster)
{
    constexpr std::array k_powers{"", "off ", "gone "};
    constexpr std::array k_runs{"stopped", "booting", "serving", "paused", "app_stopped", "hung"};
    constexpr std::array k_disks{"current", "old", "none", "corrupt", "foreign", "forgotten"};
    auto text =
        fmt::format("{}{}", cluster.has_khepri ? "Khepri" : "Mnesia", cluster.has_discovery ? ", discovery" : "");
    for (auto const& host : cluster.hosts | std::views::take(cluster.nodes().size())) {
        auto const& files = host.files;
        text +=
            fmt::format("; {}{} {} {} side {} at {}{}{}", k_powers.at(std::size_t(host.power)),
                        k_runs.at(std::size_t(host.run)), k_disks.at(std::size_t(files.disk)), host.cookie, files.side,
                        files.position, host.is_cut_off ? " cut off" : "", files.is_damaged ? " damaged" : "");
    }
    return text + "\n";
}

class Explorer {
public:
    void explore(Start const& start)
    {
        Simulation state{.cluster = start.cluster, .request = request_in(start.arguments)};
        auto& cluster = state.cluster;
        if ((state.request.replace || state.request.lost.has(1)) && has_other_copy(cluster)) {
            cluster.condemned.add(1);
        }
        auto suspect = state;
        try {
            auto const end = end_of(state);
            std::vector<Simulation> mishaps;
            while (m_disturbed.insert(hash_of(state)).second && state.advance(&mishaps, nullptr)) {
            }
            for (auto const& mishap : mishaps) {
                suspect = mishap;
                if (end_of(mishap) != end) {
                    throw Violation("6: a kill or a failed command leads to another end");
                }
            }
        } catch (Violation const& violation) {
            auto& [count, example] = violations[std::string(violation.what()).substr(0, 60)];
            if (++count == 1) {
                example = fmt::format("{}: {}from {}{}", start.arguments, described(start.cluster),
                                      described(suspect.cluster), trace_of(suspect) + violation.what());
            }
        }
    }

    std::size_t states() const { return m_ends.size(); }

    std::map<std::string, std::pair<std::size_t, std::string>> violations; ///< how many starts, and the first

private:
    /// The members, the nodes that kept their messages, and the number of the quorum queue's replicas.
    using End = std::tuple<Set, Set, int>;

    static std::size_t hash_of(Simulation const& state) { return std::hash<std::string>()(state.key()); }

    End end_of(Simulation state)
    {
        std::unordered_set<std::size_t> path;
        auto hash = hash_of(state);
        while (!m_ends.contains(hash)) {
            if (!path.insert(hash).second) {
                throw Violation("5: a cycle");
            }
            if (state.advance(nullptr, nullptr)) {
                hash = hash_of(state);
            } else {
                auto const& cluster = state.cluster;
                m_ends[hash] = {cluster.members,
                                nodes_where([&](unsigned i) { return cluster.hosts[i].files.has_messages; }),
                                cluster.replicas.size()};
            }
        }
        auto const end = m_ends.at(hash);
        for (auto const one : path) {
            m_ends.emplace(one, end);
        }
        return end;
    }

    static std::string trace_of(Simulation state)
    {
        std::string trace;
        try {
            for (std::set<std::string> seen; seen.insert(state.key()).second && state.advance(nullptr, &trace);) {
            }
        } catch (Violation const&) { // the trace ends there
        }
        return trace;
    }

    std::unordered_map<std::size_t, End> m_ends;
    std::unordered_set<std::size_t> m_disturbed;
};

} // namespace

TEST_CASE("every recovery keeps the invariants", "[simulation]")
{
    auto const starts = std::stoul(base::environment("RMQHA_STARTS").value_or("600"));
    std::mt19937 random(1);
    Explorer explorer;
    for (std::size_t number = 0; number < starts; ++number) {
        explorer.explore(drawn_start(random));
    }
    for (auto const& [what, found] : explorer.violations) {
        fmt::print("invariant {}, from {} starts such as\n{}\n", what, found.first, found.second);
    }
    fmt::print("{} starts, {} states\n", starts, explorer.states());
    CHECK(explorer.violations.empty());
    CHECK(explorer.states() > starts);
}

} // namespace rmqha::test::model
