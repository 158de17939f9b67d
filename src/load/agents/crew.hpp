#pragma once

#include "agents/elsewhere.hpp"
#include "agents/post.hpp"

#include <functional>
#include <string>
#include <vector>

namespace rmqha::agents {

/// After that their queue may be gone.
inline constexpr auto k_longest_patience = std::chrono::minutes(30);

struct CrewOptions {
    std::string group;
    std::size_t agents = 1;
    base::milliseconds patience{}; ///< with those who are not there yet
};

/// The agents that a run shares its load with, as the run sees them. Not thread-safe.
class Crew {
public:
    struct World {
        Reach reach;
        base::Stop& stop;
        std::function<void(std::string const&)> phase; ///< told who is waited for
    };
    /// Invites agents, and returns when all are there. Throws Error(timeout) that tells how many came, Error(protocol)
    /// for one of another release, Interrupted.
    Crew(CrewOptions const& options, World world);
    Crew(Crew const&) = delete;
    Crew& operator=(Crew const&) = delete;
    ~Crew(); ///< lets them go, whatever they are at

    /// What RunWorld::notice must be.
    static constexpr auto k_notice = std::chrono::seconds(1);

    std::vector<std::string> names() const;
    /// Has them take up the load, spread evenly: load.threads parts, which the crew must outlive.
    bench::Parts share(bench::Load const& load);
    /// Those that were lost since, and how.
    std::vector<std::string> lost() const;
    /// By how much latencies between the agents may be off; 0 when there are none. To be asked after the run.
    base::Duration clock_error();

private:
    void gather(CrewOptions const& options);
    void invite(std::string const& group_queue, base::milliseconds patience);
    void welcome(Letter const& letter);
    void read_clocks();
    void dismiss();
    void attend();
    void take(Agent& agent, Letter const& letter);

    World const m_world;
    std::size_t const m_wanted;
    Post m_post;
    std::vector<Agent> m_agents;     ///< stays as it is once there are as many as wanted
    std::vector<Elsewhere*> m_parts; ///< by number
    bool m_mixed = false;            ///< some consume what others publish
};

} // namespace rmqha::agents
