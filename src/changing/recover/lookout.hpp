#pragma once

#include "procedure/procedure.hpp"
#include "recover/decision.hpp"

namespace rmqha::recover {

/// Why a cluster is not healthy, though its nodes' own tools show nothing wrong. An empty function never objects.
using HealthCheck = std::function<std::optional<Stuck>(Facts const&)>;

inline constexpr auto k_look_time = std::chrono::minutes(1); ///< for all that is asked of a host

/// For a look that begins now: none goes on for long after the deadline.
base::TimePoint look_until(procedure::World const& world);

/// Looks at nodes again and again while steps are taken, and remembers what was tried. Not thread-safe.
class Lookout {
public:
    explicit Lookout(procedure::World const& world, Tried tried = {}) : m_world(world), m_tried(std::move(tried)) {}

    /// All of them at once. Whoever was started, and is not seen to run, gets some looks more: a process is not seen
    /// while it becomes another program, nor before systemd gets round to starting it.
    /// On a host, only a run that ends from now on makes a crash loop: the next comes within seconds, not minutes as in
    /// a container, and will show whether the cause has been mended. Throws runner::NoRoom if a node cannot be
    /// asked for that reason: it would pass for one that does not serve.
    Facts look(std::vector<std::string> const& nodes);
    /// The same for a caller that heeds Node::lacks_room.
    Facts look_where_possible(std::vector<std::string> const& nodes);

    /// See recover::look_around(). If no node serves, also reads Node::last_write, which later looks keep: a boot
    /// changes it.
    void look_around(Facts& facts);

    /// For a wait without progress: has the nodes that are not connected to all others try them, and notes which of
    /// them do not answer. Later looks keep Node::io_bytes.
    void inquire(Facts& facts, Wait const& wait);

    /// Asks `nodes` for the census, through the first of them. A failure is noted in the facts.
    void add_census(Facts& facts, std::vector<std::string> const& nodes, CensusDepth depth) const;
    /// See recover::add_unlisted_queues().
    void add_unlisted_queues(Facts& facts) const;
    /// The decision, with Facts::settled set once the cluster has been stuck for a minute. It is not Done while
    /// `health` objects.
    Decision decide(Facts& facts, std::function<Decision()> const& decision_of_facts, HealthCheck const& health);

    void ended(Step const& step); ///< it was taken
    /// As run_step(). Keeps what it has said for ended().
    void run(Step const& step);
    Tried const& tried() const noexcept { return m_tried; }
    base::TimePoint look_until() const { return recover::look_until(m_world); }

private:
    void make_sure(Node& node);
    void notice_crash_loop(Node& node);

    procedure::World const& m_world;
    Tried m_tried;
    std::map<std::string, std::optional<logs::Time>> m_booted; ///< when each had, at the last look
    std::set<std::string> m_gone;              ///< nodes whose process has surely ended since they were started
    std::map<std::string, std::string> m_runs; ///< of nodes on hosts, at the last look
    std::map<std::string, runner::CrashWatch> m_watches; ///< of nodes that do not serve, since their last step
    std::map<std::string, std::uint64_t> m_io_bytes;
    std::map<std::string, base::Told<std::chrono::seconds>> m_last_writes;
    procedure::Expectations::Result m_result;
    std::optional<base::TimePoint> m_stuck_since;
};

} // namespace rmqha::recover
