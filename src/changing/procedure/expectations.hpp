#pragma once

#include "procedure/decision.hpp"

#include <map>

namespace rmqha::procedure {

/// What the steps of one run have announced, and whether the next one shows that it did not come true. Pure.
class Expectations {
public:
    /// `said`: the error or the last output of its commands.
    void add(Step const& taken, std::string const& said = {});

    /// How often the step has been taken for this same reason, which is therefore still there.
    int repeats(Step const& step) const;
    bool was_in_vain(Step const& step) const { return repeats(step) >= step.expects.tries; }
    /// For such a step: its reason, and what it has said.
    std::string failure_of(Step const& step) const;

    /// Why the step must not follow: it did not help just now, or it discards what an earlier one has kept.
    std::optional<Stuck> objection_to(Step const& next) const;

    /// Differs if the answers above can.
    std::string key() const;

private:
    struct Attempts {
        std::string reason;
        int count = 0;
        std::string said;
    };
    using StepKey = std::pair<std::string, std::string>; ///< code and node
    std::map<StepKey, Attempts> m_attempts;
    StepKey m_last;
    std::set<std::string> m_kept;
};

} // namespace rmqha::procedure
