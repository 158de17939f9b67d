#include "health/score.hpp"

#include <algorithm>
#include <cmath>

namespace rmqha::health {

using codes::points_of;

Score score_of(Snapshot const& snapshot, std::vector<Finding> const& findings)
{
    Score score;
    for (Node const& node : snapshot.nodes) {
        score.weight_all += node.weight;
        score.weight_up += node.up() ? node.weight : 0;
    }
    score.availability = score.weight_all > 0 ? 100.0 * score.weight_up / score.weight_all : 0;

    for (Finding const& finding : findings) {
        if (finding.severity == Severity::unknown) {
            score.partial = true;
        }
        if (finding.severity != Severity::skipped) {
            score.state = std::max(score.state, finding.severity);
        }
        if (finding.severity < Severity::warning) {
            continue;
        }
        auto same = std::find_if(score.deductions.begin(), score.deductions.end(),
                                 [&](auto const& deduction) { return deduction.cause == finding.cause; });
        if (same == score.deductions.end()) {
            same = score.deductions.insert(same, {finding.cause, finding.code, points_of(finding.code), 0});
        }
        ++same->findings;
        if (points_of(finding.code) > same->points) {
            same->code = finding.code;
            same->points = points_of(finding.code);
        }
    }
    std::stable_sort(score.deductions.begin(), score.deductions.end(),
                     [](auto const& a, auto const& b) { return a.points > b.points; });

    double left = score.availability;
    for (auto const& deduction : score.deductions) {
        left -= deduction.points;
    }
    score.value = std::max(0, static_cast<int>(std::floor(left + 1e-9)));
    if (score.state == Severity::critical) {
        count_critical(score);
    }
    return score;
}

void count_critical(Score& score)
{
    score.state = Severity::critical;
    if (score.value > k_most_with_critical) {
        score.value = k_most_with_critical;
        score.capped = true;
    }
}

} // namespace rmqha::health
