#pragma once

#include "recover/procedure.hpp"

#include <functional>
#include <set>
#include <string>
#include <vector>

// `failover recover --lost`: the cluster goes on without nodes that never come back, even if they were its majority.
namespace rmqha::recover {

struct RescueOptions {
    std::vector<std::string> lost;
    bool backup = true;           ///< copy the survivors' data before anything is forced
    std::set<std::string> seen{}; ///< see Wanted::seen
};

/// What becomes of a replica group that has a member on a lost node.
struct GroupPlan {
    enum class Outcome {
        kept,        ///< a majority is left, which has all that was confirmed
        forced,      ///< it goes on from its most recent surviving member
        deleted,     ///< no member is left
        unavailable, ///< no surviving member can be read: it is left as it is
    };
    ReplicaGroup group;
    Outcome outcome = Outcome::kept;
    std::vector<Replica> survivors{}; ///< those that can be read or started, the most recent first
};
using RescuePlan = std::vector<GroupPlan>;

/// Compares the surviving members of each group. `census` must have positions. Pure.
RescuePlan plan_rescue(Census const& census, std::vector<std::string> const& lost);

/// "keeps 12 messages on rabbit@a, and loses any that had not reached it". Pure.
std::string outcome_text(GroupPlan const& plan);

/// What to do next. `facts.census` is that of the survivors, with positions. Pure.
Decision rescue_step(Facts const& facts, RescueOptions const& options, Tried const& tried);

struct RescueOutcome : Outcome {
    RescuePlan plan; ///< as it was agreed to; empty if it did not come to that
};

/// Takes the steps, and checks the result. `announce` gets the plan before the question. Throws as procedure::run()
/// does; the same call goes on from there.
RescueOutcome rescue(std::vector<std::string> const& nodes, RescueOptions const& options, procedure::World world,
                     std::function<void(RescuePlan const&)> const& announce, HealthCheck const& health = {});

struct RescueForecast {
    Facts facts;
    RescuePlan plan;                 ///< empty while a survivor does not serve: only then can its queues be read
    std::vector<Decision> decisions; ///< as far as they are known
    bool complete = false;           ///< nothing follows them
};

/// The same for a dry run: changes nothing.
RescueForecast forecast_rescue(std::vector<std::string> const& nodes, RescueOptions const& options,
                               procedure::World const& world);

} // namespace rmqha::recover
