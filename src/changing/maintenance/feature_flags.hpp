#pragma once

#include "management/types.hpp"
#include "procedure/procedure.hpp"
#include "recover/decision.hpp"

#include <string>
#include <vector>

namespace rmqha::maintenance {

inline constexpr char const* k_khepri_flag = "khepri_db";

using management::FeatureFlag;

/// Reads `rabbitmqctl list_feature_flags name state stability --formatter json`. Pure. Throws Error(protocol).
std::vector<FeatureFlag> parse_feature_flags(std::string const& output);

struct FlagFacts {
    recover::Facts nodes;
    std::vector<FeatureFlag> flags; ///< as the first node that serves lists them
};

/// The next step to enable the `named` flags, or else all stable ones but khepri_db. khepri_db and experimental flags
/// each get a step of their own, with a loss. Done once every node that answers reports them as enabled. Pure. Throws
/// Error(data) for a name that the cluster does not have.
procedure::Decision enable_flags_step(FlagFacts const& facts, std::vector<std::string> const& named,
                                      recover::Tried const& tried);

struct FlagsOutcome : procedure::Outcome {
    std::vector<std::string> enabled;  ///< by this call; in a dry run, those that would be
    std::vector<std::string> disabled; ///< afterwards
};

/// Takes those steps on the cluster of `nodes`. A dry run returns all of them. Throws as procedure::run() does.
FlagsOutcome enable_flags(std::vector<std::string> const& nodes, std::vector<std::string> const& named,
                          procedure::World const& world);

} // namespace rmqha::maintenance
