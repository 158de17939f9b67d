// Runs `failover recover` on a model of three nodes, from every sensible start, and follows its remedies to the end.
// Each command is also made to fail, and to be the last before a kill. These invariants must hold:
//   1. No node without data starts while a peer counts it, or without a question.
//   2. Each queue that a run deletes or empties was named before.
//   3. The last copy of a queue or of the metadata is never reset.
//   4. "Recovered" means that each earlier queue answers and has its replicas, or was named.
//   5. Each run ends, and the printed remedies lead to an end, without a cycle.
//   6. A run that is killed after any command, and repeated, ends in the same state.
#include "base/file.hpp"
#include "support/catch.hpp"
#include "support/recovery_simulation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <random>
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
            for (auto const run : {Run::stopped, Run::booting, Run::serving, Run::paused, Run::app_stopped}) {
                if (run <= Run::booting || disk == Disk::foreign || (disk == Disk::current && cookie == 'C')) {
                    machines.push_back({.run = run, .cookie = cookie, .files = {.disk = disk}});
                }
            }
        }
    }
    return machines;
}

/// Nothing if no node has the cluster's data, or if the cluster has gone on without a majority.
std::optional<Cluster> with_history(Cluster cluster)
{
    auto const disk = [&](unsigned i) { return cluster.hosts[i].files.disk; };
    auto const all = nodes_where([](unsigned) { return true; });
    auto const latest = nodes_where([&](unsigned i) { return disk(i) != Disk::old && disk(i) != Disk::forgotten; });
    cluster.members = cluster.replicas = nodes_where([&](unsigned i) { return disk(i) != Disk::forgotten; });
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
    return has_data && latest.size() >= 2 ? std::optional(cluster) : std::nullopt;
}

/// The user calls the only node with the cluster's data lost, and nothing can show it: its host is off, or a node that
/// the cluster had removed passes for a survivor.
bool is_hidden_mistake(Cluster const& cluster, Request const& request)
{
    return request.lost.has(1) && !cluster.is_sound(0) && !cluster.is_sound(2) &&
           (cluster.hosts[1].power == Power::off || cluster.members.size() < 3);
}

struct Start {
    Cluster cluster;
    char const* arguments = nullptr;
};

std::vector<Start> all_starts()
{
    auto const machines = sensible_machines();
    auto const count = machines.size();
    std::vector<Start> starts;
    for (std::size_t n = 0; n < count * count * count * 4; ++n) {
        auto const cluster = with_history(
            {.has_khepri = n % 2 == 1,
             .has_discovery = n / 2 % 2 == 1,
             .hosts = {machines[n / 4 % count], machines[n / 4 / count % count], machines[n / 4 / count / count]}});
        for (auto const* const arguments :
             {"--cluster", "--cluster --force-boot", "rabbit@b", "rabbit@b --replace", "--lost rabbit@b"}) {
            if (cluster && !is_hidden_mistake(*cluster, request_in(arguments))) {
                starts.push_back({*cluster, arguments});
            }
        }
    }
    return starts;
}

std::string described(Cluster const& cluster)
{
    constexpr std::array k_powers{"", "off ", "gone "};
    constexpr std::array k_runs{"stopped", "booting", "serving", "paused", "app_stopped"};
    constexpr std::array k_disks{"current", "old", "none", "corrupt", "foreign", "forgotten"};
    auto text =
        fmt::format("{}{}", cluster.has_khepri ? "Khepri" : "Mnesia", cluster.has_discovery ? ", discovery" : "");
    for (auto const& host : cluster.hosts) {
        text += fmt::format("; {}{} {} {}", k_powers.at(std::size_t(host.power)), k_runs.at(std::size_t(host.run)),
                            k_disks.at(std::size_t(host.files.disk)), host.cookie);
    }
    return text + "\n";
}

class Explorer {
public:
    void explore(Start const& start)
    {
        Simulation state{.cluster = start.cluster, .request = request_in(start.arguments)};
        auto& cluster = state.cluster;
        if ((state.request.replace || state.request.lost.has(1)) && (cluster.is_sound(0) || cluster.is_sound(2))) {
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
    using End =
        std::array<Set, 3>; ///< the members, the nodes that kept their messages, and the quorum queue's replicas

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
                                cluster.replicas};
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

TEST_CASE("every recovery of three nodes keeps the invariants", "[simulation]")
{
    auto starts = all_starts();
    auto const wanted = base::environment("RMQHA_STARTS").value_or("600");
    std::ranges::shuffle(starts, std::mt19937(1));
    starts.resize(wanted == "all" ? starts.size() : std::min(starts.size(), std::stoul(wanted)));
    Explorer explorer;
    for (auto const& start : starts) {
        explorer.explore(start);
    }
    for (auto const& [what, found] : explorer.violations) {
        fmt::print("invariant {}, from {} starts such as\n{}\n", what, found.first, found.second);
    }
    fmt::print("{} starts, {} states\n", starts.size(), explorer.states());
    CHECK(explorer.violations.empty());
    CHECK(explorer.states() > starts.size());
}

} // namespace rmqha::test::model
