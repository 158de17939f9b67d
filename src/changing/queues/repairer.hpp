#pragma once

#include "queues/choice.hpp"
#include "queues/member_changer.hpp"
#include "queues/repair.hpp"
#include "queues/view.hpp"

#include <set>
#include <string>
#include <vector>

namespace rmqha::queues {

/// A queue and its planned repair.
struct RepairJob {
    Listed listed;
    Repair repair;
};

/// "add a member on rabbit@b". Pure.
std::string step_text(RepairStep const& step);

struct RepairGoal {
    std::size_t target = 3;  ///< members
    zones::Locator locate{}; ///< null: zones are ignored
};

struct RepairPlan {
    std::vector<RepairJob> jobs;
    zones::Layout zones;
    std::set<std::string> other_vhosts{}; ///< that have queues to repair too, if all of this one were chosen
};

/// Plans the members for each chosen queue; classic queues are included only if named. Throws Error.
RepairPlan plan_repairs(session::Session& session, Choice const& choice, RepairGoal const& goal);

/// Plans a member on `node` for the quorum queues and streams of all vhosts that have fewer than three, and none there.
/// The node has just joined the cluster, or is about to. A stream that is said to have a replica there gets one too.
std::vector<RepairJob> plan_replicas_on(View const& view, std::string const& node);

/// Works on many queues at once, as far as the data to be copied allows. Each takes its steps one by one, and waits
/// until a new member has caught up. Not thread-safe.
class Repairer {
public:
    /// Both must outlive it.
    Repairer(session::Session& session, runner::Runner& runner);

    /// See MemberChanger::before_tools().
    void before_tools(std::function<void()> check) { m_changer.before_tools(std::move(check)); }

    using Ended = std::function<void(RepairJob const& job, bool repaired)>;
    /// Calls `ended` for each job that has steps. A problem of one queue alone is reported on the console. Throws Error
    /// for what affects other queues too: access denied, the deadline, no node reachable.
    void apply(std::vector<RepairJob> const& jobs, Ended const& ended);
    /// Whether any step of any job was taken.
    bool changed() const noexcept { return m_changed; }

private:
    struct Work;

    /// Takes its next step, or looks whether that has taken effect.
    void advance(Work& work);
    void take_step(Work& work);
    bool has_taken_effect(Work& work);
    bool has_taken_effect_on_stream(Work& work);
    /// Throws when the deadline has come.
    void pause(Work const& work);

    session::Session& m_session;
    session::Management m_api;
    MemberChanger m_changer;
    bool m_changed = false;
};

/// Applies plan_replicas_on(). Returns the number of queues that failed. Throws as Repairer::apply() does.
std::size_t add_replicas_on(session::Session& session, runner::Runner& runner, View const& view,
                            std::string const& node);

} // namespace rmqha::queues
