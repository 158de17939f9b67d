#pragma once

#include "safety/stop_answer.hpp"
#include "zones/report.hpp"

namespace rmqha::safety {

/// What keeps serving if a zone is lost now, by the rules for stopping its nodes. Nothing is said to survive while the
/// zone of a node is not known. Pure.
zones::Survival zone_survival_of(StopFacts const& facts, zones::Layout const& layout);

/// answer_of() for nodes that were chosen by zone: never yes while the zone of a node is not known. Pure.
StopAnswer zone_answer_of(StopFacts const& facts, StopQuestion const& question, zones::Layout const& layout);

} // namespace rmqha::safety
