#pragma once

#include "audit/rules.hpp"
#include "health/baseline.hpp"

/// The part of a baseline that is about the audit. It accepts warnings only, object by object. Pure.
namespace rmqha::audit {

/// Removes the objects that the baseline accepts, and the findings that have no others. Returns the number of objects.
std::size_t remove_known(std::vector<Finding>& findings, health::Baseline const& baseline);

/// `old` with today's warnings. The entries of rules that were not chosen, or could not be checked, keep their objects.
/// With `only_vhosts`, the entries of other vhosts stay.
health::BaselineUpdate updated_baseline(health::Baseline const& old, Facts const& facts,
                                        std::vector<Rule> const& chosen, std::set<std::string> const& only_vhosts = {});

} // namespace rmqha::audit
