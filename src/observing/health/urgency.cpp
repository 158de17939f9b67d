#include "health/urgency.hpp"

#include "health/checks.hpp"

#include <algorithm>
#include <tuple>

namespace rmqha::health {
namespace {

enum class Tier { nodes, deserted, ongoing, growing, lasting, resting, summary };

Tier tier_of(Finding const& finding)
{
    if (finding.severity < Severity::warning) {
        return Tier::ongoing;
    }
    if (finding.backlog) {
        auto const trend = finding.backlog->trend;
        bool const may_rest = trend == flow::Trend::unknown && (finding.backlog->role == flow::Role::dead_letters ||
                                                                finding.backlog->role == flow::Role::errors);
        return trend == flow::Trend::deserted              ? Tier::deserted
               : trend == flow::Trend::growing             ? Tier::growing
               : trend == flow::Trend::resting || may_rest ? Tier::resting
                                                           : Tier::lasting;
    }
    if (finding.code == k_score_low) {
        return Tier::summary;
    }
    if (codes::can_last(finding.code) && !is_caused_by_node(finding)) {
        return Tier::lasting;
    }
    return !finding.object.node().empty() || finding.object == "cluster" ? Tier::nodes : Tier::ongoing;
}

/// The smallest is the most urgent.
auto rank_of(Finding const& finding)
{
    auto const backlog = finding.backlog.value_or(flow::Backlog{});
    bool const grows_by_design = backlog.role == flow::Role::batch || backlog.role == flow::Role::buffer;
    auto const negative = [](std::uint64_t count) { return -static_cast<double>(count); };
    return std::tuple(-static_cast<int>(finding.severity), tier_of(finding), finding.backlog.has_value(),
                      grows_by_design && backlog.trend == flow::Trend::growing, backlog.messages == 0, backlog.age,
                      backlog.trend == flow::Trend::unknown && backlog.role != flow::Role::work,
                      negative(backlog.growth), negative(backlog.messages), finding.code == k_backlog);
}

} // namespace

bool is_more_urgent(Finding const& a, Finding const& b)
{
    return rank_of(a) < rank_of(b);
}

void sort_by_urgency(std::vector<Finding>& findings)
{
    std::ranges::stable_sort(findings, is_more_urgent);
}

bool is_resting(Finding const& finding)
{
    return finding.severity == Severity::warning && tier_of(finding) == Tier::resting;
}

} // namespace rmqha::health
