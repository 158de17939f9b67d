#pragma once

#include "recover/decision.hpp"

#include <array>
#include <bit>
#include <cstdint>
#include <stdexcept>

// Two to five hosts, their network, and what RabbitMQ does on them. The model obeys commands, and knows nothing of the
// rules of a recovery or of its dry run. The cluster has the quorum queue "q", and a classic queue on each node: "c0"
// and so on. A node that runs as a cluster of its own may have one more: "own0" and so on.
namespace rmqha::test::model {

inline constexpr std::array<unsigned, 5> k_nodes{0, 1, 2, 3, 4};
inline constexpr std::array k_queues{"c0", "c1", "c2", "c3", "c4", "own0", "own1", "own2", "own3", "own4", "q"};
inline constexpr unsigned k_own = 5; ///< places in k_queues
inline constexpr unsigned k_quorum = 10;
inline constexpr std::uint8_t k_nowhere = 5;

/// Of nodes.
struct Set {
    std::uint8_t bits = 0;

    bool has(unsigned one) const { return (bits & (1U << one)) != 0; }
    void add(unsigned one) { bits = static_cast<std::uint8_t>(bits | (1U << one)); }
    void remove(unsigned one) { bits = static_cast<std::uint8_t>(bits & ~(1U << one)); }
    int size() const { return std::popcount(bits); }
    bool operator==(Set const&) const = default;
};

Set nodes_where(auto test)
{
    Set nodes;
    for (auto const i : k_nodes) {
        if (test(i)) {
            nodes.add(i);
        }
    }
    return nodes;
}

std::string name_of(unsigned node); ///< "rabbit@a"
std::vector<std::string> names_of(Set nodes);
Set nodes_in(std::string_view text);

/// An invariant does not hold.
struct Violation : std::logic_error {
    using std::logic_error::logic_error;
};

enum class Power : std::uint8_t { on, off, gone, absent };
enum class Run : std::uint8_t { stopped, booting, serving, paused, app_stopped, hung };
enum class Disk : std::uint8_t { current, old, none, corrupt, foreign, forgotten };
enum class Boot : std::uint8_t { fine, waits, corrupt, disagrees, timed_out };

struct Files {
    Disk disk = Disk::none;
    Set members{};
    Set outlived_by{};
    Set gave_up{};
    bool is_forced = false;
    bool is_new = false;       ///< created by the recovery
    bool is_drawn_in = false;  ///< foreign, and taken over by the cluster's Khepri leader
    bool has_messages = false; ///< of its classic queue
    bool has_replica = false;  ///< of the quorum queue
    bool is_damaged = false;   ///< that replica
    std::uint8_t position = 0; ///< of its logs, if it is a snapshot that has not met the others yet
    std::uint8_t side = 0;     ///< of a partition, whose metadata it has

    bool operator==(Files const&) const = default;
};

struct Machine {
    Power power = Power::on;
    Run run = Run::stopped;
    Boot boot = Boot::fine;
    char cookie = 'C';
    bool is_cut_off = false; ///< from the other nodes, by a firewall
    Set partitioned_from{};
    Files files{};

    bool operator==(Machine const&) const = default;
};

/// Has no padding: its bytes identify it.
struct Cluster {
    bool has_khepri = false;
    bool has_discovery = false; ///< an empty node finds the others by itself, and they find it
    std::array<Machine, k_nodes.size()> hosts{};
    Set members{};
    Set replicas{};                             ///< the members of the quorum queue
    std::array<std::uint8_t, k_quorum> homes{}; ///< of the classic queues that the cluster has
    Set deleted_before{};                       ///< the queues of nodes that were forgotten before the recovery
    std::array<bool, k_queues.size()> named{};  ///< the queues whose loss the user has agreed to
    Set condemned{};                            ///< the nodes whose data the user has chosen to give up

    Set losers{};                 ///< the sides of a partition that were announced to lose
    bool may_lose_newest = false; ///< the user has agreed to go on with older data

    bool operator==(Cluster const&) const = default;

    Set nodes() const;
    bool are_connected(unsigned one, unsigned other) const;

    /// It has a usable copy of the cluster's metadata, on a host that exists.
    bool is_sound(unsigned node) const;
    /// The serving nodes of its cluster that it is connected to, and itself.
    Set seen_by(unsigned node) const;
    /// The replicas of the quorum queue that run.
    Set online() const;

    /// Returns whether the command succeeds. Throws Violation.
    bool obey(recover::Command const& command);
    /// Lets boots go on. Returns whether anything has changed.
    bool pass_time();
};

/// What rmqha sees on the hosts, without a census.
recover::Facts observe(Cluster const& cluster);
/// Adds what the nodes find when they try each other.
void inquire(Cluster const& cluster, recover::Facts& facts);
recover::Census census_of(Cluster const& cluster, std::vector<std::string> const& nodes);

} // namespace rmqha::test::model
